import Essentials
import EtcdAPI
import EtcdServer
import GRPCWire
import NIOCore

/// Sends the backend file. Each chunk is made while the previous one is hashed and sent.
final class SnapshotCall: OneRequestCall {
  private let router: ServiceRouter
  let call: ServerCall
  private var sender: SnapshotSender?
  var hasRequest = false
  private var isReading = false
  /// Waits until the client has received the previous chunks.
  private var ready: Data?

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
    guard let sender, !call.hasEnded else { return }
    let due = call.isWritable ? ready.take() : nil
    if ready == nil, !isReading, due?.isEmpty != true {
      isReading = true
      let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
      router.node.readChunk(of: sender) { chunk in bound.run { $0.take(chunk) } }
    }
    guard let due, let response = sender.response(with: due) else { return }
    call.send(response)
    if due.isEmpty {
      self.sender = nil
      call.finish()
    }
  }

  private func take(_ chunk: Data) {
    (ready, isReading) = (chunk, false)
    // The next chunk is always ready sooner, so the loop would never get to its other calls.
    call.eventLoop.pause(then: sendNext)
  }
}
