import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import SwiftProtobuf
import Synchronization
import TestSupport

/// A node that behaves as the world does: it has limits and a restricted user, other clients write and compact, leases
/// end, requests and answers get lost, and the user presses Ctrl-C. It keeps a ``Ledger`` of what really happened.
final class FaultyEtcd: EtcdWrapper {
  /// The circumstances that hold for a whole session. None of them excuses a failure.
  struct Setting: Sendable {
    var operationsMax = 128
    var requestBytesMax = Int.max
    /// A larger response takes longer than the time limit.
    var responseBytesMax = Int.max
    /// The prefixes that the user may read and write; nil for root.
    var permitted: [String]?

    func permits(_ key: String) -> Bool { permitted?.contains(where: key.hasPrefix) ?? true }
  }

  enum Fault: CaseIterable, Sendable { case otherWriter, compaction, expiry, lostRequest, lostAnswer, interrupt }

  /// The events since ``arm(_:chance:interrupt:)``.
  struct Events: Sendable {
    var faults: Set<Fault> = []
    /// True if the shell has sent a write, and got no answer.
    var hasUnansweredWrite = false
    /// The revisions of each key that responses have shown.
    var shown: [String: Set<Int64>] = [:]
  }

  private struct State {
    var random: SeededGenerator
    var ledger = Ledger()
    var events = Events()
    var armed: [Fault] = []
    var chance = 0.0
    var interrupt: @Sendable () -> Void = {}
    var isBusy = false
    var waiting: [CheckedContinuation<Void, Never>] = []
  }

  static let user = "joe"
  static let directories = ["/a/", "/b/", "/c/"]
  static let leases: [Int64] = [1, 2]

  let base: any Etcd
  let setting: Setting
  private let state: Mutex<State>

  /// Starts a node with this many keys, roughly.
  init(_ setting: Setting, keyCount: Int, seed: UInt64) async throws {
    base = IndexOnlyEtcd(base: try EtcdNode.boot())
    self.setting = setting
    var random = SeededGenerator(seed: seed)
    for id in Self.leases { _ = try await base.leaseGrant(.with { ($0.id, $0.ttl) = (id, 3600) }) }
    let puts = Set((0..<keyCount).map { _ in Self.key(&random) }).sorted().map { key in
      RequestOp.put(key, Self.value(&random), lease: (Self.leases + [0, 0, 0, 0, 0, 0]).randomElement(using: &random)!)
    }
    _ = try await base.txn(TxnRequest(puts))
    state = Mutex(State(random: random))
    try await noteState(isByShell: false)
  }

  static func key(_ random: inout SeededGenerator) -> String {
    directories.randomElement(using: &random)! + ["", "", "", "d/"].randomElement(using: &random)!
      + "\(Int.random(in: 0..<14, using: &random))"
  }

  static func value(_ random: inout SeededGenerator) -> String {
    "v\(Int.random(in: 0..<1000, using: &random))"
      + String(repeating: "x", count: [0, 0, 30, 200].randomElement(using: &random)!)
  }

  var ledger: Ledger { state.withLock { $0.ledger } }
  var events: Events { state.withLock { $0.events } }

  /// Lets each of the next calls meet one of these faults.
  func arm(_ faults: [Fault], chance: Double = 0.15, interrupt: @escaping @Sendable () -> Void = {}) {
    state.withLock { ($0.armed, $0.chance, $0.interrupt, $0.events) = (faults, chance, interrupt, Events()) }
  }

  /// Makes another client or the server change the store now.
  func cause(_ fault: Fault) async throws(EtcdError) {
    let (key, value, lease, deletes, revision) = state.withLock { state in
      state.events.faults.insert(fault)
      return (
        Self.key(&state.random), Self.value(&state.random), Self.leases.randomElement(using: &state.random)!,
        Int.random(in: 0..<4, using: &state.random) == 0, state.ledger.now.revision
      )
    }
    switch fault {
    case .otherWriter where deletes: _ = try await base.deleteRange(DeleteRangeRequest(key))
    case .otherWriter: _ = try await base.put(PutRequest(key, value))
    case .expiry where ledger.now.leases.contains(lease): _ = try await base.leaseRevoke(.with { $0.id = lease })
    case .compaction where revision > max(1, ledger.compacted):
      _ = try await base.compact(.with { $0.revision = revision })
      state.withLock { $0.ledger.compacted = revision }
    default: return
    }
    try await noteState(isByShell: false)
  }

  func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    await takeTurn()
    defer { endTurn() }
    let fault = state.withLock { state in
      guard Double.random(in: 0..<1, using: &state.random) < state.chance else { return Fault?.none }
      return state.armed.randomElement(using: &state.random)
    }
    if let fault { try await cause(fault) }
    if fault == .interrupt { state.withLock { $0.interrupt }() }
    let writes = rpc.mayWrite(request)
    func unanswered(_ error: EtcdError) -> EtcdError {
      guard writes else { return error }
      state.withLock { $0.events.hasUnansweredWrite = true }
      // As the clients do.
      return error.code == .cancelled ? error : error.explained(remedy: "it may have been applied")
    }
    if fault == .lostRequest { throw unanswered(.timeoutDueToConnectionLost) }
    if Task.isCancelled, fault != .interrupt { throw unanswered(.cancelled) }
    if let answer = try screen(request) { return answer as! Response }
    // A server goes on when its client has stopped waiting.
    let response = try await Task { [self] in
      await outcome { () async throws(EtcdError) in
        let response = try await base.call(rpc, request, at: endpoint)
        if writes { try await noteState(isByShell: true) }
        return response
      }
    }.value.get()
    if Task.isCancelled { throw unanswered(.cancelled) }
    if fault == .lostAnswer { throw unanswered(Self.deadline) }
    if let range = response as? RangeResponse { try deliver(range) }
    return response
  }

  func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    try checkPermission(request.key, request.rangeEnd)
    return try await base.watch(request)
  }

  private static let deadline = EtcdError(.deadlineExceeded, "context deadline exceeded")

  private func deliver(_ response: RangeResponse) throws(EtcdError) {
    if response.kvs.reduce(0, { $0 + $1.key.count + $1.value.count + 16 }) > setting.responseBytesMax {
      throw Self.deadline
    }
    state.withLock { state in
      for kv in response.kvs {
        state.events.shown[String(decoding: kv.key, as: UTF8.self), default: []].insert(kv.modRevision)
      }
    }
  }

  /// Applies the limits and permissions, and answers questions about the user.
  private func screen(_ request: any Message) throws(EtcdError) -> (any Message)? {
    switch request {
    case let range as RangeRequest: try checkPermission(range.key, range.rangeEnd)
    case let put as PutRequest: try checkPermission(put.key, Data())
    case let deletion as DeleteRangeRequest: try checkPermission(deletion.key, deletion.rangeEnd)
    case let txn as TxnRequest: try screen(txn, operationsMax: setting.operationsMax)
    case is StatusRequest where setting.permitted != nil, is AuthUserListRequest where setting.permitted != nil:
      throw .permissionDenied
    case is AuthUserGetRequest: return AuthUserGetResponse.with { $0.roles = [Self.user] }
    case is AuthRoleGetRequest:
      let ranges = (setting.permitted ?? [""]).map { KeyRange(prefix: $0.data) }
      return AuthRoleGetResponse.with {
        $0.perm = ranges.map { range in
          .with { ($0.permType, $0.key, $0.rangeEnd) = (.readwrite, range.key, range.end) }
        }
      }
    default: break
    }
    return nil
  }

  private func screen(_ txn: TxnRequest, operationsMax: Int) throws(EtcdError) {
    let count = max(txn.compare.count, txn.success.count, txn.failure.count)
    if count > operationsMax { throw .tooManyOps }
    if (try! txn.serializedBytes() as [UInt8]).count > setting.requestBytesMax { throw .requestTooLarge }
    for compare in txn.compare { try checkPermission(compare.key, compare.rangeEnd) }
    for operation in txn.success + txn.failure {
      switch operation.request {
      case .requestPut(let put): _ = try screen(put)
      case .requestRange(let range): _ = try screen(range)
      case .requestDeleteRange(let deletion): _ = try screen(deletion)
      case .requestTxn(let nested): try screen(nested, operationsMax: operationsMax - count)
      case nil: break
      }
    }
  }

  private func checkPermission(_ key: Data, _ end: Data) throws(EtcdError) {
    let isPermitted = setting.permitted?.contains { prefix in
      let range = KeyRange(prefix: prefix.data)
      return range.contains(key) && (end.isEmpty || end == range.end || range.contains(end))
    }
    if isPermitted == false { throw .permissionDenied }
  }

  func noteState(isByShell: Bool) async throws(EtcdError) {
    let all = try await base.range(RangeRequest("\0", "\0"))
    let leases = Set(try await base.leaseLeases(LeaseLeasesRequest()).leases.map(\.id))
    state.withLock { $0.ledger.note(all, leases: leases, isByShell: isByShell) }
  }

  /// One call at a time, so that the ledger sees every revision.
  private func takeTurn() async {
    await withCheckedContinuation { turn in
      state.withLock { state in
        if exchange(&state.isBusy, with: true) { state.waiting.append(turn) } else { turn.resume() }
      }
    }
  }

  private func endTurn() {
    state.withLock { state in
      if state.waiting.isEmpty { state.isBusy = false } else { state.waiting.removeFirst().resume() }
    }
  }
}
