import NIOCore

/// A call on the server. Except for the immutable properties, use it only on its event loop: work done elsewhere must
/// return with `eventLoop.execute`. After its end, everything sent is ignored.
public final class ServerCall {
  /// `/package.Service/Method`.
  public let path: String
  /// Header fields except those of HTTP and gRPC, with lowercase names.
  public let metadata: [(String, String)]
  /// The client's deadline, at which the call ends automatically.
  public let deadline: NIODeadline?
  public let peer: Peer
  public let eventLoop: any EventLoop
  /// False if much of the response hasn't been sent yet. Further messages are buffered. `CallReceiver.writable` is
  /// called when it becomes true again.
  public private(set) var isWritable = true
  /// Observes the sizes of the call's messages, and its end. Calls can share an observer.
  public var observer: (any CallObserver)?
  public var inspector: (any CallInspector)?  // Unlike the observer, it sees the messages' contents.

  /// Whether to pass messages to the receiver. While false, they are queued, and the client has to wait if there are
  /// many.
  public var isReceiving = true {
    didSet { if isReceiving, !oldValue { deliverQueued() } }
  }

  private var receiver: (any CallReceiver)?
  /// Messages received while `isReceiving` was false; nil is the end of the request.
  private var waiting = ArraySlice<ByteBuffer?>()
  private var isDelivering = false
  private var transport: (any CallTransport)?

  /// Creates a call for another transport, such as the JSON gateway. The transport calls `open`, then `received` and
  /// `receivedEnd`.
  public init(
    path: String, metadata: [(String, String)], deadline: NIODeadline?, peer: Peer, eventLoop: any EventLoop,
    transport: any CallTransport
  ) {
    self.path = path
    self.metadata = metadata
    self.deadline = deadline
    self.peer = peer
    self.eventLoop = eventLoop
    self.transport = transport
  }

  public func metadata(_ name: String) -> String? {
    metadata.first { fieldName, _ in fieldName == name }?.1
  }

  public var hasEnded: Bool { transport == nil }

  /// Sends the response's head unless it was sent already. Sending the first message does this implicitly.
  public func respond(metadata: [(String, String)] = []) {
    transport?.respond(metadata: metadata)
  }

  public func send(_ message: ByteBuffer) { message.withUnsafeReadableBytes { send($0) } }

  public func send(_ message: UnsafeRawBufferPointer) {
    guard let transport else { return }
    observer?.sent(message.count)
    inspector?.sent(message)
    if !transport.send(message) { isWritable = false }
  }

  /// Sends `head` and `message` as one message. A large `message` is retained instead of copied, so calls can share it.
  /// - Parameter head: leading fields that are specific to this call. The inspector doesn't see them.
  public func send(keeping message: [UInt8], after head: [UInt8] = []) {
    guard let transport else { return }
    observer?.sent(head.count + message.count)
    if let inspector { message.withUnsafeBytes(inspector.sent) }
    if !transport.send(keeping: message, after: head) { isWritable = false }
  }

  /// Ends the call after all messages.
  public func finish(_ status: GRPCStatus = GRPCStatus(.ok, ""), metadata: [(String, String)] = []) {
    guard let transport else { return }
    detach(status)
    transport.finish(status, metadata: metadata)
  }

  /// Ends the call and notifies its receiver.
  public func abort(_ status: GRPCStatus) {
    let transport = self.transport
    detach(status)?.ended(status)
    transport?.finish(status, metadata: [])
  }

  /// Disconnects the call from its transport and its receiver, and returns the receiver.
  @discardableResult
  fileprivate func detach(_ status: GRPCStatus) -> (any CallReceiver)? {
    observer?.ended(status.code)
    if let inspector {
      self.inspector = nil
      inspector.ended(status)
    }
    if !waiting.isEmpty { waiting = [] }
    defer { (transport, receiver, observer) = (nil, nil, nil) }
    return receiver
  }
}

/// The methods through which the transport reports events to the call.
extension ServerCall {
  /// Opens the call at a router. Returns false if the method doesn't exist.
  public func open(_ router: any CallRouter) -> Bool {
    guard let receiver = router.open(self) else { return false }
    if !hasEnded { self.receiver = receiver }  // The router may have finished the call already.
    return true
  }

  public func received(_ message: ByteBuffer) {
    observer?.received(message.readableBytes)
    inspector?.received(message)
    deliverOrQueue(message)
  }

  public func receivedEnd() {
    deliverOrQueue(nil)
  }

  private func deliverOrQueue(_ message: ByteBuffer?) {
    guard isReceiving, waiting.isEmpty else { return waiting.append(message) }
    deliver(message)
  }

  private func deliver(_ message: ByteBuffer?) {
    guard let message else {
      receiver?.receivedEnd()
      return
    }
    let transport = self.transport  // The receiver may end the call, which clears the property.
    receiver?.received(message)
    transport?.consumed(message)
  }

  private func deliverQueued() {
    guard !isDelivering else { return }
    isDelivering = true
    while isReceiving, let message = waiting.popFirst() { deliver(message) }
    // Release the storage, because an empty slice still retains the popped messages.
    if waiting.isEmpty { waiting = [] }
    isDelivering = false
  }

  /// Called when the client has disconnected, has cancelled the call, or can't receive the response.
  public func ended(_ status: GRPCStatus) {
    detach(status)?.ended(status)
  }

  public func becameWritable() {
    isWritable = true
    receiver?.writable()
  }

  public func serverWillStop() { receiver?.serverWillStop() }
}

/// Observes a call, on the call's event loop.
public protocol CallObserver: AnyObject {
  /// A message with this number of bytes was received or sent.
  func received(_ byteCount: Int)
  func sent(_ byteCount: Int)
  /// The call has ended, for any reason. Called last.
  func ended(_ code: GRPCStatus.Code)
}

/// Sends a call's response to the client.
public protocol CallTransport {
  func respond(metadata: [(String, String)])
  /// Returns false if nothing more should be sent for now.
  func send(_ message: UnsafeRawBufferPointer) -> Bool
  func send(keeping message: [UInt8], after head: [UInt8]) -> Bool
  func finish(_ status: GRPCStatus, metadata: [(String, String)])
  /// The receiver has processed a message, so the client may send more.
  func consumed(_ message: ByteBuffer)
}

extension CallTransport {
  public func send(keeping message: [UInt8], after head: [UInt8]) -> Bool {
    (head + message).withUnsafeBytes { send($0) }
  }
  public func consumed(_ message: ByteBuffer) {}
}
