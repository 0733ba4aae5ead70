import EtcdAPI
import EtcdServer
import EtcdState
import GRPCWire
import NIOCore

/// A range read. Its keys are encoded straight from the store.
final class RangeCall: OneRequestCall {
  private let router: ServiceRouter
  let call: ServerCall
  var hasRequest = false

  init(_ router: ServiceRouter, _ call: ServerCall) {
    self.router = router
    self.call = call
  }

  func begin(with message: ByteBuffer) {
    do throws(EtcdError) {
      let request = try RangeRequest(message)
      // As in etcd, an invalid token is reported only for a valid request.
      try request.validate()
      let waiting = WaitingCall(call, router.slowCalls)
      router.node.encodedRange(request, by: try router.caller(of: call)) { result in
        waiting.logIfSlow(request: request)
        waiting.finish(encoded: result)
      }
    } catch {
      call.finish(GRPCStatus(error))
    }
  }
}
