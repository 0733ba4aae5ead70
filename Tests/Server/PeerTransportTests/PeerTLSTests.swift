import EtcdAPI
import EtcdServer
import Foundation
import NIOCore
import NIOPosix
import NIOSSL
import TestSupport
import Testing
import TransportSecurity

@testable import PeerTransport
@testable import ServerTestSupport

@Suite("TLS between members", .timeLimit(.minutes(2)))
struct PeerTLSTests {
  private let certificates = TestCertificates.shared

  private func settings(
    _ pair: TestCertificates.Pair? = nil, _ change: (inout TLSSettings) -> Void = { _ in }
  ) -> TLSSettings {
    let pair = pair ?? certificates.server
    var settings = TLSSettings(certificateFile: pair.certificate, keyFile: pair.key, for: .peers)
    settings.trustedCAFile = certificates.authority.certificate
    settings.requiresClientCertificate = true
    change(&settings)
    return settings
  }

  @Test("Secures messages, snapshots and answers")
  func mutual() async throws {
    let stations = try await Station.cluster(1, 2, tls: settings { $0.allowedCommonNames = ["other", "server"] })
    stations[0].send(.numbered(1, from: 1, to: 2))
    #expect(try await stations[1].node.nextMessage().index == 1)
    stations[0].links.send(SnapshotMessage.sample(to: 2, keys: 100, valueSize: 10_000))
    let index = try await stations[1].node.next {
      if case .snapshot(let snapshot) = $0 { snapshot.checkpoint.position.index } else { nil }
    }
    #expect(index == 70)
    stations[1].node.answerQuestions { stations[1].tell($0) }
    #expect(try await stations[0].network.fetchCluster(from: [stations[1].url]).clusterID == Station.clusterID)
  }

  /// Lets a member with these settings connect to a regular one, and waits for the reason in one of the logs.
  private func refuse(
    _ tls: TLSSettings?, until isSaid: (_ connecting: LogLines, _ connectedTo: LogLines) async throws -> Void
  ) async throws {
    let (one, other) = (try await Station.start(1, tls: settings()), try await Station.start(2, tls: tls))
    one.links.setMembers([])
    other.links.setMembers([one.member])
    other.send(.numbered(1, from: 2, to: 1))
    _ = try await other.node.next { if case .unreachable(1) = $0 { true } else { nil } }
    #expect(one.node.notes.isEmpty)
    try await isSaid(other.log, one.log)
    for station in [one, other] { await station.stop() }
  }

  @Test("Refuses a missing or wrong certificate, and logs the reason")
  func refused() async throws {
    try await refuse(settings(certificates.strangeClient)) { _, log in
      try await log.wait(for: "rejected connection on peer endpoint", "which is not trusted here")
    }
    try await refuse(settings { $0.allowedCommonNames = ["node"] }) { log, _ in
      try await log.wait(
        for: "cannot reach remote peer", "the peer's certificate 'server' lacks the common name 'node'")
    }
    try await refuse(nil) { _, log in
      try await log.wait(
        for: "rejected connection on peer endpoint", "the client does not trust this server's certificate")
    }
  }

  @Test("Refuses a server certificate for another name")
  func wrongName() async throws {
    let one = try await Station.start(1, tls: settings())
    let other = try await Station.start(2, tls: settings(certificates.wrongName))
    one.links.setMembers([other.member])
    one.send(.numbered(1, from: 1, to: 2))
    _ = try await one.node.next { if case .unreachable(2) = $0 { true } else { nil } }
    try await one.log.wait(for: "cannot reach remote peer", "certificate 'wrongname' is valid for elsewhere.example")
  }

  @Test("Refuses a member whose certificate isn't valid for its address")
  func wrongAddress() async throws {
    func outcome(_ pair: TestCertificates.Pair, from address: String) async throws -> String {
      let tls = try ReloadingTLS(settings(), logger: LogLines().logger).serverTLS
      let certificate = try NIOSSLCertificate.fromPEMFile(pair.certificate)[0]
      let loop = MultiThreadedEventLoopGroup.singleton.next()
      do {
        _ = try await tls.identify?(certificate, SocketAddress(ipAddress: address, port: 1), loop).get()
        return "accepted"
      } catch {
        return "\(error)"
      }
    }
    #expect(try await outcome(certificates.server, from: "127.0.0.1") == "accepted")
    #expect(try await outcome(certificates.server, from: "::ffff:127.0.0.1") == "accepted")
    #expect(try await outcome(certificates.localhost, from: "127.0.0.1") == "accepted")
    #expect(try await outcome(certificates.client, from: "10.0.0.9") == "accepted")
    #expect(
      try await outcome(certificates.localhost, from: "10.0.0.9")
        == "the peer's certificate 'localhost' is valid for localhost, not for 10.0.0.9, from which the peer connects")

    try await refuse(settings(certificates.wrongName)) { _, log in
      try await log.wait(
        for: "rejected connection on peer endpoint", "'wrongname' is valid for elsewhere.example, 127.9.9.9")
    }
    let lenient = try await Station.start(1, tls: settings { $0.checksPeerAddresses = false })
    let other = try await Station.start(2, tls: settings(certificates.wrongName))
    other.links.setMembers([lenient.member])
    other.send(.numbered(1, from: 2, to: 1))
    #expect(try await lenient.node.nextMessage().index == 1)
    for station in [lenient, other] { await station.stop() }
  }

  @Test("Uses renewed certificates for the next connection")
  func renewal() async throws {
    let folder = TemporaryFolder("etch-peer-tls")
    func place(_ pair: TestCertificates.Pair) throws {
      for (source, name) in [(pair.certificate, "cert.pem"), (pair.key, "key.pem")] {
        try folder.write(String(contentsOfFile: source, encoding: .utf8), to: name)
      }
    }
    try place(certificates.strangeClient)
    let one = try await Station.start(1, tls: settings())
    let other = try await Station.start(
      2, tls: settings(.init(certificate: folder.file("cert.pem"), key: folder.file("key.pem"))))
    one.links.setMembers([other.member])
    other.links.setMembers([one.member])
    try await one.log.wait(for: "rejected connection on peer endpoint", "which is not trusted here")
    try await one.log.wait(for: "cannot reach remote peer")
    try place(certificates.server)
    try await one.connected(to: 2)
    try await other.connected(to: 1)
    #expect(other.log.lines.contains { $0.contains("reloaded TLS files") })
    for station in [one, other] { await station.stop() }
  }

  @Test("Reports invalid flags before opening ports")
  func unusable() async throws {
    func problem(_ settings: TLSSettings) -> String {
      var configuration = PeerNetwork.Configuration(peerURLs: [])
      configuration.tls = settings
      let error = #expect(throws: EtcdError.self) { try PeerNetwork(configuration) }
      return "\(error?.cause ?? "") \(error?.remedy ?? "")"
    }
    #expect(
      problem(settings { $0.keyFile = "/none" })
        == "No such file or directory set --peer-key-file to a PEM file that the current user can read")
    #expect(
      problem(
        settings {
          $0.trustedCAFile = nil
          $0.requiresClientCertificate = false
          $0.allowedCommonNames = ["x"]
        }
      ).hasPrefix("--peer-cert-allowed-cn applies to client certificates"))
    let plain = try PeerNetwork(PeerNetwork.Configuration(peerURLs: []))
    await #expect(throws: EtcdError.self) { try await plain.listen(at: .host("127.0.0.1", port: 0), usesTLS: true) }
  }
}
