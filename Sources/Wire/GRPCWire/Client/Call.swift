import NIOCore

/// The base class of a client's calls. It needs no lock, because it is only used on its connection's event loop.
class Call: @unchecked Sendable {
  enum State {
    case new
    /// Waits because the server has reached its limit of streams.
    case waiting
    case open(UInt32)
    case ended
  }

  let head: RequestHead
  let deadline: NIODeadline?
  var responseSize = ResponseSize.usual
  var state = State.new

  init(path: String, metadata: [(String, String)], timeout: Duration?) {
    var list = HeaderList()
    list.append(metadata: metadata)
    let nanoseconds = timeout.map { max(0, TimeAmount($0).nanoseconds) }
    head = RequestHead(path: path, timeout: nanoseconds, metadata: list.fields)
    deadline = nanoseconds.map { .now() + .nanoseconds($0) }
  }

  var hasEnded: Bool {
    if case .ended = state { true } else { false }
  }

  /// Called when the stream is open, and messages can be sent.
  func opened(_ stream: UInt32, by handler: ClientHandler) {}

  func received(_ message: ByteBuffer, on stream: UInt32, by handler: ClientHandler) {}

  func writable() {}  // Called when flow control lets a waiting sender continue.

  /// Called exactly once, when the call ends.
  func ended(_ status: GRPCStatus) {}
}

/// A call with one request and one response message.
final class UnaryCall: Call, @unchecked Sendable {
  typealias Outcome = Result<ByteBuffer, GRPCStatus>

  private let request: ByteBuffer
  private var response: ByteBuffer?
  private var outcome: Outcome?
  private var continuation: CheckedContinuation<Outcome, Never>?

  init(path: String, metadata: [(String, String)], message: ByteBuffer, timeout: Duration?) {
    request = message
    super.init(path: path, metadata: metadata, timeout: timeout)
  }

  func whenEnded(_ continuation: CheckedContinuation<Outcome, Never>) {
    if let outcome {
      continuation.resume(returning: outcome)
    } else {
      self.continuation = continuation
    }
  }

  override func opened(_ stream: UInt32, by handler: ClientHandler) {
    handler.codec.send(request, on: stream, last: true)
  }

  override func received(_ message: ByteBuffer, on stream: UInt32, by handler: ClientHandler) {
    handler.codec.consume(stream, messageSize: message.readableBytes)
    guard response == nil else {
      return handler.cancel(self, .local(.internal, "the server sent more than one message for a unary call", .notGRPC))
    }
    response = message
  }

  override func ended(_ status: GRPCStatus) {
    let outcome: Outcome
    if status.code != .ok {
      outcome = .failure(status)
    } else if let response {
      outcome = .success(response)
    } else {
      outcome = .failure(.local(.internal, "the server sent no message for a unary call", .notGRPC))
    }
    self.outcome = outcome
    continuation?.resume(returning: outcome)
    continuation = nil
  }
}

/// A call with any number of messages in both directions.
final class StreamedCall: Call, @unchecked Sendable {
  typealias Incoming = Result<ByteBuffer?, GRPCStatus>
  typealias Completion = Result<Void, GRPCStatus>

  private var messages = CircularBuffer<ByteBuffer>()
  private var outcome: GRPCStatus?
  // The tasks that wait for a message, for the stream to open, and for flow control.
  private var receiver: CheckedContinuation<Incoming, Never>?
  private var opener: CheckedContinuation<Completion, Never>?
  private var senders: [CheckedContinuation<Completion, Never>] = []

  init(path: String, metadata: [(String, String)]) {
    super.init(path: path, metadata: metadata, timeout: nil)
  }

  // MARK: Called by the connection

  override func opened(_ stream: UInt32, by handler: ClientHandler) {
    opener?.resume(returning: .success(()))
    opener = nil
  }

  override func received(_ message: ByteBuffer, on stream: UInt32, by handler: ClientHandler) {
    if let receiver {
      self.receiver = nil
      handler.codec.consume(stream, messageSize: message.readableBytes)
      receiver.resume(returning: .success(message))
    } else {
      messages.append(message)
    }
  }

  override func writable() {
    for sender in senders { sender.resume(returning: .success(())) }
    senders.removeAll()
  }

  override func ended(_ status: GRPCStatus) {
    outcome = status
    opener?.resume(returning: .failure(status))
    opener = nil
    receiver?.resume(returning: endOfStream(status))
    receiver = nil
    for sender in senders { sender.resume(returning: .failure(status)) }
    senders.removeAll()
  }

  // MARK: Called by GRPCConnection and GRPCStream

  func whenOpened(_ continuation: CheckedContinuation<Completion, Never>) {
    if let outcome {
      continuation.resume(returning: .failure(outcome))
    } else if case .open = state {
      continuation.resume(returning: .success(()))
    } else {
      opener = continuation
    }
  }

  /// Returns a message that has already arrived, or the end of the call; nil if there is neither yet.
  func take(by handler: ClientHandler) -> Incoming? {
    if let message = messages.popFirst() {
      if case .open(let stream) = state {
        handler.codec.consume(stream, messageSize: message.readableBytes)
        handler.scheduleFlush()
      }
      return .success(message)
    }
    return outcome.map(endOfStream)
  }

  func whenReceived(_ continuation: CheckedContinuation<Incoming, Never>, by handler: ClientHandler) {
    precondition(receiver == nil, "a stream is read by one task at a time")
    if let incoming = take(by: handler) {
      continuation.resume(returning: incoming)
    } else {
      receiver = continuation
    }
  }

  /// Queues a message. A nil result means success too, but the sender must then wait with `whenWritable`.
  func send(_ message: ByteBuffer, by handler: ClientHandler) -> Completion? {
    guard case .open(let stream) = state else { return .failure(sendAfterEndError) }
    defer { handler.scheduleFlush() }
    return handler.codec.send(message, on: stream) ? .success(()) : nil
  }

  func whenWritable(_ continuation: CheckedContinuation<Completion, Never>) {
    if case .open = state {
      senders.append(continuation)
    } else {
      continuation.resume(returning: .failure(sendAfterEndError))
    }
  }

  func finishSending(by handler: ClientHandler) {
    guard case .open(let stream) = state else { return }
    handler.codec.finishSending(stream)
    handler.scheduleFlush()
  }

  private func endOfStream(_ status: GRPCStatus) -> Incoming {
    status.code == .ok ? .success(nil) : .failure(status)
  }

  private var sendAfterEndError: GRPCStatus {
    guard let outcome, outcome.code != .ok else {
      return .local(.failedPrecondition, "the server has ended the call", .cancelled)
    }
    return outcome
  }
}
