import EtcdAPI
import ShellCore
import ShellOutput
import SwiftProtobuf
import Synchronization

/// Records the requests that a command would send to etcd. Answers writes as if they had succeeded, and stops at the
/// first read, because the next request would depend on its result.
package final class CallRecorder: Etcd {
  package struct Call: Sendable {
    package var method: EtcdMethod
    var wire: [UInt8]

    /// The method (`etcdserverpb.KV/Range`), with a line for each field of the request.
    package var text: String {
      let fields = MessageReader(schema: .etcd).text(of: wire, as: method.request)
      let lines = fields.split(separator: "\n").map { "\n  \($0)" }.joined()
      let leaseText = "(the one just granted)"
      let decimalID = String(CallRecorder.placeholderLeaseID)
      let hexID = String(CallRecorder.placeholderLeaseID, radix: 16)
      return method.path.dropFirst() + lines.replacing(decimalID, with: leaseText).replacing(hexID, with: leaseText)
    }
  }

  private struct State {
    var calls: [Call] = []
    var isOver = false
    var onEnd: (@Sendable () -> Void)?
  }

  /// The ID of every granted lease. It is unlikely to occur by chance, so the output can replace it with a description.
  private static let placeholderLeaseID: Int64 = 0x7e7c_6c65_6173_6521

  private let imitated: (any Etcd)?
  private let limit: Int
  private let state = Mutex(State())

  /// - Parameters:
  ///   - imitated: supplies ``endpoints``. If nil, reading that property cancels the command.
  ///   - limit: the maximum number of calls, for commands that never stop writing.
  package init(imitating imitated: (any Etcd)?, limit: Int = 10) {
    self.imitated = imitated
    self.limit = limit
  }

  package var all: [Call] { state.withLock { $0.calls } }

  package var endpoints: [String] {
    if imitated == nil { _ = cancelCommand() }
    return imitated?.endpoints ?? []
  }

  /// Runs a command until no more calls are recorded.
  ///
  /// - Throws: an error that occurs before the first call. Later errors only mean that a call got no response.
  package func rehearse(_ command: @escaping @Sendable () async throws -> Void) async throws {
    let canceller = TaskCanceller<Void, any Error>()
    state.withLock { $0 = State(onEnd: canceller.cancel) }
    do {
      // Detach the task to escape the task-local ban on writes that `every` imposes. This is safe, as nothing is sent.
      try await canceller.start { Task.detached(operation: command) }.value
    } catch {
      if !canceller.isCancelled, all.isEmpty { throw error }
    }
  }

  /// Cancels the command, and returns the error to throw. Call this when it needs something that can't be simulated.
  func cancelCommand() -> EtcdError {
    let onEnd = state.withLock { $0.onEnd }
    onEnd?()
    return .unanswered
  }

  /// Records a call, and cancels the command after the final one. Throws if the call must not be answered.
  private func record(_ method: EtcdMethod, _ request: some Message, isLast: Bool) throws(EtcdError) {
    guard let wire: [UInt8] = try? request.serializedBytes() else { throw .unanswered }
    let (isRecorded, onEnd) = state.withLock { state in
      if state.isOver { return (false, nil as (@Sendable () -> Void)?) }
      state.calls.append(Call(method: method, wire: wire))
      state.isOver = isLast || state.calls.count == limit
      return (true, state.isOver ? state.onEnd : nil)
    }
    onEnd?()
    if isLast || !isRecorded { throw .unanswered }
  }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    try record(rpc.method, request, isLast: !rpc.mayWrite(request))
    switch request {
    case let request as TxnRequest: return Self.success(of: request) as! Response
    case let request as LeaseGrantRequest:
      return LeaseGrantResponse.with {
        $0.id = Self.placeholderLeaseID
        $0.ttl = request.ttl
      } as! Response
    default: return Response()
    }
  }

  private static func success(of request: TxnRequest) -> TxnResponse {
    var response = TxnResponse()
    response.succeeded = true
    response.responses = request.success.map { operation in
      .with {
        switch operation.request {
        case .requestPut: $0.responsePut = PutResponse()
        case .requestDeleteRange: $0.responseDeleteRange = DeleteRangeResponse()
        case .requestTxn: $0.responseTxn = TxnResponse()
        case .requestRange, nil: $0.responseRange = RangeResponse()
        }
      }
    }
    return response
  }

  package func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
    try record(RPCs.leaseKeepAlive.method, request, isLast: true)
    throw .unanswered
  }

  package func close() async {}

  package func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    try record(RPCs.watch.method, WatchRequest.with { $0.createRequest = request }, isLast: true)
    throw .unanswered
  }

  package func snapshot(
    _ request: SnapshotRequest, at endpoint: String
  ) async throws(EtcdError) -> ResponseStream<SnapshotResponse> {
    try record(RPCs.snapshot.method, request, isLast: true)
    throw .unanswered
  }
}

extension EtcdError {
  fileprivate static let unanswered = EtcdError(.cancelled, "this call is not sent")
}
