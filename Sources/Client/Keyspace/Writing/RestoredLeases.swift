import EtcdAPI
import Synchronization

/// The leases that a ``ChangeWriter`` grants again for an import. Each is granted just before its first key is written,
/// and renewed until ``finish()``, because the import may take longer than a lease lasts.
final class RestoredLeases: Sendable {
  private struct Lease {
    /// The time until which the lease is certain to exist.
    var end: ContinuousClock.Instant
    /// Nil once the server has said that the lease has ended.
    var nextRenewal: ContinuousClock.Instant?
    var ttl: Duration
    var keys = ChangeSet.Sample()
  }

  private struct State {
    var planned: [Int64: LeaseGrantRequest] = [:]
    /// The leases that existed when they were looked up. They belong to other clients, and are not renewed.
    var existing: [Int64: LeaseGrantRequest] = [:]
    var granted: [Int64: Lease] = [:]
    var renewing: Task<Void, Never>?
  }

  private static let checkInterval = Duration.milliseconds(200)

  private let etcd: any Etcd
  private let state = Mutex(State())

  init(on etcd: any Etcd) { self.etcd = etcd }

  func plan(_ request: LeaseGrantRequest, exists: Bool) {
    state.withLock { state in
      guard state.granted[request.id] == nil else { return }
      if exists { state.existing[request.id] = request } else { state.planned[request.id] = request }
    }
  }

  /// Plans to grant those of the steps' leases that have ended since they were looked up. Returns false if none has.
  func planEnded(among steps: [ChangeSet.Step]) async throws(EtcdError) -> Bool {
    let used = Set(steps.flatMap(\.changes).compactMap(\.new?.lease))
    let existing = state.withLock { used.intersection($0.existing.keys) }
    let ended = existing.subtracting(try await etcd.grantedTTLs(ofLeases: existing).keys)
    state.withLock { state in
      for id in ended { state.planned[id] = state.existing.removeValue(forKey: id) }
    }
    return !ended.isEmpty
  }

  /// Grants the planned leases to which the steps attach keys.
  func grant(for steps: [ChangeSet.Step]) async throws(EtcdError) {
    let requests = state.withLock { state in
      if state.renewing == nil { state.renewing = Task { await renewUntilCancelled() } }
      return steps.flatMap(\.changes).compactMap { $0.new.flatMap { state.planned.removeValue(forKey: $0.lease) } }
    }
    _ = try await requestForEach(requests) { [self] request async throws(EtcdError) in
      let start = ContinuousClock.now
      var ttl = Duration.seconds(request.ttl)
      do throws(EtcdError) {
        ttl = .seconds(try await etcd.leaseGrant(request).ttl)
      } catch  where error.is(.leaseExists) {
        // The client repeats a grant whose response was lost.
      }
      state.withLock { $0.granted[request.id] = Lease(end: start + ttl, nextRenewal: start + ttl / 2, ttl: ttl) }
    }
  }

  func didWrite(_ steps: [ChangeSet.Step]) {
    state.withLock { state in
      for kv in steps.flatMap(\.changes).compactMap(\.new) { state.granted[kv.lease]?.keys.add(kv.key) }
    }
  }

  /// Stops the renewals, and returns the written keys whose leases were not renewed in time.
  func finish() -> ChangeSet.Sample {
    state.withLock { state in
      state.renewing?.cancel()
      let now = ContinuousClock.now
      let overdue = state.granted.filter { $0.value.end < now }.sorted { $0.key < $1.key }
      return overdue.reduce(into: ChangeSet.Sample()) { $0.add(contentsOf: $1.value.keys) }
    }
  }

  private func renewUntilCancelled() async {
    while (try? await Task.sleep(for: Self.checkInterval)) != nil {
      let now = ContinuousClock.now
      let due = state.withLock { $0.granted.filter { _, lease in lease.nextRenewal.map { $0 <= now } == true } }
      let mostUrgentFirst = due.sorted { $0.value.end < $1.value.end }.map(\.key)
      _ = try? await requestForEach(mostUrgentFirst) { [self] id async throws(EtcdError) in
        if Task.isCancelled { throw .cancelled }
        await renew(id)
      }
    }
  }

  private func renew(_ id: Int64) async {
    let start = ContinuousClock.now
    let response = try? await etcd.leaseKeepAlive(.with { $0.id = id })
    state.withLock { state in
      guard var lease = state.granted[id] else { return }
      if let response, response.ttl > 0 {
        lease.end = start + .seconds(response.ttl)
        lease.nextRenewal = start + lease.ttl / 2
      } else if response == nil {
        lease.nextRenewal = start + lease.ttl / 10  // Retry soon.
      } else {
        lease.end = min(lease.end, start)
        lease.nextRenewal = nil
      }
      state.granted[id] = lease
    }
  }
}
