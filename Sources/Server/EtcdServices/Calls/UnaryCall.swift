import EtcdAPI
import EtcdServer
import EtcdState
import GRPCWire
import NIOCore
import Platform
import SwiftProtobuf

/// A call with one request and one response.
final class UnaryCall<Function: AnyNodeFunction>: OneRequestCall {
  private let router: ServiceRouter
  let call: ServerCall
  private let function: Function
  var hasRequest = false

  init(_ router: ServiceRouter, _ call: ServerCall, _ function: Function) {
    self.router = router
    self.call = call
    self.function = function
  }

  func begin(with message: ByteBuffer) {
    do throws(EtcdError) {
      let request = try Function.Request(message)
      let caller: Caller
      do throws(EtcdError) {
        // A client that logs in needs no valid token.
        caller = function.method.path == RPCs.authenticate.path ? .anonymous : try router.caller(of: call)
      } catch {
        // As in etcd, an invalid request is reported ahead of an invalid token.
        try function.validate(router.node, request)
        throw error
      }
      let waiting = WaitingCall(call, router.slowCalls)
      let isRead = function.method.effect == .reads
      function.answer(router.node, request, caller) { [function] result in
        waiting.logIfSlow(request: request)
        // Encode many keys at once, while the node still reserves the memory for them.
        if case .success(let response) = result, case let size = function.encodedSize(response),
          size > MemoryBudget.smallBytes
        {
          return waiting.finish(encoded: .success(response.encoded(capacity: size)))
        }
        if waiting.bound.eventLoop.inEventLoop { return waiting.bound.value.finish(result) }
        // Encode a response that may be large on this thread, so that it doesn't block the event loop.
        guard isRead else { return waiting.bound.run { $0.finish(result) } }
        waiting.finish(encoded: result.map { $0.withEncodedBytes { Array($0) } })
      }
    } catch {
      call.finish(GRPCStatus(error))
    }
  }
}

extension ServerCall {
  /// Ends the call with its response or its error.
  func finish<Response: Message>(_ result: Result<Response, EtcdError>) {
    switch result {
    case .success(let response):
      send(response)
      finish()
    case .failure(let error): finish(GRPCStatus(error))
    }
  }

  func send(_ response: some Message) { response.withEncodedBytes { send($0) } }
}

extension Message {
  /// Decodes a request. The error's text begins like that of Go's gRPC.
  init(_ message: ByteBuffer) throws(EtcdError) {
    do {
      try self.init(serializedBytes: BufferBytes(message))
    } catch {
      throw EtcdError(.internal, "grpc: error unmarshalling request: \(error)")
    }
  }
}

extension GRPCStatus {
  /// Converts an error for the client. gRPC has no fields for cause and remedy, so the cause is appended to the
  /// message. etcd's own messages stay unchanged, because clients compare them.
  init(_ error: EtcdError) {
    let isEtcdMessage = ["etcdserver: ", "auth: ", "mvcc: "].contains(where: error.message.hasPrefix)
    let message = if let cause = error.cause, !isEtcdMessage { "\(error.message): \(cause)" } else { error.message }
    self.init(Code(rawValue: error.code.rawValue)!, message)
  }
}

extension NIOLoopBound {
  /// Runs `body` on the event loop: immediately if the caller is already on it.
  func run(_ body: @escaping @Sendable (Value) -> Void) {
    if eventLoop.inEventLoop { body(value) } else { eventLoop.execute { body(value) } }
  }
}
