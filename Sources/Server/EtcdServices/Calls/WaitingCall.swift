import EtcdAPI
import GRPCWire
import NIOCore

/// A unary call that waits for the node, whose answer may come on any thread.
struct WaitingCall: Sendable {
  let bound: NIOLoopBound<ServerCall>
  private let slowCalls: SlowCallLog?
  private let begun = NIODeadline.now()

  init(_ call: ServerCall, _ slowCalls: SlowCallLog?) {
    bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    self.slowCalls = slowCalls
  }

  /// Whether the response may be large. Encoding one takes no longer than building it.
  var hasTakenLong: Bool { .now() - begun > .milliseconds(50) }

  /// Logs the call if it has taken long.
  func noteAnswer(to request: some Sendable) {
    guard let slowCalls, case let took = Duration(.now() - begun), took > slowCalls.limit else { return }
    bound.run { slowCalls.report(request, of: $0, took: took) }
  }

  /// Takes a response that was encoded where it was read, because a large one would hold up all connections of the event
  /// loop.
  func finish(encoded result: Result<[UInt8], EtcdError>) {
    bound.run { call in
      switch result {
      case .success(let response):
        call.send(keeping: response)
        call.finish()
      case .failure(let error): call.finish(GRPCStatus(error))
      }
    }
  }
}
