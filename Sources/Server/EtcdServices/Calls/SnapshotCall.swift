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
  /// A chunk that has been read, and waits for the call to become writable. An empty chunk marks the end of the file.
  private var bufferedChunk: Data?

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

  /// Sends the buffered chunk if the call is writable. Starts reading the next chunk first, so that the two overlap.
  private func sendNext() {
    guard let sender, !call.hasEnded else { return }
    let chunkToSend = call.isWritable ? bufferedChunk.take() : nil
    let isAtEnd = chunkToSend?.isEmpty ?? false
    if bufferedChunk == nil, !isReading, !isAtEnd {
      isReading = true
      let bound = NIOLoopBound(self, eventLoop: call.eventLoop)
      router.node.readChunk(of: sender) { chunk in bound.run { $0.didRead(chunk) } }
    }
    guard let chunkToSend, let response = sender.response(with: chunkToSend) else { return }
    call.send(response)
    if isAtEnd {
      self.sender = nil
      call.finish()
    }
  }

  private func didRead(_ chunk: Data) {
    bufferedChunk = chunk
    isReading = false
    // Let the event loop serve its other calls first. Chunks are read faster than they are sent, and would starve them.
    call.eventLoop.pause(then: sendNext)
  }
}
