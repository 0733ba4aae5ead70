import EtcdAPI
import EtcdServer
import GRPCWire
import Logging
import NIOCore

/// Receives a snapshot from another member. Used on its event loop only.
///
///     LENGTH message | backend file …        the request's content
///          |               `-> temporary file -> checkpoint -> node -> 204
///          `-> the snapshot's metadata
final class SnapshotDownload {
  /// The bytes that may wait for the disk before the sender has to pause.
  private static let maxWaitingBytes = 4 << 20

  private let sender: String
  private let exchange: HTTPExchange
  private let headers: [(String, String)]
  private let context: PeerContext
  private let work: FileWork
  private let begun = ContinuousClock.now
  private var headBuffer = ByteBuffer()
  private var head: RaftMessage?  // The Raft message that precedes the file; nil until all of it has arrived.
  private let file: ReceivedFile
  private var size = 0
  private var waitingBytes = 0
  private var hasEnded = false

  /// - Parameter header: a header to include in the response.
  init(from sender: UInt64, _ exchange: HTTPExchange, _ header: (String, String), _ context: PeerContext) {
    self.sender = hexadecimal(sender)
    self.exchange = exchange
    headers = [header]
    self.context = context
    file = ReceivedFile(context.files)
    work = FileWork(exchange.eventLoop)
    context.metrics.snapshotsBeingReceived[self.sender].add(1)
    exchange.onClosed = { [weak self] in self?.end(status: nil, failure: PeerFailure.closed.description) }
  }

  /// Receives a part of the content; nil after the last.
  func receive(_ part: ByteBuffer?) {
    guard !hasEnded else { return }
    guard let part else { return finish() }
    if head != nil { return write(part) }
    headBuffer.writeImmutableBuffer(part)
    do throws(StreamDecoder.Malformed) {
      head = try StreamDecoder.message(&headBuffer)
    } catch {
      return end(status: 400, failure: "failed to decode raft message (\(error))")
    }
    guard let head else { return }
    guard head.type == .msgSnap else { return end(status: 400, failure: "wrong raft message type") }
    guard head.to == context.identity.memberID else { return end(status: 412, failure: PeerIdentity.wrongIDText) }
    context.logger.info(
      "receiving database snapshot",
      metadata: [
        "remote-snapshot-sender-id": "\(sender)", "incoming-snapshot-index": "\(head.snapshot.metadata.index)",
      ])
    write(headBuffer)  // The bytes after the head are the start of the file.
    headBuffer = ByteBuffer()
  }

  private func write(_ part: ByteBuffer) {
    let file = file
    let offset = size
    size += part.readableBytes
    waitingBytes += part.readableBytes
    exchange.isContentPaused = waitingBytes > Self.maxWaitingBytes
    work.run { () -> EtcdError? in
      do throws(EtcdError) { try file.write(part, at: offset) } catch { return error }
      return nil
    } then: { [self] error in
      waitingBytes -= part.readableBytes
      if let error { return end(status: 500, failure: explain(error)) }
      if !hasEnded { exchange.isContentPaused = waitingBytes > Self.maxWaitingBytes }
    }
  }

  private func finish() {
    guard let head else { return end(status: 400, failure: "failed to decode raft message (unexpected EOF)") }
    work.run { [file] () -> Result<SnapshotMessage, EtcdError> in
      Result { () throws(EtcdError) in try file.snapshot(head) }
    } then: { [self] result in
      guard !hasEnded else { return }
      switch result {
      case .success(let snapshot):
        context.node?.receive(snapshot)
        end(status: 204, failure: nil)
      case .failure(let error): end(status: 500, failure: explain(error))
      }
    }
  }

  private func explain(_ error: EtcdError) -> String {
    "failed to save KV snapshot (\(error.message): \(error.cause ?? ""))"
  }

  /// - Parameters:
  ///   - status: the HTTP status to respond with; nil if the sender is gone.
  ///   - failure: nil if the node has received the snapshot.
  private func end(status: Int?, failure: String?) {
    guard !hasEnded else { return }
    hasEnded = true
    exchange.onClosed = nil
    let metrics = context.metrics
    metrics.snapshotsBeingReceived[sender].add(-1)
    var metadata: Logger.Metadata = [
      "remote-snapshot-sender-id": "\(sender)", "incoming-snapshot-index": "\(head?.snapshot.metadata.index ?? 0)",
      "incoming-snapshot-size-bytes": "\(size)",
    ]
    if let failure {
      metadata["error"] = "\(failure)"
      context.logger.warning("failed to save incoming database snapshot", metadata: metadata)
      metrics.snapshotReceiveFailures[sender].add()
      if let status { exchange.refuse(status, failure, headers) }
    } else {
      context.logger.info("received and saved database snapshot", metadata: metadata)
      metrics.snapshotsReceived[sender].add()
      metrics.snapshotReceiveTimes[sender].observe(begun.duration(to: .now))
      exchange.respond(status: 204, headers: headers)
      exchange.end()
    }
  }
}
