import NIOCore
import NIOSSL

/// The client's side of a connection. Maps calls to streams, and runs the timers for deadlines and keep-alive.
final class ClientHandler: CodecHandler {
  var codec: ConnectionCodec
  var turn = CodecTurn()
  var context: ChannelHandlerContext?
  let loop: any EventLoop
  private let keepAlive: GRPCKeepAlive?
  /// Called once: with nil after the HTTP/2 handshake, or with the error.
  private var whenReady: ((GRPCConnectionError?) -> Void)?
  private let whenClosed: (GRPCConnectionEnd) -> Void
  /// Called when the connection stops accepting new calls, with the value for ``GRPCConnection/isRetired``.
  private let whenUnusable: (_ isRetired: Bool) -> Void

  private var calls: [UInt32: Call] = [:]
  private var waiting = CircularBuffer<Call>()  // Calls held back by the server's limit of streams.
  /// Why the connection accepts no more calls while others are still open.
  private var drainReason: GRPCConnectionEnd?
  private var closeReason: GRPCConnectionEnd?

  var deadlineTimer: DeadlineTimer?
  private(set) var receivedBytes = 0
  private(set) var lastBulkRead = NIODeadline.distantPast

  /// The smallest read that counts as bulk data: less than a full packet, but more than a ping or a small response.
  private static let bulkReadBytes = 1024

  init(
    target: GRPCTarget, limits: Limits, loop: any EventLoop, keepAlive: GRPCKeepAlive?,
    whenReady: @escaping (GRPCConnectionError?) -> Void, whenUnusable: @escaping (Bool) -> Void,
    whenClosed: @escaping (GRPCConnectionEnd) -> Void
  ) {
    codec = ConnectionCodec(
      role: .client, limits: limits,
      identity: .init(
        scheme: target.tls == nil ? "http" : "https", authority: target.authority, userAgent: target.userAgent))
    self.loop = loop
    self.keepAlive = keepAlive
    self.whenReady = whenReady
    self.whenUnusable = whenUnusable
    self.whenClosed = whenClosed
  }

  // MARK: Calls

  func start(_ call: Call) {
    guard case .new = call.state else { return }
    guard closeReason == nil, codec.acceptsCalls else {
      call.state = .ended
      return call.ended(refusalStatus)
    }
    if let deadline = call.deadline { setTimer(deadline) }
    if codec.canOpen {
      open(call)
    } else {
      call.state = .waiting
      waiting.append(call)
    }
  }

  /// Cancels a call in any state. Does nothing if it has ended.
  func cancel(_ call: Call, _ status: GRPCStatus) {
    var status = status
    switch call.state {
    case .ended: return
    case .new, .waiting:  // The call was never sent, so the server can't have processed it.
      if case .local(let reason, _) = status.origin { status.origin = .local(reason, mayHaveBeenProcessed: false) }
    case .open(let stream):
      calls[stream] = nil
      codec.cancel(stream)
      scheduleFlush()
    }
    call.state = .ended
    call.ended(status)
  }

  private func open(_ call: Call) {
    let stream = codec.openCall(call.head, expecting: call.responseSize)
    calls[stream] = call
    call.state = .open(stream)
    call.opened(stream, by: self)
    scheduleFlush()
  }

  private func openWaiting() {
    while codec.canOpen, let call = waiting.popFirst() {
      if case .waiting = call.state { open(call) }
    }
  }

  private func finish(_ stream: UInt32, _ status: GRPCStatus) {
    guard let call = calls.removeValue(forKey: stream) else { return }
    call.state = .ended
    // Report a reset after the deadline as a timeout, because etcd's reset may arrive before the local timer fires.
    if case .local(.reset(.cancel), _) = status.origin, let deadline = call.deadline, deadline <= .now() {
      return call.ended(.deadlineExceeded)
    }
    call.ended(status)
  }

  // MARK: Closing

  func close(gracefully: Bool) {
    guard closeReason == nil else { return }
    drainReason = .closedLocally
    codec.shutDown()
    if gracefully, !calls.isEmpty || !waiting.isEmpty {
      whenUnusable(false)
      refuseWaiting()
      flush()
      handleEvents()
    } else {
      flush()
      close(.closedLocally)
    }
  }

  private func close(_ reason: GRPCConnectionEnd) {
    guard closeReason == nil else { return }
    closeReason = reason
    whenUnusable(false)
    deadlineTimer?.cancel()
    codec.connectionLost(.local(.unavailable, reason.description, .connectionClosed))
    handleEvents()
    refuseWaiting()
    context?.close(promise: nil)
    whenClosed(reason)
  }

  /// Ends the calls that were never sent.
  private func refuseWaiting() {
    while let call = waiting.popFirst() { cancel(call, refusalStatus) }
  }

  private var refusalStatus: GRPCStatus {
    let reason = (closeReason ?? drainReason)?.description ?? "the connection accepts no more calls"
    return .local(.unavailable, reason, .connectionClosed, mayHaveBeenProcessed: false)
  }

  /// Closes the connection without calling `whenReady`, because the connection attempt has failed or was cancelled.
  func abandon() {
    // Retain the closure until `close` returns: releasing it may release the connection, whose deinit calls `close`.
    let callback = whenReady.take()
    withExtendedLifetime(callback) { close(.closedLocally) }
  }

  private func handshakeEnded(_ error: GRPCConnectionError?) {
    // Clear `whenReady` first: releasing the closure may release the connection, which calls this method again.
    let callback = whenReady.take()
    callback?(error)
  }

  // MARK: Events

  func handleEvents() {
    while let event = codec.nextEvent() {
      switch event {
      case .message(let stream, let message):
        calls[stream]?.received(message, on: stream, by: self)
      case .ended(let stream, let status):
        finish(stream, status)
      case .writable(let stream):
        calls[stream]?.writable()
      case .streamsAvailable:
        if !waiting.isEmpty { openWaiting() }
      case .ready:
        handshakeEnded(nil)
        if keepAlive != nil { startKeepAliveTimer() }
      case .notHTTP2(let firstBytes):
        handshakeEnded(.notHTTP2(firstBytes: firstBytes))
        close(.lost(nil))
      case .goingAway(let code, let reason):
        if drainReason == nil { drainReason = .goneAway(code, reason: reason) }
        whenUnusable(code == .noError && codec.nextStream > 1)
        refuseWaiting()
      case .drained:
        flush()
        close(drainReason ?? .closedLocally)
      case .failed(let error):
        flush()
        close(.protocolViolated(error))
      case .pingAnswered:
        break
      case .request, .httpRequest, .body, .requestEnded:
        preconditionFailure("a server's event on a client connection")
      }
    }
  }

  // MARK: ChannelHandler

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    if context.channel.isActive { flush() }
  }

  func channelActive(context: ChannelHandlerContext) {
    flush()
    context.fireChannelActive()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let now = NIODeadline.now()
    let count = unwrapInboundIn(data).readableBytes
    receivedBytes += count
    if count >= Self.bulkReadBytes { lastBulkRead = now }
    receive(data, at: now)
  }

  /// Delays the flush while no call is open, so that acknowledging etcd's PING can share a write with the next request.
  var delaysFlushAfterRead: Bool { calls.isEmpty }

  private var handshakeFailure: GRPCConnectionError {
    if let bytes = codec.unparsed { .notHTTP2(firstBytes: bytes) } else { .closedDuringHandshake }
  }

  func channelInactive(context: ChannelHandlerContext) {
    handshakeEnded(handshakeFailure)
    close(drainReason ?? .lost(nil))
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if let sslHandler = try? context.pipeline.syncOperations.handler(type: NIOSSLClientHandler.self) {
      handshakeEnded(.tlsFailed(error, peerCertificate: sslHandler.peerCertificate))
    } else {
      handshakeEnded(handshakeFailure)
    }
    close(.lost(error))
  }
}

// MARK: Timers

extension ClientHandler {
  func endExpiredCalls(at now: NIODeadline) {
    for call in calls.sorted(by: { $0.key < $1.key }).map(\.value) + waiting {
      if let deadline = call.deadline, deadline <= now { cancel(call, .deadlineExceeded) }
    }
  }

  var earliestDeadline: NIODeadline? {
    (Array(calls.values) + waiting).lazy.filter { !$0.hasEnded }.compactMap(\.deadline).min()
  }

  /// Pings a server that sends nothing for an interval while calls are open. Disconnects if the server stays silent.
  private func startKeepAliveTimer() {
    let keepAlive = self.keepAlive!
    let bound = NIOLoopBound(self, eventLoop: loop)
    let bytesAtStart = receivedBytes
    loop.scheduleTask(in: TimeAmount(keepAlive.interval)) {
      let handler = bound.value
      guard handler.closeReason == nil else { return }
      if handler.receivedBytes > bytesAtStart || handler.calls.isEmpty {
        handler.startKeepAliveTimer()
      } else {
        handler.codec.ping(0)
        handler.flush()
        handler.handleEvents()
        handler.loop.scheduleTask(in: TimeAmount(keepAlive.timeout)) {
          if bound.value.receivedBytes > bytesAtStart {
            bound.value.startKeepAliveTimer()
          } else {
            bound.value.close(.keepAliveTimedOut)
          }
        }
      }
    }
  }
}
