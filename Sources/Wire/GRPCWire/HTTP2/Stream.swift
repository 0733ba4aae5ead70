import NIOCore

/// The state of one HTTP/2 stream. It is a class to avoid copies, since the codec accesses it many times per frame.
final class Stream {
  enum Sending {
    case open
    /// The end is pending; the backlog must be sent first.
    case ending(trailers: HeaderList?)
    case ended
  }

  enum Receiving {
    case awaitingHeaders
    case messages
    case ended
  }

  let id: UInt32
  /// Whether the content consists of gRPC messages. Other content is passed on as it arrives.
  let isGRPC: Bool
  var sending = Sending.open
  var receiving: Receiving
  var sendWindow: Int
  var receiveWindow: ReceiveWindow
  var arrivalRate = ArrivalRate()
  /// The bytes still expected according to the request's `content-length`; nil if it has no such field.
  var remainingContentLength: Int?
  var deframer = MessageDeframer()
  /// The size limit for messages received on this stream. The connection's limit also applies.
  var maxMessageSize = Int.max
  /// Framed messages that wait for a send window.
  var backlog = Backlog()
  /// Whether the stream is queued for a turn to use the connection's send window.
  var isQueued = false
  /// Whether its producer waits for `writable`.
  var isProducerWaiting = false
  /// Whether any part of a message was sent.
  var hasSentData = false
  /// Whether the response's first header block was sent (server role).
  var hasResponded = false

  init(id: UInt32, isGRPC: Bool = true, receiving: Receiving, sendWindow: Int, receiveWindow: ReceiveWindow) {
    self.id = id
    self.isGRPC = isGRPC
    self.receiving = receiving
    self.sendWindow = sendWindow
    self.receiveWindow = receiveWindow
  }

  /// Received bytes not yet consumed: complete messages and the beginning of the next one.
  var held: Int { deframer.held + receiveWindow.unconsumed }

  /// Checks received content against `content-length` (RFC 9113, 8.1.1).
  func countContent(_ count: Int, isLast: Bool) throws(StreamError) {
    guard let missing = remainingContentLength else { return }
    let isConsistent = isLast ? count == missing : count <= missing
    guard isConsistent else {
      throw StreamError(.protocolError, "the content is \(count > missing ? "longer" : "shorter") than content-length")
    }
    remainingContentLength = missing - count
  }
}
