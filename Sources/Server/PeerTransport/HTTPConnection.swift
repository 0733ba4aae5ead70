import EtcdAPI
import NIOCore
import NIOHTTP1
import NIOSSL
import NIOTLS
import Platform

/// Receives the response to a request, on its connection's event loop.
protocol ResponseReceiver: AnyObject {
  /// The limit for the response's content; nil only for a stream whose parts are consumed as they arrive.
  var contentLimit: SizeLimit? { get }
  func receive(_ head: HTTPResponseHead)
  func receive(_ part: ByteBuffer)
  /// Called at the end of each batch of reads from the socket, like NIO's `channelReadComplete`.
  func readBatchEnded()
  /// Called once, at the end. Without a failure, the response is complete.
  func receiveEnd(_ failure: PeerFailure?)
}

extension ResponseReceiver {
  func readBatchEnded() {}
}

/// An HTTP/1.1 connection to another member, for one request after another. Used on its event loop only.
///
///     handshaking -> idle -> requesting -> idle or closed
final class HTTPConnection: ChannelInboundHandler {
  typealias InboundIn = HTTPClientResponsePart
  typealias OutboundOut = HTTPClientRequestPart

  private enum State {
    case handshaking
    case idle
    case requesting(any ResponseReceiver)
    case closed
  }

  private let url: EtcdURL
  private let timeout: TimeAmount
  private var whenReady: ((Result<HTTPConnection, PeerFailure>) -> Void)?
  private var state: State
  private var context: ChannelHandlerContext?
  private var timer: Scheduled<Void>?
  private var failure: PeerFailure?
  /// Whether the response allows the connection to be reused.
  private var keepsAlive = false
  private var isRequestSent = false
  private var contentSize = 0
  /// Called when the connection closes between requests.
  var whenClosedIdle: (() -> Void)?

  /// - Parameter timeout: the time for the TLS handshake.
  init(_ url: EtcdURL, timeout: TimeAmount, whenReady: @escaping (Result<HTTPConnection, PeerFailure>) -> Void) {
    self.url = url
    self.timeout = timeout
    self.whenReady = whenReady
    state = url.scheme.isTLS ? .handshaking : .idle
  }

  var isIdle: Bool { if case .idle = state { true } else { false } }

  /// The local address, which the other side sees.
  var localAddress: SocketAddress? { context?.localAddress }

  // MARK: Requests

  /// Sends the head of a request. Its content, if any, follows by ``write(_:then:)`` and ``endRequest()``.
  func begin(
    _ method: HTTPMethod, _ path: String, _ headers: [(String, String)], receiver: any ResponseReceiver
  ) {
    guard let context, isIdle else { return receiver.receiveEnd(.closed) }
    state = .requesting(receiver)
    isRequestSent = false
    contentSize = 0
    var head = HTTPRequestHead(version: .http1_1, method: method, uri: path, headers: HTTPHeaders(headers))
    head.headers.add(name: "Host", value: url.address)
    context.write(wrapOutboundOut(.head(head)), promise: nil)
  }

  /// - Parameter then: called when the part has been written. Not called if that fails.
  func write(_ part: ByteBuffer, then: (() -> Void)? = nil) {
    guard let context else { return }
    let written = context.writeAndFlush(wrapOutboundOut(.body(.byteBuffer(part))))
    if let then { written.assumeIsolated().whenSuccess(then) }
  }

  func endRequest() {
    isRequestSent = true
    context?.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
  }

  func close() { context?.close(promise: nil) }

  // MARK: Responses

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard case .requesting(let receiver) = state, failure == nil else { return context.close(promise: nil) }
    switch unwrapInboundIn(data) {
    case .head(let head):
      keepsAlive = head.isKeepAlive
      receiver.receive(head)
    case .body(let part):
      contentSize += part.readableBytes
      if let limit = receiver.contentLimit, contentSize > limit.bytes {
        return fail(PeerFailure("its response is larger than \(limit)"))
      }
      receiver.receive(part)
    case .end:
      let isReusable = keepsAlive && isRequestSent
      state = isReusable ? .idle : .closed
      if !isReusable { context.close(promise: nil) }
      receiver.receiveEnd(nil)
    }
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    if case .requesting(let receiver) = state { receiver.readBatchEnded() }
  }

  // MARK: The connection

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    guard case .idle = state else {
      timer = context.eventLoop.assumeIsolated().scheduleTask(in: timeout) { [weak self] in
        self?.fail(PeerFailure("the peer accepted the connection, but did not complete the TLS handshake"))
      }
      return
    }
    reportReadiness(.success(self))
  }

  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case .handshaking = state, case TLSUserEvent.handshakeCompleted = event {
      timer?.cancel()
      state = .idle
      reportReadiness(.success(self))
    }
    context.fireUserInboundEventTriggered(event)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    // Ignore a missing TLS shutdown after the handshake. Go doesn't send it, and HTTP detects a truncated response.
    let isPastHandshake = whenReady == nil
    if case NIOSSLError.uncleanShutdown = error, isPastHandshake { return }
    fail(PeerFailure(error))
  }

  func channelInactive(context: ChannelHandlerContext) {
    timer?.cancel()
    let last = state
    state = .closed
    switch last {
    case .handshaking: reportReadiness(.failure(failure ?? .closed))
    case .requesting(let receiver): receiver.receiveEnd(failure ?? .closed)
    case .idle: whenClosedIdle?()
    case .closed: break
    }
    whenClosedIdle = nil
    context.fireChannelInactive()
  }

  private func fail(_ failure: PeerFailure) {
    if self.failure == nil { self.failure = failure }
    context?.close(promise: nil)
  }

  private func reportReadiness(_ result: Result<HTTPConnection, PeerFailure>) {
    let completion = whenReady
    whenReady = nil
    completion?(result)
  }
}
