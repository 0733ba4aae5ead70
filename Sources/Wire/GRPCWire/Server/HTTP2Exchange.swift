import NIOCore

/// A request over HTTP/2 other than gRPC. Collects its content, then passes it on.
final class HTTP2Exchange: HTTPTransport {
  private(set) var exchange: HTTPExchange?

  private let stream: UInt32
  private let handler: ServerHandler
  private let head: HTTPHead
  private var body = ByteBuffer()

  init(stream: UInt32, head: HTTPHead, handler: ServerHandler) {
    self.stream = stream
    self.head = head
    self.handler = handler
  }

  func received(_ bytes: ByteBuffer) {
    guard exchange == nil else { return }
    let limits = handler.service.limits
    guard body.readableBytes + bytes.readableBytes <= limits.maxBodySize else {
      return open().refuse(413, limits.bodyRefusal)
    }
    guard handler.bodyBytes <= Self.maxBodies else {
      return open().refuse(
        413, "the open requests of this connection have more than \(Self.maxBodies) bytes of content")
    }
    handler.bodyBytes += bytes.readableBytes
    body.writeImmutableBuffer(bytes)
  }

  func receivedEnd() {
    guard exchange == nil else { return }
    let headers = head.headers + (head.authority.map { [("host", $0)] } ?? [])
    let request = HTTPRequest(
      method: head.method, target: head.target, headers: headers, body: body, peer: handler.peer)
    let exchange = open()
    handler.service.http.open(request, exchange)
    if handler.isShuttingDown { exchange.serverStops() }
  }

  /// The stream has ended.
  func close() {
    releaseBody()
    exchange?.close()
  }

  private func releaseBody() {
    handler.bodyBytes -= body.readableBytes
    body = ByteBuffer()
  }

  /// The maximum size of the content that is buffered for all open requests of a connection.
  static let maxBodies = 64 << 20

  private func open() -> HTTPExchange {
    let exchange = HTTPExchange(self, on: handler.loop, method: head.method)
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
  func pauseContent(_ holds: Bool) {}
}
