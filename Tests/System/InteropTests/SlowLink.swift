import NIOCore
import NIOPosix

/// A link to a port of 127.0.0.1 with a limited rate and a delay, in each direction.
final class SlowLink: Sendable {
  private let listener: any Channel

  var clientURL: String { "http://127.0.0.1:\(listener.localAddress!.port!)" }

  init(to port: UInt16, megabitsPerSecond: Int64, roundTrip: TimeAmount) async throws {
    @Sendable func join(_ from: any Channel, to: any Channel) throws {
      try from.pipeline.syncOperations.addHandler(
        Direction(to: to, nanosecondsPerByte: 8000 / megabitsPerSecond, delay: .nanoseconds(roundTrip.nanoseconds / 2)))
    }
    listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .childChannelInitializer { client in
        ClientBootstrap(group: client.eventLoop)
          .channelInitializer { server in server.eventLoop.makeCompletedFuture { try join(server, to: client) } }
          .connect(host: "127.0.0.1", port: Int(port)).flatMapThrowing { try join(client, to: $0) }
      }
      .bind(host: "127.0.0.1", port: 0).get()
  }

  deinit { listener.close(promise: nil) }

  private final class Direction: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let other: any Channel
    private let nanosecondsPerByte: Int64
    private let delay: TimeAmount
    /// The time at which all bytes so far have entered the link.
    private var free = NIODeadline.now()

    init(to other: any Channel, nanosecondsPerByte: Int64, delay: TimeAmount) {
      (self.other, self.nanosecondsPerByte, self.delay) = (other, nanosecondsPerByte, delay)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      let bytes = unwrapInboundIn(data)
      free = max(free, .now()) + .nanoseconds(Int64(bytes.readableBytes) * nanosecondsPerByte)
      context.eventLoop.scheduleTask(deadline: free + delay) { [other] in other.writeAndFlush(bytes, promise: nil) }
    }

    /// A router's queue is short, so the sender has to wait.
    func read(context: ChannelHandlerContext) {
      context.eventLoop.assumeIsolated().scheduleTask(deadline: free - delay) { context.read() }
    }

    func channelInactive(context: ChannelHandlerContext) {
      context.eventLoop.scheduleTask(deadline: max(free, .now()) + delay) { [other] in other.close(promise: nil) }
    }
  }
}
