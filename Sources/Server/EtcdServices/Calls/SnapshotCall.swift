import EtcdAPI
import EtcdServer
import GRPCWire
import NIOCore

/// Sends the backend file. Each chunk is read when the client has received the previous ones.
final class SnapshotCall: OneRequestCall {
  private let router: ServiceRouter
  let call: ServerCall
  private var sender: SnapshotSender?
  var hasRequest = false
  private var isReading = false

  init(_ router: ServiceRouter, _ call: ServerCall) {
    self.router = router
    self.call = call
  }

  func begin(with message: ByteBuffer) {
    do throws(EtcdError) {
      let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
      router.node.openSnapshot(by: try router.caller(of: call)) { result in
        bound.run { $0.begin(result) }
      }
    } catch {
      call.finish(GRPCStatus(error))
    }
  }

  func ended(_ status: GRPCStatus) {
    sender?.cancel()
    sender = nil
  }

  func writable() { sendNext() }

  private func begin(_ result: Result<SnapshotSender, EtcdError>) {
    do throws(EtcdError) {
      sender = try result.get()
      sendNext()
    } catch {
      call.finish(GRPCStatus(error))
    }
  }

  private func sendNext() {
    guard let sender, !isReading, call.isWritable, !call.hasEnded else { return }
    isReading = true
    let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
    router.node.readNext(of: sender) { response in bound.run { $0.send(response) } }
  }

  private func send(_ response: SnapshotResponse?) {
    isReading = false
    guard let response else {
      sender = nil
      return call.finish()
    }
    call.send(response)
    sendNext()
  }
}
