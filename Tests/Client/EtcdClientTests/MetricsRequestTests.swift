import EtcdAPI
import EtcdClient
import Foundation
import NIOCore
import NIOPosix
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(3)))
struct MetricsRequestTests {
  private final class Responder: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer

    private let response: ByteBuffer
    private let closes: Bool

    init(_ response: ByteBuffer, closes: Bool) {
      self.response = response
      self.closes = closes
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      context.writeAndFlush(NIOAny(response), promise: nil)
      if closes { context.close(promise: nil) }
    }
  }

  private func metrics(in response: ByteBuffer, closing closes: Bool = true, silence: Duration = .seconds(30))
    async throws -> String
  {
    let server = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelInitializer { $0.pipeline.addHandler(Responder(response, closes: closes)) }
      .bind(host: "127.0.0.1", port: 0).get()
    defer { server.close(promise: nil) }
    let url = "http://127.0.0.1:\(try #require(server.localAddress?.port))"
    return try await RemoteEtcd(url) { $0.dialTimeout = silence }.metrics(at: url)
  }

  @Test("An oversized metrics page is refused before it ends")
  func oversizedPage() async throws {
    var response = ByteBuffer(string: "HTTP/1.0 200 OK\r\n\r\n")
    response.writeRepeatingByte(UInt8(ascii: "#"), count: 65 << 20)
    let error = await #expect(throws: EtcdError.self) { try await metrics(in: response, closing: false) }
    #expect(error?.cause == "the response is larger than 64 MiB")
  }

  @Test("A compressed page is decompressed, and refused if it is incomplete")
  func compressed() async throws {
    var response = ByteBuffer(string: "HTTP/1.0 200 OK\r\nContent-Encoding: gzip\r\n\r\n")
    response.writeBytes(try #require(Data(base64Encoded: "H4sIAAAAAAACA8tIzcnJV8hAkACAiPnlEQAAAA==")))
    #expect(try await metrics(in: response) == "hello hello hello")
    response.moveWriterIndex(to: response.writerIndex - 9)
    let error = await #expect(throws: EtcdError.self) { try await metrics(in: response) }
    #expect(error?.connectionProblem == .brokenPage)
  }

  @Test(
    "A timeout tells whether the page had begun",
    arguments: [("", EtcdError.ConnectionProblem.unresponsive), ("HTTP/1.0 200 OK\r\n\r\npee", .slowPage)])
  func silence(response: String, problem: EtcdError.ConnectionProblem) async throws {
    let error = await #expect(throws: EtcdError.self) {
      try await metrics(in: ByteBuffer(string: response), closing: false, silence: .seconds(5))
    }
    #expect(error?.connectionProblem == problem)
  }

  @Test("A page in chunks, as HAProxy sends it, is joined, and refused if it is incomplete")
  func chunks() async throws {
    let start = "HTTP/1.1 200 \r\ntransfer-encoding: chunked\r\n\r\n3\r\npee\r\n"
    #expect(try await metrics(in: ByteBuffer(string: start + "5\r\nrs 1\n\r\n0\r\n\r\n")) == "peers 1\n")
    let error = await #expect(throws: EtcdError.self) { try await metrics(in: ByteBuffer(string: start)) }
    #expect(error?.cause == "the response is incomplete")
  }
}
