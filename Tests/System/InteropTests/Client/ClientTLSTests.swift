import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("TLS, against real etcd", .needsEtcd, .timeLimit(.minutes(2)))
struct ClientTLSTests {
  private let certificates = TestCertificates.shared

  private func client(_ endpoint: String, _ configure: (inout RemoteEtcd.TLS) -> Void = { _ in }) throws -> RemoteEtcd {
    try RemoteEtcd(endpoint) { configuration in
      var tls = RemoteEtcd.TLS()
      tls.caFile = certificates.authority.certificate
      configure(&tls)
      configuration.tls = tls
    }
  }

  private func put(_ etcd: RemoteEtcd) async -> EtcdError? {
    await failure { () async throws(EtcdError) in try await etcd.put(PutRequest("a", "1")) }
  }

  @Test("A server's certificate is verified by its authority, address and name", arguments: RealEtcd.releases)
  func trusted(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release, .init(server: certificates.server))
    #expect(await put(try client(server.clientURL)) == nil)
    #expect(await put(try client("https://localhost:\(server.clientPort)")) == nil)
    // Go rejects a final dot in SNI.
    #expect(await put(try client(server.clientURL) { $0.serverName = "localhost." }) == nil)
    // Without a scheme, the TLS options decide.
    #expect(await put(try client(server.clientAddress)) == nil)
  }

  @Test("A client certificate is sent if the server requires one", arguments: RealEtcd.releases)
  func mutual(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(
      release, .init(server: certificates.server, clientAuthority: certificates.authority))
    let known = try client(server.clientURL) {
      $0.certificateFile = certificates.client.certificate
      $0.keyFile = certificates.client.key
    }
    #expect(await put(known) == nil)

    let none = await put(try client(server.clientURL))
    #expect(none?.cause == "the server requires a client certificate, but none was specified")
    #expect(
      none?.remedy == "use --cert and --key to specify a client certificate signed by a CA that the server trusts")
    #expect(none?.connectionProblem == .certificate)

    let strange = try client(server.clientURL) {
      $0.certificateFile = certificates.strangeClient.certificate
      $0.keyFile = certificates.strangeClient.key
    }
    #expect(
      await put(strange)?.cause
        == """
        the server refused the client certificate 'strangeclient': it is signed by 'etch test otherauthority', \
        which the server may not trust
        """
    )
  }

  @Test("The error for an unknown authority names it", arguments: RealEtcd.releases)
  func unknownAuthority(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release, .init(server: certificates.server))
    let error = await put(
      try client(server.clientURL) { $0.caFile = certificates.otherAuthority.certificate })
    #expect(
      error?.cause == "the server's certificate 'server' is signed by 'etch test authority', which is not trusted here")
    #expect(error?.remedy?.contains("pass its certificate with --cacert") == true)
    #expect(error?.connectionProblem == .certificate)
    #expect(await put(try RemoteEtcd(server.clientURL))?.cause == error?.cause)
  }

  @Test("An authority may be one that another has signed", arguments: RealEtcd.releases)
  func intermediateAuthority(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release, .init(server: certificates.issued))
    #expect(await put(try client(server.clientURL) { $0.caFile = certificates.intermediate.certificate }) == nil)
    let error = await put(try client(server.clientURL))
    #expect(error?.cause?.contains("is signed by 'intermediate', which is not trusted here") == true, "\(error as Any)")
    // Trusting one authority is not trusting those beside it.
    let other = try await RealEtcd.start(release, .init(server: certificates.server))
    #expect(await put(try client(other.clientURL) { $0.caFile = certificates.intermediate.certificate }) != nil)
  }

  @Test("A server's own certificate can be given instead of an authority's", .needsEtcd35)
  func pinned() async throws {
    let server = try await RealEtcd.start(.v35, .init(server: certificates.server))
    func error(at server: RealEtcd, _ serverName: String? = nil) async throws -> EtcdError? {
      await put(
        try client(server.clientURL) {
          $0.caFile = certificates.server.certificate
          $0.serverName = serverName
        })
    }
    #expect(try await error(at: server) == nil)
    #expect(try await error(at: server, "localhost") == nil)
    #expect(try await error(at: server, "elsewhere.example")?.cause?.hasSuffix("not for 'elsewhere.example'") == true)
    let other = try await RealEtcd.start(.v35, .init(server: certificates.localhost))
    #expect(try await error(at: other, "localhost")?.cause?.hasSuffix("which is not trusted here") == true)
  }

  @Test("Metrics are read from the servers that calls trust, and from no others", .needsEtcd35)
  func metrics() async throws {
    let server = try await RealEtcd.start(.v35, .init(server: certificates.underscore))
    func areRead(trusting authority: TestCertificates.Pair, from name: String) async throws -> Bool {
      let etcd = try client(server.clientURL) { ($0.caFile, $0.serverName) = (authority.certificate, name) }
      return (try? await etcd.metrics(at: server.clientURL))?.contains("etcd_server_has_leader") ?? false
    }
    for authority in [certificates.authority, certificates.underscore] {
      #expect(try await areRead(trusting: authority, from: "my_etcd"))
      #expect(try await !areRead(trusting: authority, from: "your_etcd"))
    }
    #expect(try await !areRead(trusting: certificates.server, from: "my_etcd"))
  }

  @Test("A server's name may have an underscore", .needsEtcd35)
  func underscore() async throws {
    let server = try await RealEtcd.start(.v35, .init(server: certificates.underscore))
    #expect(await put(try client(server.clientURL) { $0.serverName = "my_etcd" }) == nil)
    let error = await put(try client(server.clientURL) { $0.serverName = "your_etcd" })
    #expect(
      error?.cause == "the server's certificate 'underscore' is valid for my_etcd, not for 'your_etcd'")
    let untrusted = try client(server.clientURL) {
      $0.serverName = "my_etcd"
      $0.caFile = certificates.otherAuthority.certificate
    }
    #expect(await put(untrusted)?.cause?.hasSuffix("which is not trusted here") == true)
  }

  @Test("A renewed client certificate is used for the next connection", .needsEtcd35)
  func renewedCertificate() async throws {
    let server = try await RealEtcd.start(
      .v35, .init(server: certificates.server, clientAuthority: certificates.authority))
    let folder = TemporaryFolder()
    func install(_ pair: TestCertificates.Pair) throws {
      for (from, to) in [(pair.certificate, "own.pem"), (pair.key, "own.key")] {
        try folder.write(try String(contentsOfFile: from, encoding: .utf8), to: to)
      }
    }
    try install(certificates.expiredClient)
    let etcd = try client(server.clientURL) {
      $0.certificateFile = folder.file("own.pem")
      $0.keyFile = folder.file("own.key")
    }
    #expect(await put(etcd)?.cause?.hasSuffix("'expiredclient' expired on 2021-01-01") == true)
    try folder.write("", to: "own.pem")
    #expect(await put(etcd)?.cause?.hasSuffix("own.pem': the file is empty") == true)
    try install(certificates.client)
    #expect(await put(etcd) == nil)
  }

  @Test("An https endpoint used only by a later call is verified, too", .needsEtcd35)
  func namedLater() async throws {
    let server = try await RealEtcd.start(.v35, .init(server: certificates.server))
    let plain = try await RealEtcd.start()
    defer { plain.kill() }
    let etcd = try RemoteEtcd(plain.clientURL)
    let error = await failure { () async throws(EtcdError) in
      try await etcd.status(StatusRequest(), at: server.clientURL)
    }
    #expect(error?.cause?.hasSuffix("which is not trusted here") == true, "\(error as Any)")
  }

  @Test("The error for an expired certificate has its last day", arguments: RealEtcd.releases)
  func expired(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release, .init(server: certificates.expired))
    let error = await put(try client(server.clientURL))
    #expect(error?.cause == "the server's certificate 'expired' expired on 2021-01-01")
    #expect(error?.connectionProblem == .certificate)
    #expect(await put(try client(server.clientURL) { $0.skipsVerification = true }) == nil)
  }

  @Test("The error for a wrong name lists the certificate's names", arguments: RealEtcd.releases)
  func wrongName(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release, .init(server: certificates.wrongName))
    let byAddress = await put(try client(server.clientURL))
    #expect(
      byAddress?.cause
        == "the server's certificate 'wrongname' is valid for elsewhere.example, 127.9.9.9, "
        + "not for '127.0.0.1'")
    let byName = await put(try client("https://localhost:\(server.clientPort)"))
    #expect(byName?.cause?.contains("not for 'localhost'") == true)
    #expect(await put(try client(server.clientURL) { $0.serverName = "elsewhere.example" }) == nil)
  }

  @Test("Plain text to a TLS port, and TLS to a plain-text port, are detected", arguments: RealEtcd.releases)
  func wrongScheme(release: RealEtcd.Release) async throws {
    let secure = try await RealEtcd.start(
      release, .init(server: certificates.server, clientAuthority: certificates.authority))
    let plain = await put(try RemoteEtcd("http://\(secure.clientAddress)"))
    #expect(plain?.cause == "the server expects TLS, but this client used plain text")
    #expect(plain?.remedy?.hasPrefix("use https://\(secure.clientAddress)") == true)
    #expect(plain?.connectionProblem == .protocolMismatch)

    let open = try await RealEtcd.start(release)
    let encrypted = await put(try client("https://\(open.clientAddress)"))
    #expect(encrypted?.cause == "the server expects plain text, but this client used TLS")
    #expect(encrypted?.remedy == "use http://\(open.clientAddress)")
    #expect(encrypted?.connectionProblem == .protocolMismatch)
  }

  @Test("Unusable files are reported before connecting")
  func files() throws {
    func error(_ configure: (inout RemoteEtcd.TLS) -> Void) -> EtcdError? {
      do throws(EtcdError) {
        var tls = RemoteEtcd.TLS()
        configure(&tls)
        var configuration = RemoteEtcd.Configuration()
        configuration.tls = tls
        _ = try RemoteEtcd(configuration)
        return nil
      } catch {
        return error
      }
    }
    #expect(error { $0.caFile = "/nowhere/ca.pem" }?.message == "cannot use '/nowhere/ca.pem'")
    #expect(error { $0.caFile = certificates.server.key }?.message == "cannot use '\(certificates.server.key)'")
    for (file, cause) in [
      ("/nowhere/ca.pem", "No such file or directory"), ("/tmp", "Is a directory"),
      (certificates.server.key, "the file contains a private key, but no certificate"),
    ] {
      #expect(error { $0.caFile = file }?.cause == cause)
    }
    let swapped = error {
      $0.certificateFile = certificates.client.certificate
      $0.keyFile = certificates.client.certificate
    }
    #expect(swapped?.cause == "the file contains a certificate, but no private key")
    #expect(
      error { $0.certificateFile = certificates.client.certificate }?.remedy == "specify the private key with --key")
    #expect(error { $0.keyFile = certificates.client.key }?.remedy == "specify the certificate with --cert")
    let mismatch = error {
      $0.certificateFile = certificates.client.certificate
      $0.keyFile = certificates.server.key
    }
    #expect(mismatch?.cause?.contains("does not match") == true)
  }

  @Test("A watch survives a restart over TLS", .needsEtcd35)
  func watch() async throws {
    let server = try await RealEtcd.start(.v35, .init(server: certificates.server))
    let etcd = try client(server.clientURL)
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "/"))
    #expect(try await watch.responses.next()?.created == true)
    try await server.restart()
    _ = try await etcd.put(PutRequest("/a", "1"))
    #expect(try await watch.responses.next()?.values == ["1"])
  }
}
