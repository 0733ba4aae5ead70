import Essentials
import EtcdAPI
import Keyspace

// A sample of the cluster's leases, and of the locks that they hold or wait for.
extension Examiner {
  private static let leasesSampled = 20
  /// The lock check is skipped above this many keys, because it lists each lease's keys, which etcd can't paginate.
  private static let listedKeysMax: Int64 = 100_000
  private static let locksChecked = 3
  private static let lockKeysMax: Int64 = 1000

  /// Counts and samples the leases. If `revision` is set, also looks for a lock that has been blocked since then.
  func leases(at probe: Probe, since revision: Int64?) async throws(EtcdError) -> SamplingWindow.Leases {
    let all = try await etcd.call(RPCs.leaseLeases, LeaseLeasesRequest(), at: probe.endpoint).leases
    var leases = SamplingWindow.Leases(count: all.count)
    let mayBeLeaking = all.count > Limits.leases
    let looksForLocks = revision != nil && (probe.number(.keys) ?? .max) <= Self.listedKeysMax
    // The leader lists leases in order of expiry, so the sample includes the one most likely to be overdue.
    let sample = stride(from: 0, to: all.count, by: max(1, all.count / Self.leasesSampled)).map { all[$0].id }
    let responses = await askAll(sample) { id -> LeaseTimeToLiveResponse? in
      var request = LeaseTimeToLiveRequest()
      request.id = id
      request.keys = mayBeLeaking || looksForLocks
      if let response = try? await etcd.call(RPCs.leaseTimeToLive, request, at: probe.endpoint) { return response }
      // Listing keys needs read permission, so retry without them if only the lock check has asked for them. The leak
      // check can't use a response without keys.
      guard looksForLocks, !mayBeLeaking else { return nil }
      request.keys = false
      return try? await etcd.call(RPCs.leaseTimeToLive, request, at: probe.endpoint)
    }.compactMap(\.self)
    leases.lowestTTL = responses.map(\.ttl).min()
    if looksForLocks, let revision {
      leases.blockedLock = await blockedLock(among: responses, since: revision, at: probe.endpoint)
    }
    guard mayBeLeaking else { return leases }
    leases.sampled = sample.count
    // A lease that expired in the meantime has a negative TTL.
    leases.withoutKeys = responses.count { $0.ttl >= 0 && $0.keys.isEmpty }
    return leases
  }

  /// Checks the locks that occur most often among the leases' keys, and returns the blocked lock with the most waiters.
  private func blockedLock(among leases: [LeaseTimeToLiveResponse], since revision: Int64, at endpoint: String) async
    -> SamplingWindow.BlockedLock?
  {
    let names = leases.flatMap { lease in lease.keys.compactMap { lockName(of: $0, on: lease.id) } }
    let byFrequency = Dictionary(grouping: names, by: \.self).sorted { $0.value.count > $1.value.count }.map(\.key)
    let locks = await askAll(Array(byFrequency.prefix(Self.locksChecked))) {
      await blockedLock(named: $0, since: revision, at: endpoint)
    }
    return locks.compactMap(\.self).max(of: \.waiters)
  }

  /// Describes the lock if clients have been waiting for the same holder since `revision`; otherwise returns nil.
  private func blockedLock(
    named name: Data, since revision: Int64, at endpoint: String
  ) async -> SamplingWindow.BlockedLock? {
    var request = RangeRequest()
    request.range = KeyRange(prefix: name + Data("/".utf8))
    request.limit = Self.lockKeysMax
    guard let current = try? await etcd.call(RPCs.range, request, at: endpoint) else { return nil }
    // Keep the keys that already existed at `revision`. Skip those with a value, which belong to election candidates or
    // registered services rather than to a lock.
    let queue = current.kvs.filter { $0.createRevision <= revision && $0.value.isEmpty }
    request.revision = revision
    guard queue.count > 1, let earlier = try? await etcd.call(RPCs.range, request, at: endpoint),
      let holder = earlier.kvs.min(by: { $0.createRevision < $1.createRevision }), queue.contains(holder)
    else { return nil }
    return SamplingWindow.BlockedLock(name: name, waiters: queue.count - 1)
  }
}
