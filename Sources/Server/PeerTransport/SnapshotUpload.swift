import EtcdAPI
import EtcdServer
import Logging
import NIOCore
import NIOHTTP1
import Platform

/// Sends a snapshot to another member. Used on its event loop only.
///
///     checkpoint -> its size -> connection -> head, file in chunks -> 204 -> delivered
///                -- any failure ------------------------------------------> not delivered
///
/// Computing the size can be slow, so it is done before connecting: etcd closes a connection that is silent for 5 s.
final class SnapshotUpload {
  private static let chunkSize = 256 << 10
  /// The number of chunks in flight, so that encoding overlaps with sending.
  private static let chunksAtOnce = 3
  /// The time that the other side may take for a chunk, and later for installing the snapshot.
  private static let timeout = (chunk: TimeAmount.seconds(30), answer: TimeAmount.minutes(10))

  private let snapshot: SnapshotMessage
  private let remote: RemoteMember
  private let context: PeerContext
  private let work: FileWork
  private let begun = ContinuousClock.now
  private let peerID: String
  private var timer: Scheduled<Void>?
  private var connection: HTTPConnection?
  private var status: HTTPResponseStatus?
  private var responseBody = ByteBuffer()
  private var requestedSize = 0  // The bytes for which a read of the file has been started.
  private var sentSize = 0
  private var hasEnded = false

  init(_ snapshot: SnapshotMessage, to remote: RemoteMember, _ context: PeerContext) {
    self.snapshot = snapshot
    self.remote = remote
    self.context = context
    work = FileWork(context.loop)
    peerID = hexadecimal(remote.id)
  }

  func begin() {
    context.metrics.snapshotsBeingSent[peerID].add(1)
    work.run { [snapshot] in
      StreamedCheckpoint(snapshot.checkpoint)
    } then: { [self] file in
      connect(file)
    }
  }

  private func connect(_ file: StreamedCheckpoint) {
    guard let url = remote.urls.current else { return end(PeerFailure("the member's peer URLs are not known")) }
    context.caller.dialer.connect(to: url) { [self] result in
      switch result {
      case .success(let connection) where context.isClosed:
        connection.close()
        end(.closed)
      case .success(let connection): send(file, on: connection)
      case .failure(let failure):
        remote.couldNotReach(url, failure)
        end(failure)
      }
    }
  }

  private func send(_ file: StreamedCheckpoint, on connection: HTTPConnection) {
    self.connection = connection
    var head = ByteBuffer()
    head.writeFramed(snapshot.head)
    let size = head.readableBytes + file.size
    context.logger.info(
      "sending database snapshot",
      metadata: [
        "snapshot-index": "\(snapshot.message.snapshot.metadata.index)", "remote-peer-id": "\(peerID)",
        "bytes": "\(size)",
      ])
    let headers = [("Content-Type", "application/octet-stream"), ("Content-Length", "\(size)")]
    connection.begin(.POST, "/raft/snapshot", context.identity.headers() + headers, receiver: self)
    restartTimer(Self.timeout.chunk)
    connection.write(head) { [self] in
      for _ in 0..<Self.chunksAtOnce { sendChunk(of: file) }
    }
  }

  private func sendChunk(of file: StreamedCheckpoint) {
    guard !hasEnded, let connection, requestedSize < file.size else { return }
    requestedSize += Self.chunkSize
    work.run {
      file.read(Self.chunkSize) { ByteBuffer(bytes: $0) }
    } then: { [self] chunk in
      guard !hasEnded else { return }
      restartTimer(Self.timeout.chunk)
      connection.write(chunk) { [self] in
        remote.countSentBytes(chunk.readableBytes)
        sentSize += chunk.readableBytes
        guard !hasEnded else { return }
        if sentSize != file.size { return sendChunk(of: file) }
        restartTimer(Self.timeout.answer)
        connection.endRequest()
      }
    }
  }

  private func restartTimer(_ timeout: TimeAmount) {
    timer?.cancel()
    timer = context.loop.assumeIsolated().scheduleTask(in: timeout) { [weak self] in self?.end(.silent) }
  }

  /// - Parameter failure: nil if the other side has received everything.
  private func end(_ failure: PeerFailure?) {
    guard !hasEnded else { return }
    hasEnded = true
    timer?.cancel()
    connection?.close()
    let metrics = context.metrics
    metrics.snapshotsBeingSent[peerID].add(-1)
    var metadata: Logger.Metadata = [
      "snapshot-index": "\(snapshot.message.snapshot.metadata.index)", "remote-peer-id": "\(peerID)",
    ]
    if let failure {
      metadata["error"] = "\(failure)"
      context.logger.warning("failed to send database snapshot", metadata: metadata)
      metrics.snapshotSendFailures[peerID].add()
      remote.reportSendFailure()
    } else {
      context.logger.info("sent database snapshot", metadata: metadata)
      metrics.snapshotsSent[peerID].add()
      metrics.snapshotSendTimes[peerID].observe(begun.duration(to: .now))
    }
    context.node?.reportSnapshot(to: remote.id, isDelivered: failure == nil)
  }
}

extension SnapshotUpload: ResponseReceiver {
  var contentLimit: SizeLimit? { .small }

  func receive(_ head: HTTPResponseHead) { status = head.status }
  func receive(_ part: ByteBuffer) { responseBody.writeImmutableBuffer(part) }

  func receiveEnd(_ failure: PeerFailure?) {
    if let failure { return end(failure) }
    switch status {
    case .noContent?: end(nil)
    case .forbidden?:
      remote.handleOwnRemoval()
      end(PeerFailure("the peer reported that this member was removed"))
    case let status:
      end(PeerFailure("the peer responded with HTTP status \(status?.code ?? 0): \(String(buffer: responseBody))"))
    }
  }
}
