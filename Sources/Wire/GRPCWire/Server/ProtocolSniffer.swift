import NIOCore
import NIOHTTP1
import NIOTLS

/// Detects HTTP/2 or HTTP/1.1 from a connection's first bytes, and replaces itself with that protocol's handler. If TLS
/// is optional, the first byte also shows whether the client uses it.
///
///     TCP -> (TLS) -> ProtocolSniffer     "PRI * HTTP/2.0…"  ->  ServerHandler
///                                         anything else      ->  NIOHTTP1's handlers, HTTP1Handler
final class ProtocolSniffer: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer

  private let service: Service
  private var optionalTLS: ServerTLS?
  private var received = ByteBuffer()
  private var peer: Peer
  private var timer: Scheduled<Void>?
  private var isHandshakeComplete = false  // Whether the TLS handshake is done, and the client has been admitted.
  private var hasFailed = false

  /// - Parameter optionalTLS: for clients that start a TLS handshake; nil if the port has no TLS, or always uses it.
  init(service: Service, peer: Peer, optionalTLS: ServerTLS?) {
    self.service = service
    self.peer = peer
    self.optionalTLS = optionalTLS
  }

  func handlerAdded(context: ChannelHandlerContext) {
    let bound = NIOLoopBound((self, context), eventLoop: context.eventLoop)
    timer = context.eventLoop.scheduleTask(in: TimeAmount(service.limits.handshakeTimeout)) {
      let (sniffer, context) = bound.value
      sniffer.service.report(.handshakeTimedOut, sniffer.peer)
      context.close(promise: nil)
    }
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    timer?.cancel()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if hasFailed { return }
    received.writeImmutableBuffer(unwrapInboundIn(data))
    if isHandshakeComplete || !peer.isSecure { sniff(context) }
  }

  private func sniff(_ context: ChannelHandlerContext) {
    if let tls = optionalTLS.take() {
      // 0x16 is the content type of a TLS handshake record.
      if received.readableBytesView.first == 0x16 { return startTLS(tls, context) }
    }
    let preface = clientPreface.withUTF8Buffer { Array($0) }
    let length = min(preface.count, received.readableBytes)
    let isHTTP2 = received.readableBytesView.prefix(length).elementsEqual(preface.prefix(length))
    if isHTTP2, length < preface.count { return }  // Wait for the rest of the preface.
    do {
      try replaceHandler(context, isHTTP2: isHTTP2)
    } catch {
      context.close(promise: nil)
    }
  }

  private func startTLS(_ tls: ServerTLS, _ context: ChannelHandlerContext) {
    peer.isSecure = true
    let pipeline = context.pipeline.syncOperations
    do {
      try pipeline.addHandlers(tls.makeSide().serverHandlers(), position: .before(self))
    } catch {
      return errorCaught(context: context, error: error)
    }
    let encrypted = received
    received = ByteBuffer()
    pipeline.fireChannelRead(NIOAny(encrypted))  // Replay the bytes through the new TLS handler.
    pipeline.fireChannelReadComplete()
  }

  private func replaceHandler(_ context: ChannelHandlerContext, isHTTP2: Bool) throws {
    let pipeline = context.pipeline.syncOperations
    if isHTTP2 {
      try pipeline.addHandler(ServerHandler(service: service, peer: peer, loop: context.eventLoop))
    } else {
      try pipeline.configureHTTPServerPipeline()
      try pipeline.addHandler(HTTP1Handler(service: service, peer: peer))
    }
    context.fireChannelRead(wrapInboundOut(received))
    context.fireChannelReadComplete()
    pipeline.removeHandler(self, promise: nil)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    switch event {
    case TLSUserEvent.handshakeCompleted:
      identifyClient(context)
    case ListenerEvent.shuttingDown:
      context.close(promise: nil)
    default: break
    }
    context.fireUserInboundEventTriggered(event)
  }

  private func identifyClient(_ context: ChannelHandlerContext) {
    guard let identify = service.identify, let certificate = context.pipeline.syncOperations.peerCertificate else {
      return admit(context)
    }
    identify(certificate, peer.address, context.eventLoop).assumeIsolated().whenComplete { [self] result in
      guard context.channel.isActive else { return }
      switch result {
      case .success(let identity):
        peer.certificate = identity
        admit(context)
      case .failure(let error): errorCaught(context: context, error: error)
      }
    }
  }

  private func admit(_ context: ChannelHandlerContext) {
    isHandshakeComplete = true
    if received.readableBytes > 0 { sniff(context) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if peer.isSecure, !isHandshakeComplete, !hasFailed {
      hasFailed = true  // Report only the first error, because later ones repeat it.
      service.report(.tlsFailed(TLSFailure(error: error)), peer)
    }
    context.close(promise: nil)
  }
}
