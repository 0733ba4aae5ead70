import Essentials
import SwiftProtobuf

extension LockRecipe {
  /// Waits until the lease becomes leader. Campaigning again with the same lease may change the value.
  public func campaign(_ request: CampaignRequest) async throws(EtcdError) -> CampaignResponse {
    let entry = try await join(request.name, lease: request.lease, value: request.value)
    let leader = LeaderKey.with {
      ($0.name, $0.key, $0.rev, $0.lease) = (request.name, entry.key, entry.createRevision, entry.lease)
    }
    do throws(EtcdError) {
      if entry.value != request.value { _ = try await proclaim(request.value, as: leader) }
      if !entry.isFirst { try await waitForTurn(in: request.name, createdAt: entry.createRevision) }
    } catch {
      // Resign in a new task, because calls from this cancelled task would fail.
      if error.code == .cancelled { Task { _ = try? await resign(leader) } }
      throw error
    }
    return .with { ($0.header, $0.leader) = (entry.header, leader) }
  }

  public func proclaim(_ request: ProclaimRequest) async throws(EtcdError) -> ProclaimResponse {
    guard request.hasLeader else { throw .missingLeaderKey }
    var leader = request.leader
    leader.lease = try await leaseOrNew(leader.lease)
    let header = try await proclaim(request.value, as: leader)
    return .with { $0.header = header }
  }

  public func resign(_ request: ResignRequest) async throws(EtcdError) -> ResignResponse {
    guard request.hasLeader else { throw .missingLeaderKey }
    _ = try await leaseOrNew(request.leader.lease)  // Unused, but etcd also grants a lease here if the ID is 0.
    let header = try await resign(request.leader)
    return .with { $0.header = header }
  }

  public func leader(_ request: LeaderRequest) async throws(EtcdError) -> LeaderResponse {
    let response = try await etcd.range(Self.oldestKeyRequest(in: request.name))
    guard let leader = response.kvs.first else { throw EtcdError(.unknown, "election: no leader") }
    return .with { ($0.header, $0.kv) = (response.header, leader) }
  }

  /// Returns the current leader and every later one, with each value that it proclaims.
  public func observe(_ request: LeaderRequest) -> Leaders { Leaders(etcd: etcd, name: request.name) }

  // MARK: Helpers

  /// Writes a new value if the caller is still the leader.
  private func proclaim(_ value: Data, as leader: LeaderKey) async throws(EtcdError) -> ResponseHeader {
    let answer = try await etcd.txn(
      .with {
        $0.compare = [.created(leader.key, at: leader.rev)]
        $0.success = [.putting(leader.key, value: value, lease: leader.lease)]
      })
    guard answer.succeeded else { throw EtcdError(.unknown, "election: not leader") }
    return answer.header
  }

  private func resign(_ leader: LeaderKey) async throws(EtcdError) -> ResponseHeader {
    try await etcd.txn(
      .with {
        $0.compare = [.created(leader.key, at: leader.rev)]
        $0.success = [.with { $0.requestDeleteRange.key = leader.key }]
      }
    ).header
  }
}

/// An endless sequence of an election's leaders and their values. Each element is a range response with the leader's
/// key.
public struct Leaders {
  private let etcd: any Etcd
  private let name: Data
  /// The last range response. Watch events are reported as modified copies of it, as in etcd's client.
  private var lastResponse = RangeResponse()
  /// Watches the current leader's key.
  private var watch: WatchStream?
  private var pending: [RangeResponse] = []  // Changes that the watch has received, and that are still to be returned.
  private var lastLeader: [KeyValue] = []  // The leader's key in the element that `next()` returned last.

  fileprivate init(etcd: any Etcd, name: Data) { (self.etcd, self.name) = (etcd, name) }

  public mutating func next() async throws(EtcdError) -> RangeResponse {
    while true {
      do throws(EtcdError) {
        let response = try await nextChange()
        // Skip duplicates: after the watch restarts, the same leader may be found again.
        let isNew = response.kvs != lastLeader
        lastLeader = response.kvs
        if isNew { return response }
      } catch  where error.is(.compacted, .historyWentBack) {
        cancel()  // Start over with a new lookup and a new watch.
      }
    }
  }

  private mutating func nextChange() async throws(EtcdError) -> RangeResponse {
    while pending.isEmpty {
      guard let watch else {
        let (header, leader) = try await findLeader()
        self.watch = try await etcd.watch(.with { ($0.key, $0.startRevision) = (leader.key, header.revision + 1) })
        return .with { ($0.header, $0.kvs) = (header, [leader]) }
      }
      let changes = try await watch.next()
      lastResponse.header = changes.header
      for event in changes.events {
        if event.type == .delete {
          cancel()  // The leader is gone, so look up its successor next.
          break
        }
        lastResponse.kvs = [event.kv]
        pending.append(lastResponse)
      }
    }
    return pending.removeFirst()
  }

  /// Ends the current watch. Another call of ``next()`` looks up the leader again.
  public mutating func cancel() { watch.take()?.cancel() }

  /// Returns the current leader, or waits for the first one.
  private mutating func findLeader() async throws(EtcdError) -> (ResponseHeader, KeyValue) {
    let request = LockRecipe.oldestKeyRequest(in: name)
    lastResponse = try await etcd.range(request)
    if let leader = lastResponse.kvs.first { return (lastResponse.header, leader) }
    let revision = lastResponse.header.revision
    let watch = try await etcd.watch(
      .with { ($0.key, $0.rangeEnd, $0.startRevision) = (request.key, request.rangeEnd, revision) })
    defer { watch.cancel() }
    while true {
      var changes = try await watch.next()
      guard let leader = changes.events.first(where: { $0.type == .put })?.kv else { continue }
      changes.header.revision = leader.modRevision  // Make the next watch start right after this put.
      return (changes.header, leader)
    }
  }
}

extension EtcdError {
  fileprivate static let missingLeaderKey = EtcdError(.unknown, "\"leader\" field must be provided")
}
