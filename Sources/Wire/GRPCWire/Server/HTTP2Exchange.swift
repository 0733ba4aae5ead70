import NIOCore

/// A non-gRPC request over HTTP/2. It buffers the request's content, then passes the request to the HTTP router.
final class HTTP2Exchange: HTTPTransport {
  private(set) var exchange: HTTPExchange?

  private let stream: UInt32
  private let handler: ServerHandler
  /// Nil once the request has been passed on or refused.
  private var incoming: IncomingRequest?

  init(stream: UInt32, handler: ServerHandler) {
    self.stream = stream
    self.handler = handler
  }

  func received(_ head: HTTPHead) {
    var headers = head.headers
    if let authority = head.authority { headers.append(("host", authority)) }
    let request = HTTPRequest(method: head.method, target: head.target, headers: headers, peer: handler.peer)
    let incoming = IncomingRequest(request, for: handler.service)
    self.incoming = incoming
    if incoming.isContentLengthTooLarge { beginResponse(to: request).refuse(413, incoming.refusal) }
  }

  func received(_ bytes: ByteBuffer) {
    guard let incoming else { return }
    guard handler.bodyBytes <= Self.maxBufferedBodyBytes else {
      return beginResponse(to: incoming.request).refuse(
        413, "the open requests of this connection have more than \(Self.maxBufferedBodyBytes) bytes of content")
    }
    guard incoming.add(bytes) else { return beginResponse(to: incoming.request).refuse(413, incoming.refusal) }
    handler.bodyBytes += bytes.readableBytes
  }

  func receivedEnd() {
    guard let request = incoming?.request else { return }
    let exchange = beginResponse(to: request)
    handler.service.http.open(request, exchange)
    if handler.isShuttingDown { exchange.serverWillStop() }
  }

  func close() {  // Called when the stream has ended.
    releaseBody()
    exchange?.close()
  }

  /// Drops the buffered content, and subtracts it from the connection's total in `handler.bodyBytes`.
  private func releaseBody() {
    handler.bodyBytes -= incoming?.request.body.readableBytes ?? 0
    incoming = nil
  }

  /// The maximum size of the content that is buffered for all open requests of a connection.
  static let maxBufferedBodyBytes = 64 << 20

  private func beginResponse(to request: HTTPRequest) -> HTTPExchange {
    let exchange = HTTPExchange(self, on: handler.loop, method: request.method)
    self.exchange = exchange
    releaseBody()
    return exchange
  }

  func respond(status: Int, headers: [(String, String)]) {
    handler.codec.respond(stream, httpStatus: status, headers: headers)
    handler.scheduleFlush()
  }

  func write(_ bytes: ByteBuffer) -> Bool {
    handler.scheduleFlush()
    return handler.codec.sendBytes(bytes, on: stream)
  }

  func end() {
    handler.exchanges[stream] = nil
    handler.codec.finishSending(stream)
    handler.scheduleFlush()
  }

  func abort() {
    handler.exchanges[stream] = nil
    handler.codec.cancel(stream)
    handler.scheduleFlush()
  }

  /// Does nothing, because the content has already arrived completely.
  func pauseContent(_ isPaused: Bool) {}
}
