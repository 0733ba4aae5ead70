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

  func logIfSlow(request: some Sendable) {
    guard let slowCalls else { return }
    let took = Duration(.now() - begun)
    guard took > slowCalls.limit else { return }
    bound.run { slowCalls.report(request, of: $0, took: took) }
  }

  /// Ends the call with a response that is already encoded. Encoding a large response on the event loop would delay all
  /// of the loop's connections.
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
