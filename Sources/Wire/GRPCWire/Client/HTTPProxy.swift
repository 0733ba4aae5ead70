import NIOCore

/// A proxy that opens tunnels to servers on request (CONNECT, RFC 9110 section 9.3.6).
public struct HTTPProxy: Sendable, Equatable {
  /// Why there is no tunnel.
  public enum Failure: Error, Sendable {
    case unreachable(GRPCConnectionError)
    case refused(status: Int)
    /// The proxy didn't respond in time.
    case silent
    /// The proxy closed the connection, or its response isn't HTTP.
    case notHTTP
  }

  public var address: NetworkAddress
  /// The value of `Proxy-Authorization`.
  public var authorization: String?

  public init(_ address: NetworkAddress, authorization: String? = nil) {
    self.address = address
    self.authorization = authorization
  }
}

extension HTTPProxy: CustomStringConvertible {
  /// The address, without the password.
  public var description: String { address.authority }
}

/// Asks a proxy for a tunnel, and then leaves the pipeline.
final class TunnelOpener: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer

  private static let headLimit = 64 * 1024

  private let proxy: HTTPProxy
  private let request: String
  private let timeout: Duration
  /// Nil once completed.
  private var opened: EventLoopPromise<any Channel>?
  private var received = ByteBuffer()
  private var timer: Scheduled<Void>?

  init(for target: GRPCTarget, at proxy: HTTPProxy, timeout: Duration, opened: EventLoopPromise<any Channel>) {
    let server = target.address.authority
    let authorization = proxy.authorization.map { "Proxy-Authorization: \($0)\r\n" } ?? ""
    request = "CONNECT \(server) HTTP/1.1\r\nHost: \(server)\r\nUser-Agent: \(target.userAgent)\r\n\(authorization)\r\n"
    self.proxy = proxy
    self.timeout = timeout
    self.opened = opened
  }

  func handlerAdded(context: ChannelHandlerContext) {
    timer = context.eventLoop.assumeIsolated().scheduleTask(in: TimeAmount(timeout)) { self.fail(.silent, context) }
    context.writeAndFlush(NIOAny(ByteBuffer(string: request)), promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    received.writeImmutableBuffer(unwrapInboundIn(data))
    let bytes = received.readableBytesView
    let isHTTPSoFar = zip(bytes, "HTTP/1.".utf8).allSatisfy(==)
    guard isHTTPSoFar else { return fail(.notHTTP, context) }
    guard let headEnd = bytes.firstRange(of: "\r\n\r\n".utf8)?.upperBound else {
      if bytes.count > Self.headLimit { fail(.notHTTP, context) }
      return
    }
    let digits = bytes.dropFirst("HTTP/1.1 ".count).prefix(3)
    guard let status = Int(String(decoding: digits, as: UTF8.self)) else { return fail(.notHTTP, context) }
    guard status == 200 else { return fail(.refused(status: status), context) }
    timer?.cancel()
    // Complete the promise before forwarding the remaining bytes, because its callbacks add the handlers for them.
    opened.take()?.succeed(context.channel)
    received.moveReaderIndex(to: headEnd)
    if received.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(received)) }
    context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
  }

  func channelInactive(context: ChannelHandlerContext) {
    fail(.notHTTP, context)
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { fail(.notHTTP, context) }

  private func fail(_ failure: HTTPProxy.Failure, _ context: ChannelHandlerContext) {
    guard let opened = opened.take() else { return }
    timer?.cancel()
    opened.fail(GRPCConnectionError.proxy(proxy, failure))
    context.close(promise: nil)
  }
}
