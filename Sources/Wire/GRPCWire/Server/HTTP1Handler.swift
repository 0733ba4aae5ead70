import NIOCore
import NIOHTTP1

/// Passes HTTP/1.1 requests to the router, one at a time. A request's content is either collected first (`receiving`),
/// or passed on in parts as it arrives (`streaming`):
///
///     idle -> receiving -> answering -> idle
///          -> streaming -> answering -> idle
///                       -> discarding -> idle        answered before all content had arrived
///
/// The router may end a response before the socket has accepted all of it. The state then changes at once, but starting
/// the idle timer and closing the connection wait for the last byte.
final class HTTP1Handler: ChannelDuplexHandler {
  typealias InboundIn = HTTPServerRequestPart
  typealias OutboundIn = HTTPServerResponsePart
  typealias OutboundOut = HTTPServerResponsePart

  private enum State {
    case idle
    case receiving(HTTPRequestHead, IncomingRequest)
    case streaming(HTTPExchange)
    case discarding(isLast: Bool)  // `isLast` means that the connection closes after this exchange.
    case answering(HTTPExchange)
    case ended
  }

  private static let progressChecksPerTimeout = 20

  private let service: Service
  private let peer: Peer
  private var state = State.idle
  private var isShuttingDown = false
  private var hasReceivedRequest = false
  private var timer: Scheduled<Void>?
  private var context: ChannelHandlerContext?
  private var isContentPaused = false
  private var isReadDeferred = false
  /// The number of responses that have ended, but whose last byte the socket hasn't accepted yet.
  private var unwrittenResponses = 0
  private var isEndDeferred = false  // Whether `writeEnd` is waiting for the channel to become writable.
  private var isWritingEnd = false
  /// Whether the connection stays open after the client closes its output, so that it can read a pending response.
  private var allowsHalfClosure = false {
    didSet {
      guard allowsHalfClosure != oldValue else { return }
      try? context?.channel.syncOptions?.setOption(.allowRemoteHalfClosure, value: allowsHalfClosure)
    }
  }
  fileprivate var defersFlush = false  // Whether to flush only at the end of the response.

  init(service: Service, peer: Peer) {
    self.service = service
    self.peer = peer
  }

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    setCloseTimer(service.limits.handshakeTimeout)
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    timer?.cancel()
  }

  // MARK: Requests

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    switch (unwrapInboundIn(data), state) {
    case (.head(let head), .idle):
      setCloseTimer(service.limits.handshakeTimeout)
      begin(head, context)
    case (.body(let bytes), .receiving(let head, let incoming)):
      if !incoming.add(bytes) { refuseContent(head, incoming, context) }
    case (.end, .receiving(let head, let incoming)):
      timer?.cancel()
      hasReceivedRequest = true
      open(head, incoming.request, contentFollows: false, context)
    case (.body(let bytes), .streaming(let exchange)):
      if !isContentPaused { setCloseTimer(service.limits.handshakeTimeout) }
      exchange.onContent?(bytes)
    case (.end, .streaming(let exchange)):
      timer?.cancel()
      state = .answering(exchange)
      exchange.onContent?(nil)
    case (.end, .discarding(let isLast)): endExchange(isLast: isLast)
    default: break
    }
  }

  private func begin(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
    let receivesParts = service.http.receivesParts(at: head.uri)
    let request = HTTPRequest(
      method: head.method.rawValue, target: head.uri, headers: head.headers.map { ($0.name.lowercased(), $0.value) },
      peer: peer)
    let incoming = IncomingRequest(request, for: service)
    if !receivesParts, incoming.isContentLengthTooLarge { return refuseContent(head, incoming, context) }
    state = .receiving(head, incoming)
    if head.headers.first(name: "expect")?.lowercased() == "100-continue" {
      let interimResponse = HTTPResponseHead(version: head.version, status: .continue)
      context.writeAndFlush(wrapOutboundOut(.head(interimResponse)), promise: nil)
    }
    if receivesParts {
      hasReceivedRequest = true
      open(head, request, contentFollows: true, context)
    }
  }

  /// Responds before the request is complete, and closes the connection's output. The rest of the request is discarded:
  /// closing with unread input would reset the connection, and the client might lose the response.
  private func refuseContent(_ head: HTTPRequestHead, _ incoming: IncomingRequest, _ context: ChannelHandlerContext) {
    state = .discarding(isLast: true)
    hasReceivedRequest = true
    setCloseTimer(service.limits.handshakeTimeout)
    let text = ByteBuffer(string: incoming.refusal + "\n")
    let headers: HTTPHeaders = [
      "content-type": "text/plain; charset=utf-8", "content-length": "\(text.readableBytes)", "connection": "close",
    ]
    let response = HTTPResponseHead(version: head.version, status: .payloadTooLarge, headers: headers)
    context.write(wrapOutboundOut(.head(response)), promise: nil)
    context.write(wrapOutboundOut(.body(.byteBuffer(text))), promise: nil)
    unwrittenResponses += 1
    context.writeAndFlush(wrapOutboundOut(.end(nil))).assumeIsolated().whenSuccess { [self] in
      context.channel.close(mode: .output, promise: nil)
      responseWritten()
    }
  }

  private func open(
    _ head: HTTPRequestHead, _ request: HTTPRequest, contentFollows: Bool, _ context: ChannelHandlerContext
  ) {
    let transport = HTTP1Transport(handler: self, version: head.version, isLast: !head.isKeepAlive || isShuttingDown)
    let exchange = HTTPExchange(transport, on: context.eventLoop, method: head.method.rawValue)
    exchange.contentFollows = contentFollows
    state = contentFollows ? .streaming(exchange) : .answering(exchange)
    service.http.open(request, exchange)
    if isShuttingDown { exchange.serverWillStop() }
  }

  // MARK: Responses

  fileprivate func respond(_ head: HTTPResponseHead) {
    context?.write(wrapOutboundOut(.head(head)), promise: nil)
    if !defersFlush { context?.flush() }
  }

  fileprivate func write(_ bytes: ByteBuffer) -> Bool {
    guard let context else { return true }
    context.write(wrapOutboundOut(.body(.byteBuffer(bytes))), promise: nil)
    if !defersFlush { context.flush() }
    return context.channel.isWritable
  }

  fileprivate func end(isLast: Bool) {
    defersFlush = false
    unwrittenResponses += 1
    if case .streaming = state {
      // Discard the rest of the request first. A client that is cut off while sending might not read the response.
      state = .discarding(isLast: isLast)
      pauseContent(false)
      setCloseTimer(service.limits.handshakeTimeout)
    } else {
      endExchange(isLast: isLast)
    }
    writeEnd()
    allowsHalfClosure = unwrittenResponses > 0
  }

  /// Writes the end of a response. NIO delivers the next pipelined request during that write, so this can be reentered.
  /// The write is postponed then, or if the channel is full, so that a long pipeline can't exhaust the stack or memory.
  private func writeEnd() {
    guard let context else { return }
    isEndDeferred = !context.channel.isWritable
    if isEndDeferred { return context.flush() }
    if isWritingEnd { return context.eventLoop.pause(then: writeEnd) }
    isWritingEnd = true
    let written = context.writeAndFlush(wrapOutboundOut(.end(nil)))
    isWritingEnd = false
    written.assumeIsolated().whenSuccess(responseWritten)
  }

  private func responseWritten() {
    unwrittenResponses -= 1
    guard unwrittenResponses == 0 else { return }
    allowsHalfClosure = false
    switch state {
    case .idle: setCloseTimer(service.limits.idleTimeout)
    case .ended: context?.close(promise: nil)
    case .receiving, .streaming, .discarding, .answering: break
    }
  }

  private func endExchange(isLast: Bool) {
    state = .idle
    if isLast || isShuttingDown { return closeAfterResponses() }
    if unwrittenResponses > 0 { closeWhenStalled() } else { setCloseTimer(service.limits.idleTimeout) }
    // Resume reading, in case the exchange ended while it had paused the content.
    pauseContent(false)
  }

  fileprivate func abort() {
    state = .ended
    context?.close(promise: nil)
  }

  // MARK: Back-pressure

  fileprivate func pauseContent(_ isPaused: Bool) {
    isContentPaused = isPaused
    if isPaused {
      timer?.cancel()
    } else {
      if case .streaming = state { setCloseTimer(service.limits.handshakeTimeout) }
      if isReadDeferred {
        isReadDeferred = false
        context?.read()
      }
    }
  }

  func read(context: ChannelHandlerContext) {
    if isContentPaused {
      isReadDeferred = true
    } else {
      context.read()
    }
  }

  // MARK: The connection

  private var openExchange: HTTPExchange? {
    switch state {
    case .answering(let exchange), .streaming(let exchange): exchange
    case .idle, .receiving, .discarding, .ended: nil
    }
  }

  /// Whether the client is in the middle of sending a request, or has yet to make its first one.
  private var isAwaitingRequest: Bool {
    if case .receiving = state { true } else { !hasReceivedRequest }
  }

  private func setCloseTimer(_ timeout: Duration) {
    setTimer(timeout) { [self] in
      if isAwaitingRequest { service.report(.handshakeTimedOut, peer) }
      closeAfterResponses()
    }
  }

  private func setTimer(_ timeout: Duration, action: @escaping () -> Void) {
    timer?.cancel()
    timer = context?.eventLoop.assumeIsolated().scheduleTask(in: TimeAmount(timeout), action)
  }

  /// Cancels the open exchange, and closes the connection once the responses that have ended are written.
  private func closeAfterResponses() {
    cancelExchange()
    if unwrittenResponses > 0 { closeWhenStalled() } else { context?.close(promise: nil) }
  }

  private func cancelExchange() {
    let exchange = openExchange
    state = .ended
    exchange?.close()
  }

  /// Disconnects a client that reads none of a finished response for a whole idle timeout. NIO doesn't report partial
  /// writes, so this polls the number of buffered bytes. `unwrittenBytes` is that number at the previous poll.
  private func closeWhenStalled(unwrittenBytes: Int? = nil, since lastProgress: NIODeadline = .now()) {
    let timeout = service.limits.idleTimeout
    setTimer(timeout / Self.progressChecksPerTimeout) { [self] in
      let remaining = try? context?.channel.syncOptions?.getOption(.bufferedWritableBytes)
      if remaining != unwrittenBytes {
        closeWhenStalled(unwrittenBytes: remaining)
      } else if .now() < lastProgress + TimeAmount(timeout) {
        closeWhenStalled(unwrittenBytes: remaining, since: lastProgress)
      } else {
        abort()
      }
    }
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    guard context.channel.isWritable else { return }
    if isEndDeferred { writeEnd() } else { openExchange?.becameWritable() }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    switch event {
    case ListenerEvent.shuttingDown:
      isShuttingDown = true
      if case .idle = state { closeAfterResponses() } else { openExchange?.serverWillStop() }
    case ChannelEvent.inputClosed:
      closeAfterResponses()
    default: break
    }
    context.fireUserInboundEventTriggered(event)
  }

  func channelInactive(context: ChannelHandlerContext) {
    cancelExchange()
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if error is HTTPParserError { closeAfterResponses() } else { context.close(promise: nil) }
  }
}

private struct HTTP1Transport: HTTPTransport {
  let handler: HTTP1Handler
  let version: HTTPVersion
  let isLast: Bool

  func respond(status: Int, headers: [(String, String)]) {
    var head = HTTPResponseHead(version: version, status: .init(statusCode: status), headers: HTTPHeaders(headers))
    if isLast { head.headers.replaceOrAdd(name: "connection", value: "close") }
    handler.respond(head)
  }

  func write(_ bytes: ByteBuffer) -> Bool {
    handler.write(bytes)
  }

  func holdUntilEnd() {
    handler.defersFlush = true
  }

  func end() {
    handler.end(isLast: isLast)
  }

  func abort() {
    handler.abort()
  }

  func pauseContent(_ isPaused: Bool) {
    handler.pauseContent(isPaused)
  }
}
