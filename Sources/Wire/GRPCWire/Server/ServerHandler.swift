import NIOCore
import Platform

/// The server's side of a connection. Passes requests to the routers, and runs the timers for deadlines and keep-alive.
final class ServerHandler: CodecHandler {
  let loop: any EventLoop
  let peer: Peer
  let service: Service
  var codec: ConnectionCodec
  var turn = CodecTurn()
  var calls: [UInt32: ServerCall] = [:]
  var exchanges: [UInt32: HTTP2Exchange] = [:]
  var context: ChannelHandlerContext?
  var deadlineTimer: DeadlineTimer?
  var handshakeTimer: Scheduled<Void>?
  var keepAliveTimer: Scheduled<Void>?
  private var shutdownTimer: Scheduled<Void>?
  private(set) var isShuttingDown = false
  /// The bytes of content buffered for incomplete or postponed HTTP requests.
  var bodyBytes = 0
  /// The time of the last received data, for keep-alive.
  var lastRead = NIODeadline.now()

  /// The events of new calls, postponed while too much response data is unsent, and the IDs of those calls' streams.
  var postponed = CircularBuffer<ConnectionEvent>()
  var postponedStreams: Set<UInt32> = []

  init(service: Service, peer: Peer, loop: any EventLoop) {
    self.service = service
    self.peer = peer
    self.loop = loop
    codec = ConnectionCodec(role: .server, limits: Limits(service.limits))
  }

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    // Limit the kernel's unsent data, so that watch events don't queue behind megabytes of a large response. This fails
    // harmlessly on Unix sockets.
    try? context.channel.syncOptions?.setOption(
      .tcpOption(.init(rawValue: TCP_NOTSENT_LOWAT)), value: SocketOptionValue(128 << 10))
    startHandshakeTimer()
    if context.channel.isActive { flush() }
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    lastRead = .now()
    receive(data, at: lastRead)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case ListenerEvent.shuttingDown = event { shutDown() }
    context.fireUserInboundEventTriggered(event)
  }

  private func shutDown() {
    isShuttingDown = true
    codec.shutDown()
    for (_, call) in calls.sorted(by: { $0.key < $1.key }) { call.serverWillStop() }
    for (_, exchange) in exchanges.sorted(by: { $0.key < $1.key }) { exchange.exchange?.serverWillStop() }
    flush()
    handleEvents()
    // Wait only a second for the reply to the shutdown PING, because the client's machine may be down.
    let bound = NIOLoopBound(self, eventLoop: loop)
    shutdownTimer = loop.scheduleTask(in: .seconds(1)) {
      bound.value.codec.refuseLaterStreams()
      bound.value.flush()
      bound.value.handleEvents()
    }
  }

  /// Writes the remaining output, half-closes the connection, and gives the client a second to close it. After a full
  /// close, any frame from the client would reset the connection and discard the end of the last response.
  func closeAfterOutput() {
    guard let context else { return }
    let rest = codec.output
    codec.outputWritten()
    context.writeAndFlush(wrapOutboundOut(rest)).assumeIsolated().whenComplete { [self] _ in
      guard let channel = self.context?.channel, channel.isActive else { return }
      shutdownTimer?.cancel()
      shutdownTimer = loop.scheduleTask(in: .seconds(1)) { channel.close(promise: nil) }
      channel.close(mode: .output, promise: nil)
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    deadlineTimer?.cancel()
    deadlineTimer = nil
    handshakeTimer?.cancel()
    keepAliveTimer?.cancel()
    shutdownTimer?.cancel()
    codec.connectionLost(.local(.cancelled, "context canceled", .connectionClosed))
    handleEvents()
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    context.close(promise: nil)
  }
}
