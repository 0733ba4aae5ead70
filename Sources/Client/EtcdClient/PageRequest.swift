import EtcdAPI
import GRPCWire
import NIOCore
import NIOHTTP1
import Platform

package struct PageResponse: Sendable {
  package var text: String
  /// The `Date` header.
  package var date: String?
}

/// A request for one of a member's HTTP pages, over a connection of its own. It carries no password or token.
struct PageRequest {
  var path = "/metrics"
  let dialer: Dialer
  let endpoint: Endpoint
  let deadline: ContinuousClock.Instant

  /// For the connection, and again for the response.
  private var timeout: Duration { max(.milliseconds(1), min(dialer.timeout, deadline - .now)) }

  /// Returns the whole page. A part of it would look like a member that lacks peers.
  func answer() async throws -> PageResponse {
    let target = try dialer.tls.target(for: endpoint, over: .one)
    let head = HTTPRequestHead(
      version: .http1_0, method: .GET, uri: path, headers: ["Host": endpoint.authority, "Accept": "text/plain"])
    return try await target.dial(on: dialer.loop, timeout: timeout).flatMap { channel in
      let body = channel.eventLoop.makePromise(of: PageResponse.self)
      let timer = channel.eventLoop.scheduleTask(in: TimeAmount(timeout)) {
        body.fail(Failure(description: "the request timed out before the response was complete", isTimeout: true))
      }
      do {
        let pipeline = channel.pipeline.syncOperations
        try pipeline.addHandlers(target.tls?.clientHandlers(serverName: target.serverHostname) ?? [])
        try pipeline.addHTTPClientHandlers()
        try pipeline.addHandler(Collector(body, of: path, from: endpoint))
        pipeline.write(NIOAny(HTTPClientRequestPart.head(head)), promise: nil)
        pipeline.writeAndFlush(NIOAny(HTTPClientRequestPart.end(nil)), promise: nil)
      } catch {
        body.fail(error)
      }
      return body.futureResult.always { _ in
        timer.cancel()
        channel.close(promise: nil)
      }
    }.get()
  }

  struct Failure: Error, CustomStringConvertible {
    let description: String
    var isTimeout = false
  }

  /// Collects the body of a successful response. Only the first outcome completes the promise.
  private final class Collector: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    private let promise: EventLoopPromise<PageResponse>
    private let path: String
    private let endpoint: Endpoint
    /// Nil until the response begins.
    private var body: ByteBuffer?
    private var date: String?

    init(_ promise: EventLoopPromise<PageResponse>, of path: String, from endpoint: Endpoint) {
      self.promise = promise
      self.path = path
      self.endpoint = endpoint
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      switch unwrapInboundIn(data) {
      case .head(let head) where head.status.code == 200:
        body = ByteBuffer()
        date = head.headers.first(name: "Date")
      case .head(let head):
        promise.fail(
          EtcdError(.unavailable, "\(endpoint.text) responded to \(path) with \(head.version) \(head.status)"))
      case .body(let part):
        guard (body?.readableBytes ?? 0) + part.readableBytes <= SizeLimit.standard.bytes else {
          return promise.fail(Failure(description: "the response is larger than \(SizeLimit.standard)"))
        }
        body?.writeImmutableBuffer(part)
      case .end:
        if let body { promise.succeed(PageResponse(text: String(buffer: body), date: date)) }
      }
    }

    func channelInactive(context: ChannelHandlerContext) { promise.fail(malformedResponse) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
      promise.fail(error is HTTPParserError ? malformedResponse : error)
    }

    private var malformedResponse: any Error {
      if body == nil { return EtcdError(.unavailable, "\(endpoint.text) doesn't use HTTP") }
      return Failure(description: "the response is incomplete")
    }
  }
}
