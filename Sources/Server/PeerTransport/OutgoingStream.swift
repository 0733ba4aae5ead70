import EtcdAPI
import GRPCWire
import NIOCore

/// A stream of messages that another member has requested. Used on its event loop only.
///
/// Messages are encoded into a buffer, which ``flush()`` writes to the socket. While the socket isn't writable, they
/// wait in a bounded queue, and are dropped when it is full.
final class OutgoingStream {
  /// The number of messages, and the bytes of their entries, that may wait for a member that reads too slowly.
  private static let maxWaiting = (messages: 4096, bytes: 64 << 20)
  /// The buffer is flushed as soon as it has this many bytes.
  private static let flushThreshold = 256 << 10

  let kind: StreamKind
  private let exchange: HTTPExchange
  /// How long the socket may stay unwritable before the stream is aborted.
  private let timeout: TimeAmount
  private let countSentBytes: (Int) -> Void
  private var encoder: StreamEncoder
  private var buffer = ByteBuffer()
  private var waiting = CircularBuffer<RaftMessage>()
  private var waitingBytes = 0
  private var blockedSince: NIODeadline?
  private var heartbeat: Scheduled<Void>?
  /// Called once if the stream ends by itself. The last messages may not have arrived.
  private var whenEnded: (() -> Void)?

  /// - Parameter exchange: the request for the stream, whose response head has already been sent.
  init(
    _ kind: StreamKind, _ exchange: HTTPExchange, timeout: TimeAmount, countSentBytes: @escaping (Int) -> Void,
    whenEnded: @escaping () -> Void
  ) {
    self.kind = kind
    self.exchange = exchange
    self.timeout = timeout
    self.countSentBytes = countSentBytes
    self.whenEnded = whenEnded
    encoder = StreamEncoder(kind)
    exchange.onWritable = { [weak self] in self?.becameWritable() }
    exchange.onClosed = { [weak self] in self?.ended() }
    scheduleHeartbeat()
  }

  /// Queues a message, which ``flush()`` sends.
  /// - Returns: false if the queue is full.
  func send(_ message: RaftMessage) -> Bool {
    if exchange.isWritable {
      write(message)
      return true
    }
    guard waiting.count < Self.maxWaiting.messages, waitingBytes < Self.maxWaiting.bytes else { return false }
    waiting.append(message)
    waitingBytes += message.entryBytes
    return true
  }

  func flush() {
    guard buffer.readableBytes > 0 else { return }
    countSentBytes(buffer.readableBytes)
    exchange.write(buffer)
    buffer = ByteBuffer()
    if !exchange.isWritable, blockedSince == nil { blockedSince = .now() }
  }

  /// Ends the stream properly, so that the other side sees that nothing is missing.
  func end() {
    stop()
    exchange.end()
  }

  private func write(_ message: RaftMessage) {
    encoder.write(message, to: &buffer)
    if buffer.readableBytes >= Self.flushThreshold { flush() }
  }

  private func becameWritable() {
    blockedSince = nil
    while exchange.isWritable, let message = waiting.popFirst() {
      waitingBytes -= message.entryBytes
      write(message)
    }
    flush()
  }

  private func scheduleHeartbeat() {
    // Send three keep-alives within the shortest read timeout that the other member can have.
    let interval = TimeAmount.nanoseconds(PeerTimeouts.shortest.nanoseconds / 3)
    heartbeat = exchange.eventLoop.assumeIsolated().scheduleTask(in: interval) { [weak self] in
      self?.heartbeatTimerFired()
    }
  }

  /// Sends a keep-alive unless the socket is blocked, and aborts the stream if it has been blocked for too long.
  private func heartbeatTimerFired() {
    if let blockedSince {
      if .now() - blockedSince > timeout {
        exchange.abort()
        return ended()
      }
    } else {
      encoder.writeKeepAlive(to: &buffer)
      flush()
    }
    scheduleHeartbeat()
  }

  private func stop() {
    heartbeat?.cancel()
    exchange.onWritable = nil
    exchange.onClosed = nil
    whenEnded = nil
  }

  private func ended() {
    let callback = whenEnded
    stop()
    callback?()
  }
}

extension RaftMessage {
  fileprivate var entryBytes: Int { entries.reduce(0) { $0 + $1.data.count } }
}
