import Essentials
import SwiftProtobuf

/// etcd's lock and election services, implemented with its other calls like `client/v3/concurrency`. Each waiting
/// client has a key below the name; the oldest key has the lock, or is the leader. etcd's clients in all languages use
/// the same keys.
///
///     /locks/backup/694d81417acd4754    created at 7    has the lock, or is the leader
///     /locks/backup/694d81417acd4759    created at 9    waits until all keys created before 9 are gone
///
/// The last part is the hexadecimal ID of the lease to which the key is attached, so the key disappears with the lease.
public struct LockRecipe: Sendable {
  let etcd: any Etcd

  public init(_ etcd: any Etcd) { self.etcd = etcd }

  /// Waits until the lease has the lock.
  public func lock(_ request: LockRequest) async throws(EtcdError) -> LockResponse {
    try await lock(request, until: nil)
  }

  /// - Parameter deadline: when to stop waiting; nil to wait forever. A free lock is acquired even after the deadline.
  /// - Throws: ``EtcdError/lockIsHeld`` if another key is ahead at the deadline.
  public func lock(
    _ request: LockRequest, until deadline: ContinuousClock.Instant?
  ) async throws(EtcdError) -> LockResponse {
    let entry = try await join(request.name, lease: request.lease)
    var response = LockResponse.with { ($0.key, $0.header) = (entry.key, entry.header) }
    if entry.isFirst { return response }
    do throws(EtcdError) {
      try await waitForTurn(in: request.name, createdAt: entry.createRevision, until: deadline)
      let ownKey = try await etcd.range(.with { $0.key = entry.key })
      if ownKey.kvs.isEmpty { throw .sessionExpired }  // The lease ended during the wait.
      response.header = ownKey.header
      return response
    } catch {
      // Delete the key in its own task, which runs even if this one was cancelled. Wait for it before returning,
      // because another attempt with the same lease would use the same key.
      await Task { [etcd] in _ = try? await etcd.deleteRange(.with { $0.key = entry.key }) }.value
      throw error
    }
  }

  public func unlock(_ request: UnlockRequest) async throws(EtcdError) -> UnlockResponse {
    let deleted = try await etcd.deleteRange(.with { $0.key = request.key })
    return .with { $0.header = deleted.header }
  }

  // MARK: The queue

  /// A client's key and position in the queue for a lock or an election.
  struct QueueEntry {
    var key: Data
    var lease: Int64
    var createRevision: Int64
    var value: Data
    var isFirst: Bool
    /// The header of the response with this information.
    var header: ResponseHeader
  }

  /// Adds the lease to the queue. If it is already there, its place and value stay unchanged.
  func join(_ name: Data, lease: Int64, value: Data = Data()) async throws(EtcdError) -> QueueEntry {
    let lease = try await leaseOrNew(lease)
    let key = name + Data("/\(String(lease, radix: 16))".utf8)
    let readOldest = RequestOp.with { $0.requestRange = Self.oldestKeyRequest(in: name) }
    let response = try await etcd.txn(
      .with {
        $0.compare = [.created(key, at: 0)]
        $0.success = [.putting(key, value: value, lease: lease), readOldest]
        $0.failure = [.with { $0.requestRange.key = key }, readOldest]
      })
    let existing = response.succeeded ? nil : response.responses[0].responseRange.kvs[0]
    let createRevision = existing?.createRevision ?? response.header.revision
    let oldest = response.responses[1].responseRange.kvs.first
    return QueueEntry(
      key: key, lease: lease, createRevision: createRevision, value: existing?.value ?? value,
      isFirst: oldest == nil || oldest?.createRevision == createRevision, header: response.header)
  }

  /// Returns `id`, or if it is 0, grants a 60-second lease that is never renewed.
  func leaseOrNew(_ id: Int64) async throws(EtcdError) -> Int64 {
    id != 0 ? id : try await etcd.leaseGrant(.with { $0.ttl = 60 }).id
  }

  /// Waits until all older keys are gone. It watches only the newest of them, so that a deletion wakes only one client.
  func waitForTurn(in name: Data, createdAt createRevision: Int64, until deadline: ContinuousClock.Instant? = nil)
    async throws(EtcdError)
  {
    var predecessorRequest = Self.oldestKeyRequest(in: name)
    predecessorRequest.sortOrder = .descend
    predecessorRequest.maxCreateRevision = createRevision - 1
    while true {
      let response = try await etcd.range(predecessorRequest)
      guard let predecessor = response.kvs.first else { return }
      if let deadline {
        guard .now < deadline else { throw .lockIsHeld }
        try await waitForDeletion(of: predecessor.key, from: response.header.revision, until: deadline)
      } else {
        try await waitForDeletion(of: predecessor.key, from: response.header.revision)
      }
    }
  }

  /// Waits until a key is deleted or the deadline passes. Read the key again in both cases: a proxy can drop a watch.
  private func waitForDeletion(
    of key: Data, from revision: Int64, until deadline: ContinuousClock.Instant
  ) async throws(EtcdError) {
    let failure = await withTaskGroup(of: EtcdError?.self) { group -> EtcdError? in
      group.addTask {
        do throws(EtcdError) { try await waitForDeletion(of: key, from: revision) } catch { return error }
        return nil
      }
      group.addTask {
        do { try await Task.sleep(until: deadline) } catch { return .cancelled }
        return nil
      }
      defer { group.cancelAll() }
      return await group.next()!
    }
    if let failure { throw failure }
  }

  /// Waits until a key is deleted, or until a compaction hides whether it was. Read the key again afterwards.
  package func waitForDeletion(of key: Data, from revision: Int64) async throws(EtcdError) {
    let watch = try await etcd.watch(.with { ($0.key, $0.startRevision) = (key, revision) })
    defer { watch.cancel() }
    do throws(EtcdError) {
      while true {
        let events = try await watch.next().events
        if events.contains(where: { $0.type == .delete }) { return }
      }
    } catch  where error.is(.compacted) {}
  }

  static func oldestKeyRequest(in name: Data) -> RangeRequest {
    .with {
      $0.key = name + Data("/".utf8)
      // `0` is the byte after `/`, so this is the end of the prefix.
      $0.rangeEnd = name + Data("0".utf8)
      $0.sortTarget = .create
      $0.sortOrder = .ascend
      $0.limit = 1
    }
  }
}

extension RequestOp {
  static func putting(_ key: Data, value: Data, lease: Int64) -> RequestOp {
    let put = PutRequest.with { ($0.key, $0.value, $0.lease) = (key, value, lease) }
    return .with { $0.requestPut = put }
  }
}

extension Compare {
  /// Whether a key was created at a revision; 0 means that it doesn't exist.
  static func created(_ key: Data, at revision: Int64) -> Compare {
    .with { ($0.key, $0.target, $0.result, $0.createRevision) = (key, .create, .equal, revision) }
  }
}

extension EtcdError {
  public static let sessionExpired = EtcdError(.unknown, "mutex: session is expired")
  public static let lockIsHeld = EtcdError(.unknown, "mutex: Locked by another session")
}
