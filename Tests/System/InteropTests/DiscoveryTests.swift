import Foundation
import NIOCore
import NIOPosix
import TestSupport
import Testing

/// Finding endpoints by SRV records. A DNS server of the test answers, on the port that the C library always asks.
@Suite("--discovery-srv", .needsEtcd35, .needsUserNamespaces, .serialized, .timeLimit(.minutes(2)))
struct DiscoveryTests {
  /// Runs a program with the test's DNS server as the only one.
  private func run(_ program: String, _ arguments: [String], _ variables: [String: String] = [:]) async throws
    -> Program.Output
  {
    let folder = TemporaryFolder()
    let settings = try folder.write("nameserver 127.0.0.1\noptions attempts:1 timeout:10\n", to: "resolv.conf")
    return try await Program.run(
      "unshare",
      [
        "--map-root-user", "--mount", "sh", "-c", #"mount --bind "$0" /etc/resolv.conf && exec "$@""#, settings,
        program,
      ] + arguments, environment: variables)
  }

  @Test("The nodes are those that the domain's records name")
  func records() async throws {
    let (first, second) = (try await RealEtcd.start(), try await RealEtcd.start())
    let dns = try await NameServer.start([
      "_etcd-client._tcp.one.test": [(20, second.clientPort), (10, first.clientPort)],
      "_etcd-client-prod._tcp.one.test": [(0, second.clientPort)],
    ])
    defer { withExtendedLifetime(dns) {} }
    for (index, etcd) in [first, second].enumerated() { _ = try await etcd.etcdctl("put", "a", "\(index)") }
    for (flags, variables, value) in [
      (["--discovery-srv", "one.test"], [:], "0"), (["-d", "one.test", "--discovery-srv-name", "prod"], [:], "1"),
      ([], ["ETCDCTL_DISCOVERY_SRV": "one.test", "ETCDCTL_DISCOVERY_SRV_NAME": "prod"], "1"),
    ] as [([String], [String: String], String)] {
      let output = try await run(Program.etch, flags + ["get", "a", "--print-value-only"], variables)
      #expect(output.text == "\(value)\n", "\(flags) \(variables): \(output)")
    }
  }

  @Test("The errors name what is missing")
  func errors() async throws {
    let dns = try await NameServer.start(["_etcd-client._tcp.one.test": [(0, 1)]])
    defer { withExtendedLifetime(dns) {} }
    let missing = try await run(Program.etch, ["--discovery-srv", "two.test", "get", "a"])
    #expect(missing.status == 1)
    #expect(
      missing.errorText.contains(
        "cause:  the domain has no SRV record _etcd-client-ssl._tcp or _etcd-client._tcp"), "\(missing)")
    let insecure = try await run(
      Program.etch, ["--discovery-srv", "one.test", "--insecure-discovery=false", "get", "a"])
    #expect(insecure.errorText.contains("the SRV records of one.test do not list any TLS endpoints"), "\(insecure)")
  }
}

/// Answers questions for SRV records; each is of localhost.
private final class NameServer: Sendable {
  private let channel: any Channel

  private init(_ channel: any Channel) { self.channel = channel }

  deinit { channel.close(promise: nil) }

  /// Skips the test if port 53 can't be used.
  static func start(_ records: [String: [(priority: UInt16, port: UInt16)]]) async throws -> NameServer {
    let bootstrap = DatagramBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(Answering(records)) }
      }
    do {
      return NameServer(try await bootstrap.bind(host: "127.0.0.1", port: 53).get())
    } catch {
      try Peers.skip("this system doesn't allow a DNS server on 127.0.0.1:53: \(error)")
    }
  }

  private final class Answering: ChannelInboundHandler {
    typealias InboundIn = AddressedEnvelope<ByteBuffer>
    typealias OutboundOut = AddressedEnvelope<ByteBuffer>

    private let records: [String: [(priority: UInt16, port: UInt16)]]

    init(_ records: [String: [(priority: UInt16, port: UInt16)]]) { self.records = records }

    /// RFC 1035: a header of six numbers, then the question, a name in labels, type and class.
    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      var envelope = unwrapInboundIn(data)
      guard let id = envelope.data.readInteger(as: UInt16.self), envelope.data.readSlice(length: 10) != nil else {
        return
      }
      let question = envelope.data
      var labels: [String] = []
      while let length = envelope.data.readInteger(as: UInt8.self), length > 0,
        let label = envelope.data.readString(length: Int(length))
      {
        labels.append(label)
      }
      let found = records[labels.joined(separator: ".")] ?? []
      var answer = ByteBuffer()
      for number in [id, found.isEmpty ? 0x8183 : 0x8180, 1, UInt16(found.count), 0, 0] { answer.writeInteger(number) }
      answer.writeBytes(question.readableBytesView.prefix(question.readableBytes - envelope.data.readableBytes + 4))
      for record in found {
        // The question's name, SRV, IN, no caching, and the length of the rest.
        for number in [0xc00c, 33, 1, 0, 0, 17, record.priority, 0, record.port] { answer.writeInteger(number) }
        answer.writeInteger(UInt8(9))
        answer.writeString("localhost\0")
      }
      context.writeAndFlush(
        wrapOutboundOut(AddressedEnvelope(remoteAddress: envelope.remoteAddress, data: answer)), promise: nil)
    }
  }
}
