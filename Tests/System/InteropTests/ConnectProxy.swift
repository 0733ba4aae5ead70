import NIOCore
import NIOPosix
import Synchronization

/// A proxy for CONNECT. It leads every name to the requested port of 127.0.0.1, so it can reach names that nobody else can.
final class ConnectProxy: Sendable {
  private final class Requests: Sendable {
    let heads = Mutex<[String]>([])
  }

  private let listener: any Channel
  private let requests = Requests()

  var address: String { "127.0.0.1:\(listener.localAddress!.port!)" }

  /// - Parameter authorization: the value of `Proxy-Authorization` to insist on.
  init(requiring authorization: String? = nil) async throws {
    listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .childChannelInitializer { [requests] channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(
            Side { head in
              requests.heads.withLock { $0.append(head) }
              return authorization.map { head.contains("Proxy-Authorization: \($0)\r\n") } ?? true
            })
        }
      }
      .bind(host: "127.0.0.1", port: 0).get()
  }

  deinit { listener.close(promise: nil) }

  /// The first lines of the requests since the last call, each once.
  func takeRequests() -> Set<String> {
    requests.heads.withLock { heads in
      defer { heads = [] }
      return Set(heads.map { String($0.prefix { $0 != "\r\n" }) })
    }
  }

  /// One side of a tunnel. The client's begins with its request.
  private final class Side: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private var other: (any Channel)?
    private var head = ""
    private let admits: (String) -> Bool

    init(leadingTo other: (any Channel)? = nil, admits: @escaping (String) -> Bool = { _ in false }) {
      (self.other, self.admits) = (other, admits)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      if let other { return other.writeAndFlush(unwrapInboundIn(data), promise: nil) }
      head += String(buffer: unwrapInboundIn(data))
      guard head.hasSuffix("\r\n\r\n") else { return }
      let client = context.channel
      func respond(_ status: String) {
        client.writeAndFlush(ByteBuffer(string: "HTTP/1.1 \(status)\r\nContent-Length: 0\r\n\r\n"), promise: nil)
      }
      guard admits(head) else { return respond("407 Proxy Authentication Required") }
      let port = Int(head.split(separator: " ")[1].split(separator: ":").last!)!
      ClientBootstrap(group: context.eventLoop).connect(host: "127.0.0.1", port: port).assumeIsolated().whenComplete {
        guard case .success(let server) = $0 else { return respond("503 Service Unavailable") }
        self.other = server
        respond("200 OK")
        try! server.pipeline.syncOperations.addHandler(Side(leadingTo: client))
      }
    }

    func channelInactive(context: ChannelHandlerContext) { other.take()?.close(promise: nil) }
  }
}
