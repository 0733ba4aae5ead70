import Foundation
import NIOCore
import NIOPosix
import NIOSSL
import TestSupport

/// Shows chains to etcd's programs, or to etch's under their names, and finds out whether they are admitted.
///
/// One server trusts the authorities of a whole batch of chains. The other side of each connection verifies nothing.
struct ChainTrial {
  enum Role: CaseIterable {
    /// The chain connects to a client port, or to a peer port.
    case client, peer
    /// The chain is a server's, and etcdctl connects, or another member.
    case server, dialledPeer
  }

  /// The files that both sides of a comparison use.
  struct Files {
    let folder = TemporaryFolder("etch-chains")
    let chains: [TestChain.Signed]
    var trusted: String { folder.file("trusted.pem") }
    var revoked: String { folder.file("revoked.der") }

    init(_ chains: [TestChain]) throws {
      self.chains = try chains.map { try $0.signed() }
      func pem(_ certificates: some Sequence<[UInt8]>) -> String {
        certificates.map { Encoded.pem("CERTIFICATE", $0) }.joined()
      }
      // etcd's gateway connects to its own client port.
      let own = try String(contentsOfFile: TestCertificates.shared.authority.certificate, encoding: .utf8)
      try folder.write(own + pem(self.chains.flatMap(\.trusted)), to: "trusted.pem")
      try Data(TestChain.revocationList(self.chains.flatMap(\.revokedSerials))).write(to: URL(filePath: revoked))
      for (index, chain) in self.chains.enumerated() {
        try folder.write(pem(chain.shown.prefix(1)), to: "\(index).pem")
        try folder.write(pem(chain.shown.dropFirst()), to: "\(index)-rest.pem")
      }
    }
  }

  private let release: RealEtcd.Release
  private let files: Files
  private let server: RealEtcd
  private let peerPort = FreePort.pick()
  private let peerFlags: [String]
  private let joiningURLs = (client: "http://127.0.0.1:\(FreePort.pick())", peer: "http://127.0.0.1:\(FreePort.pick())")

  /// - Parameter allowing: flags that limit the names in certificates.
  init(_ release: RealEtcd.Release, _ files: Files, allowing: [String]) async throws {
    let own = TestCertificates.shared.server
    self.release = release
    self.files = files
    peerFlags =
      [
        "--peer-cert-file", own.certificate, "--peer-key-file", own.key, "--peer-trusted-ca-file", files.trusted,
        "--peer-client-cert-auth", "--peer-crl-file", files.revoked,
      ] + allowing
    let flags = peerFlags + ["--client-crl-file", files.revoked, "--listen-peer-urls", "https://127.0.0.1:\(peerPort)"]
    server = try await RealEtcd.start(
      release, .init(server: own, clientAuthority: .init(certificate: files.trusted, key: ""), arguments: flags))
  }

  /// - Returns: nil if the chain can't be shown in this role.
  func admits(_ index: Int, as role: Role, dialling host: String) async throws -> Bool? {
    switch role {
    case .client: return try isServed(index, at: server.clientPort)
    case .peer: return try isServed(index, at: peerPort)
    case .server:
      return try await sendsRequest(to: index, "etcdctl") { port in
        [
          "--endpoints", "https://\(host):\(port)", "--cacert", files.trusted, "get", "a",
        ]
      }
    case .dialledPeer:
      let folder = TemporaryFolder()
      return try await sendsRequest(to: index, "etcd") { port in
        [
          "--name", "a", "--data-dir", folder.file("data"), "--listen-client-urls", joiningURLs.client,
          "--advertise-client-urls", joiningURLs.client, "--listen-peer-urls", joiningURLs.peer,
          "--initial-advertise-peer-urls", joiningURLs.peer, "--initial-cluster-state", "existing", "--initial-cluster",
          "a=\(joiningURLs.peer),b=https://\(host):\(port)",
        ] + peerFlags
      }
    }
  }

  private func isServed(_ index: Int, at port: UInt16) throws -> Bool? {
    let rest = files.chains[index].shown.count > 1 ? ["-cert_chain", files.folder.file("\(index)-rest.pem")] : []
    let client = try Conversation(
      "openssl",
      [
        "s_client", "-connect", "127.0.0.1:\(port)", "-ign_eof", "-no-CAfile", "-no-CApath", "-no-CAstore", "-cipher",
        "DEFAULT@SECLEVEL=0", "-cert", files.folder.file("\(index).pem"), "-key", files.chains[index].keyFile,
      ] + rest)
    try client.write("GET /version HTTP/1.0\r\n\r\n")
    // Don't wait for the end of an answer: etcd keeps a peer's connection open for seconds.
    if (try? client.answer { $0.contains("etcdserver".utf8) }) != nil { return true }
    return try client.end().text.contains("CONNECTED") ? false : nil
  }

  /// Serves the chain, and starts a program that connects to it.
  private func sendsRequest(to index: Int, _ program: String, _ arguments: (Int) -> [String]) async throws -> Bool? {
    let chain = files.chains[index]
    guard let certificates = try? chain.shown.map({ try NIOSSLCertificate(bytes: $0, format: .der) }) else {
      return nil
    }
    var configuration = TLSConfiguration.makeServerConfiguration(
      certificateChain: certificates.map { .certificate($0) },
      privateKey: .privateKey(try NIOSSLPrivateKey(file: chain.keyFile, format: .pem)))
    configuration.applicationProtocols = ["h2", "http/1.1"]
    guard let context = try? NIOSSLContext(configuration: configuration) else { return nil }
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let verdict = loop.makePromise(of: Bool.self)
    let listener = try await ServerBootstrap(group: loop).childChannelInitializer { channel in
      channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.addHandlers(
          NIOSSLServerHandler(context: context), FirstBytes(verdict: verdict))
      }
    }.bind(host: "127.0.0.1", port: 0).get()
    defer { listener.close(promise: nil) }
    let timer = loop.scheduleTask(in: .seconds(60)) { verdict.fail(Program.Failure("\(program) did not connect")) }
    defer { timer.cancel() }
    let client = try Conversation(
      RealEtcd.program(program, release)!, arguments(listener.localAddress!.port!))
    defer { _ = try? client.end(by: SIGKILL) }
    return try await verdict.futureResult.get()
  }

  /// A client that accepts the server sends a request. One that refuses it closes the connection.
  private final class FirstBytes: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    private let verdict: EventLoopPromise<Bool>

    init(verdict: EventLoopPromise<Bool>) { self.verdict = verdict }
    func channelRead(context: ChannelHandlerContext, data: NIOAny) { verdict.succeed(true) }
    func channelInactive(context: ChannelHandlerContext) { verdict.succeed(false) }
  }
}
