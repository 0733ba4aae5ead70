import Essentials
import EtcdAPI
import Platform
import SwiftProtobuf

/// Keeps all writes in memory instead of sending them. Reads see the store as of the first call, plus those writes.
/// Finally, the writes are shown as differences, or committed as one transaction.
package final class OverlayEtcd: EtcdWrapper {
  private struct State {
    var overlay: Overlay?
    var rights: Rights?
  }

  /// A read-only view of the cluster, so that writes which the overlay can't hold are refused.
  package var base: any Etcd { ReadOnlyEtcd(writable) }
  /// The cluster to which the final transaction is sent.
  package let writable: any Etcd
  package let changesReads = true
  private let user: String?
  private let isAtomic: Bool
  private let state = Turnstile(State())

  /// - Parameters:
  ///   - user: the name under which `base` is logged in, so that a forbidden write fails as it would there.
  ///   - isAtomic: true if the writes have to form one transaction, which can't grant or revoke leases.
  package init(_ base: any Etcd, user: String?, isAtomic: Bool) {
    writable = base
    self.user = user
    self.isAtomic = isAtomic
  }

  package var hasWritten: Bool { get async { await state.withTurn { $0.overlay?.keys.isEmpty == false } } }
  package var hasRead: Bool { get async { await state.withTurn { $0.overlay?.reads.isEmpty == false } } }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    // Calls to a specific endpoint inspect that member, so they bypass the overlay.
    if endpoint != nil { return try await base.call(rpc, request, at: endpoint) }
    let response: any Message
    switch request {
    case let request as RangeRequest: response = try await read(request)
    case let request as PutRequest:
      response = try await run(.with { $0.success = [.with { $0.requestPut = request }] }).responses[0].responsePut
    case let request as DeleteRangeRequest:
      response = try await run(.with { $0.success = [.with { $0.requestDeleteRange = request }] }).responses[0]
        .responseDeleteRange
    case let request as TxnRequest: response = try await run(request)
    case is LeaseGrantRequest where isAtomic, is LeaseRevokeRequest where isAtomic:
      throw EtcdError(
        .failedPrecondition, "a transaction cannot grant or revoke a lease",
        remedy: "grant the lease before running the script, and attach keys to it with --lease")
    case let request as LeaseGrantRequest:
      response = try await withOverlay { overlay async throws(EtcdError) in try await overlay.grant(request) }
    case let request as LeaseRevokeRequest:
      response = try await withOverlay { overlay async throws(EtcdError) in try await overlay.revoke(request.id) }
    case let request as LeaseTimeToLiveRequest:
      // Ask before taking the overlay, so that concurrent requests share a round trip.
      let stored = try await base.leaseTimeToLive(.with { $0.id = request.id })
      response = try await withOverlay { overlay async throws(EtcdError) in
        try await overlay.timeToLive(request, stored: stored)
      }
    case is LeaseLeasesRequest:
      response = try await withOverlay { overlay async throws(EtcdError) in try await overlay.allLeases() }
    default: return try await base.call(rpc, request, at: nil)
    }
    return response as! Response
  }

  package func rangeInParts(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    try await read(request)
  }

  /// Replays the history up to the overlay's start, for keys that it hasn't written.
  package func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    let (start, revision, isWritten) = try await withOverlay {
      ($0.start, $0.header.revision, !$0.keys[request.range].isEmpty)
    }
    if isWritten {
      throw EtcdError(
        .failedPrecondition, "cannot show the history: the script's writes to these keys have not been applied yet",
        remedy: "read the history before the script writes these keys")
    }
    let stream = try await base.watch(request)
    return stream.replacingResponses { () async throws(EtcdError) -> WatchResponse? in
      guard var response = try await stream.responses.next() else { return nil }
      response.events.removeAll { $0.kv.modRevision > start }
      // The overlay's revisions have no events for these keys, so a watch that reaches `start` is up to date.
      if response.header.revision >= start { response.header.revision = revision }
      return response
    }
  }

  private func withOverlay<Result>(
    _ body: (inout Overlay) async throws(EtcdError) -> Result
  ) async throws(EtcdError) -> Result {
    if Task.isCancelled { throw .cancelled }
    return try await state.withTurn { state async throws(EtcdError) in
      if state.overlay == nil { state.overlay = try await Overlay(on: base) }
      return try await body(&state.overlay!)
    }
  }

  private func read(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    let read = try await withOverlay { overlay async throws(EtcdError) in try await overlay.prepare(request) }
    let response = try await read.run()
    // A read of an older revision can't conflict with later writes, so it isn't recorded.
    try await withOverlay { if read.baseRevision == $0.start { $0.recordRead(request.range) } }
    return response
  }

  private func rights() async throws(EtcdError) -> Rights {
    try await state.withTurn { state async throws(EtcdError) in
      if state.rights == nil { state.rights = try await Rights(of: user, on: base) }
      return state.rights!
    }
  }

  private func run(_ request: TxnRequest) async throws(EtcdError) -> TxnResponse {
    if request.mayWrite { try await rights().check(operations: request.success + request.failure) }
    return try await withOverlay { overlay async throws(EtcdError) in
      let response = try await overlay.run(request)
      // Fail early once the writes exceed `SizeLimit.standard`, which is far above any server's request limit.
      guard isAtomic, overlay.writtenSize > SizeLimit.standard.bytes else { return response }
      throw .requestTooLarge.explained(
        cause: "the writes do not fit into one transaction", remedy: "split the script, or run it without --atomic")
    }
  }

  // MARK: Results

  /// Like `withOverlay`, but explains a compaction error, since the user never asked for an old revision.
  private func withOverlayExplainingCompaction<Result>(
    _ body: (inout Overlay) async throws(EtcdError) -> Result
  ) async throws(EtcdError) -> Result {
    do throws(EtcdError) {
      return try await withOverlay(body)
    } catch {
      guard error.is(.compacted) else { throw error }
      throw error.explained(cause: "the history was compacted while the script ran", remedy: "run the script again")
    }
  }

  /// The keys that the writes would change, and the revisions before and after them. Keys that are rewritten with the
  /// same value and lease are only counted.
  package func differences() async throws(EtcdError)
    -> (changes: [KeyChange], rewrittenCount: Int, revisions: (old: Int64, new: Int64))
  {
    guard await hasWritten else { return ([], 0, (0, 0)) }
    return try await withOverlayExplainingCompaction { overlay async throws(EtcdError) in
      try await overlay.load(overlay.keys.all)
      let changes = overlay.changes
      let rewrittenCount = changes.count { $0.isNone && $0.new != nil }
      return (changes.filter { !$0.isNone }, rewrittenCount, (overlay.start, overlay.header.revision))
    }
  }

  /// The last write to each key, with the key's state at the start. Keys that were created and deleted are left out.
  package func writes() async throws(EtcdError) -> [KeyChange] {
    guard await hasWritten else { return [] }
    return try await withOverlay { overlay async throws(EtcdError) in
      try await overlay.load(overlay.keys.all)
      return overlay.changes.filter { $0.old != nil || $0.new != nil }
    }
  }

  /// Builds a transaction that applies all writes if nothing that was read has changed. Nil if there are no writes.
  package func transaction() async throws(EtcdError) -> GuardedWrites? {
    guard await hasWritten else { return nil }
    // Read the rights again, because the roles may have changed while the script ran.
    let rights = try await Rights(of: user, on: base)
    let writes = try await withOverlayExplainingCompaction { overlay async throws(EtcdError) in
      try await GuardedWrites(of: &overlay, rights: rights)
    }
    return writes.count == 0 ? nil : writes
  }
}
