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
  /// Everything that has arrived so far was received.
  func receivedAllForNow()
  /// Called once, at the end. Without a failure, the response is complete.
  func receiveEnd(_ failure: PeerFailure?)
}

extension ResponseReceiver {
  func receivedAllForNow() {}
}

/// An HTTP/1.1 connection to another member, for one request after another. Used on its event loop only.
///
///     securing -> idle -> asking -> idle …
///                                -> closed
final class HTTPConnection: ChannelInboundHandler {
  typealias InboundIn = HTTPClientResponsePart
  typealias OutboundOut = HTTPClientRequestPart

  private enum State {
    /// The TLS handshake is running.
    case securing
    case idle
    case asking(any ResponseReceiver)
    case closed
  }

  private let url: EtcdURL
  private let timeout: TimeAmount
  private var whenReady: ((Result<HTTPConnection, PeerFailure>) -> Void)?
  private var state: State
  private var context: ChannelHandlerContext?
  private var timer: Scheduled<Void>?
  private var failure: PeerFailure?
  /// Whether another request can follow: the other side allows it, and has received all of this one.
  private var keepsAlive = false
  private var isSent = false
  private var contentSize = 0
  /// Called when the connection closes between requests.
  var whenClosedIdle: (() -> Void)?

  /// - Parameter timeout: the time for the TLS handshake.
  init(_ url: EtcdURL, timeout: TimeAmount, whenReady: @escaping (Result<HTTPConnection, PeerFailure>) -> Void) {
    self.url = url
    self.timeout = timeout
    self.whenReady = whenReady
    state = url.scheme.isTLS ? .securing : .idle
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
    state = .asking(receiver)
    isSent = false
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
    isSent = true
    context?.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
  }

  func close() { context?.close(promise: nil) }

  // MARK: Responses

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard case .asking(let receiver) = state, failure == nil else { return context.close(promise: nil) }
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
      let goesOn = keepsAlive && isSent
      state = goesOn ? .idle : .closed
      if !goesOn { context.close(promise: nil) }
      receiver.receiveEnd(nil)
    }
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    if case .asking(let receiver) = state { receiver.receivedAllForNow() }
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
    logReadiness(.success(self))
  }

  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case .securing = state, case TLSUserEvent.handshakeCompleted = event {
      timer?.cancel()
      state = .idle
      logReadiness(.success(self))
    }
    context.fireUserInboundEventTriggered(event)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if case NIOSSLError.uncleanShutdown = error, whenReady == nil {
      // Go closes connections without a TLS shutdown. HTTP shows if anything is missing.
    } else {
      fail(PeerFailure(error))
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    timer?.cancel()
    let last = state
    state = .closed
    switch last {
    case .securing: logReadiness(.failure(failure ?? .closed))
    case .asking(let receiver): receiver.receiveEnd(failure ?? .closed)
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

  private func logReadiness(_ result: Result<HTTPConnection, PeerFailure>) {
    let tell = whenReady
    whenReady = nil
    tell?(result)
  }
}
