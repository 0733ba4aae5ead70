import EtcdAPI
import EtcdServer
import GRPCWire
import NIOCore

/// A stream on which a client renews leases. Each response has the ID of its lease.
final class KeepAliveCall: CallReceiver {
  private let router: ServiceRouter
  private let call: ServerCall
  /// The number of unanswered renewals. The call stays open for them after the client has closed its side.
  private var pendingCount = 0
  private var hasReceivedEnd = false

  init(_ router: ServiceRouter, _ call: ServerCall) {
    self.router = router
    self.call = call
  }

  func received(_ message: ByteBuffer) {
    do throws(EtcdError) {
      let request = try LeaseKeepAliveRequest(message)
      let caller = try router.caller(of: call)
      let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
      pendingCount += 1
      router.node.leaseKeepAlive(request, by: caller) { result in
        bound.run { $0.answer(result) }
      }
    } catch {
      call.finish(GRPCStatus(error))
    }
  }

  private func answer(_ result: Result<LeaseKeepAliveResponse, EtcdError>) {
    pendingCount -= 1
    switch result {
    case .success(let response): call.send(response)
    case .failure(let error): return call.finish(GRPCStatus(error))
    }
    if hasReceivedEnd, pendingCount == 0 { call.finish() }
  }

  func receivedEnd() {
    hasReceivedEnd = true
    if pendingCount == 0 { call.finish() }
  }

  func serverWillStop() { call.abort(GRPCStatus(.stopped)) }
}
