import EtcdAPI
import GRPCWire
import NIOCore
import NIOHTTP1
import Platform

package struct PageResponse: Sendable {
  package var text: String
  /// The `Date` header.
  package var date: String?
  /// The time from the first byte to the last. It excludes the time that the member took to produce the page.
  package var downloadTime: Duration
}

/// A request for one of a member's HTTP pages, over a connection of its own. It carries no password or token.
struct PageRequest {
  var path = "/metrics"
  let dialer: Dialer
  let endpoint: Endpoint
  let deadline: ContinuousClock.Instant
  /// A later deadline that replaces ``deadline`` once the page has begun to arrive.
  var extendedDeadline: ContinuousClock.Instant?

  /// Fetches the whole page, or throws. A truncated metrics page would wrongly suggest that the member lacks peers.
  ///
  /// The dial timeout limits both the time for connecting and each pause in the response.
  func fetch() async throws -> PageResponse {
    let target = try dialer.tls.target(for: endpoint, over: .http1)
    let head = HTTPRequestHead(
      version: .http1_0, method: .GET, uri: path,
      headers: ["Host": endpoint.authority, "Accept": "text/plain", "Accept-Encoding": "gzip"])
    let dialTimeout = max(.milliseconds(1), min(dialer.timeout, deadline - .now))
    let page = try await target.dial(on: dialer.loop, timeout: dialTimeout).flatMap { channel in
      let page = channel.eventLoop.makePromise(of: Page.self)
      do {
        let pipeline = channel.pipeline.syncOperations
        try pipeline.addHandler(IdleStateHandler(readTimeout: TimeAmount(dialer.timeout)))
        try pipeline.addHandlers(target.tls?.clientHandlers(serverName: target.serverHostname) ?? [])
        try pipeline.addHTTPClientHandlers()
        try pipeline.addHandler(Collector(page, for: self))
        pipeline.write(NIOAny(HTTPClientRequestPart.head(head)), promise: nil)
        pipeline.writeAndFlush(NIOAny(HTTPClientRequestPart.end(nil)), promise: nil)
      } catch {
        page.fail(error)
      }
      return page.futureResult.always { _ in channel.close(promise: nil) }
    }.get()
    let downloadTime = ContinuousClock.now - page.start
    return PageResponse(text: try page.text(), date: page.headers.first(name: "Date"), downloadTime: downloadTime)
  }

  struct Failure: Error, CustomStringConvertible {
    static let incomplete = Failure(description: "the response is incomplete")
    static let tooLarge = Failure(description: "the response is larger than \(SizeLimit.standard)")

    let description: String
    var problem = EtcdError.ConnectionProblem.brokenPage
  }

  private struct Page {
    let headers: HTTPHeaders
    let start = ContinuousClock.now
    var body = ByteBuffer()

    func text() throws(Failure) -> String {
      guard headers.first(name: "Content-Encoding")?.lowercased() == "gzip" else { return String(buffer: body) }
      do {
        return String(buffer: try Gzip.decompress(body, limit: SizeLimit.standard.bytes))
      } catch {
        switch error {
        case .tooLong: throw .tooLarge
        case .undecodable: throw .incomplete
        }
      }
    }
  }

  /// Collects a successful response. Only the first outcome completes the promise.
  private final class Collector: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    private let promise: EventLoopPromise<Page>
    private let request: PageRequest
    /// Nil until the response begins.
    private var page: Page?
    private var timer: Scheduled<Void>?

    init(_ promise: EventLoopPromise<Page>, for request: PageRequest) {
      self.promise = promise
      self.request = request
    }

    func handlerAdded(context: ChannelHandlerContext) { setDeadline(request.deadline, context) }

    func handlerRemoved(context: ChannelHandlerContext) {
      timer?.cancel()
      promise.fail(malformedResponse)  // Has no effect if the response was complete.
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      switch unwrapInboundIn(data) {
      case .head(let head) where head.status.code == 200:
        page = Page(headers: head.headers)
        if let extended = request.extendedDeadline, extended > request.deadline { setDeadline(extended, context) }
      case .head(let head):
        let answer = "\(head.version) \(head.status)"
        promise.fail(EtcdError(.unavailable, "\(request.endpoint.text) responded to \(request.path) with \(answer)"))
      case .body(let part):
        guard (page?.body.readableBytes ?? 0) + part.readableBytes <= SizeLimit.standard.bytes else {
          return promise.fail(Failure.tooLarge)
        }
        page?.body.writeImmutableBuffer(part)
      case .end:
        if let page { promise.succeed(page) }
      }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
      if event is IdleStateHandler.IdleStateEvent { timeOut() }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
      let isMalformed = error is HTTPParserError || page != nil
      promise.fail(isMalformed ? malformedResponse : error)
    }

    private func setDeadline(_ deadline: ContinuousClock.Instant, _ context: ChannelHandlerContext) {
      timer?.cancel()
      timer = context.eventLoop.assumeIsolated().scheduleTask(in: TimeAmount(deadline - .now), timeOut)
    }

    private func timeOut() {
      promise.fail(
        Failure(
          description: "the request timed out before the response was complete",
          problem: page == nil ? .unresponsive : .slowPage))
    }

    private var malformedResponse: any Error {
      if page == nil { return EtcdError(.unavailable, "\(request.endpoint.text) doesn't use HTTP") }
      return Failure.incomplete
    }
  }
}
