import EtcdAPI
import EtcdClient
import NIOCore
import NIOPosix
import Testing

@Suite(.timeLimit(.minutes(3)))
struct MetricsLimitTests {
  private final class OversizedPage: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      var response = ByteBuffer(string: "HTTP/1.0 200 OK\r\n\r\n")
      response.writeRepeatingByte(UInt8(ascii: "#"), count: 65 << 20)
      context.writeAndFlush(NIOAny(response), promise: nil)
    }
  }

  @Test("An oversized metrics page is refused before it ends")
  func oversizedPage() async throws {
    let server = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelInitializer { $0.pipeline.addHandler(OversizedPage()) }
      .bind(host: "127.0.0.1", port: 0).get()
    defer { server.close(promise: nil) }
    let url = "http://127.0.0.1:\(try #require(server.localAddress?.port))"
    let etcd = try RemoteEtcd(url)
    let error = await #expect(throws: EtcdError.self) { _ = try await etcd.metrics(at: url) }
    #expect(error?.cause == "the response is larger than 64 MiB")
    await etcd.close()
  }
}
