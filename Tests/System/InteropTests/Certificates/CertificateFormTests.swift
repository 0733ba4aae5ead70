import TestSupport
import Testing

/// etch takes the place of etcdctl, and of etcd, with certificates that the two accept or refuse between themselves.
@Suite("Unusual certificates", .needsEtcd35, .needsOpenSSL, .timeLimit(.minutes(2)))
struct CertificateFormTests {
  enum Form: CaseIterable {
    case enciphering, anyUsage, mislabelledRSAKey, mislabelledECKey
  }

  private let certificates = TestCertificates.shared
  private let folder = TemporaryFolder()

  private func pair(_ form: Form) async throws -> TestCertificates.Pair {
    switch form {
    case .enciphering: certificates.enciphering
    case .anyUsage: certificates.anyUsage
    case .mislabelledRSAKey: try await mislabelled(certificates.server(withKey: .rsa))
    case .mislabelledECKey: try await mislabelled(certificates.server)
    }
  }

  /// The key in its algorithm's own form, under the label of PKCS #8.
  private func mislabelled(_ pair: TestCertificates.Pair) async throws -> TestCertificates.Pair {
    let key = try await Program.run("openssl", ["pkey", "-traditional", "-in", pair.key]).text
    let text = key.replacing(" RSA PRIVATE", with: " PRIVATE").replacing(" EC PRIVATE", with: " PRIVATE")
    try #require(text != key)
    return .init(certificate: pair.certificate, key: try folder.write(text, to: "key"))
  }

  private func put(to server: RealEtcd, showing pair: TestCertificates.Pair, environment: TestEnvironment.Changes = [:])
    async throws -> Program.Output
  {
    try await server.etch(
      "--cacert", certificates.authority.certificate, "--cert", pair.certificate, "--key", pair.key, "put", "a", "1",
      environment: environment)
  }

  @Test("They work on both sides", arguments: Form.allCases, [RealEtcd.Release.v35, .etch])
  func accepted(form: Form, release: RealEtcd.Release) async throws {
    let pair = try await pair(form)
    let server = try await RealEtcd.start(release, .init(server: pair, clientAuthority: certificates.authority))
    let theirs = try await Program.run(
      RealEtcd.program("etcdctl")!,
      [
        "--endpoints", server.clientURL, "--cacert", certificates.authority.certificate, "--cert", pair.certificate,
        "--key", pair.key, "put", "a", "1",
      ])
    #expect(theirs.text == "OK\n", "\(theirs)")
    let ours = try await put(to: server, showing: pair)
    #expect(ours.text == "OK\n", "\(ours)")
  }

  @Test("A client's wrong usage or authority is refused, and named", arguments: [RealEtcd.Release.v35, .etch])
  func refusedClient(release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(
      release, .init(server: certificates.server, clientAuthority: certificates.authority))
    for (pair, cause) in [
      (certificates.wrongUsage, "lacks the extended key usage clientAuth"),
      (certificates.strangeAnyUsage, "is signed by 'etch test otherauthority'"),
    ] {
      let output = try await put(to: server, showing: pair, environment: .defaultTimeouts)
      #expect(output.status != 0 && output.errorText.contains(cause), "\(output)")
    }
  }

  @Test(
    "A metrics port checks the address of a certificate, and a client port doesn't", .needsProgram("curl"),
    arguments: [RealEtcd.Release.v35, .etch])
  func addresses(release: RealEtcd.Release) async throws {
    let metrics = "https://127.0.0.1:\(FreePort.pick())"
    var chain = TestChain(number: 1, intermediates: 0)
    chain.path[0].set(X509Item.names, Encoded.sequence(X509Item.ip(127, 9, 9, 9)))
    let files = try ChainTrial.Files([TestChain(number: 0, intermediates: 0), chain])
    let server = try await RealEtcd.start(
      release,
      .init(
        server: certificates.server, clientAuthority: .init(certificate: files.trusted, key: ""),
        arguments: ["--listen-metrics-urls", metrics]))
    func isServed(_ index: Int, at url: String) async throws -> Bool {
      let own = ["--cert", files.folder.file("\(index).pem"), "--key", files.chains[index].keyFile]
      return try await Program.run("curl", ["-sk", "--http1.1", url + "/health"] + own).status == 0
    }
    try await eventually { try await isServed(0, at: metrics) }
    #expect(try await !isServed(1, at: metrics))
    #expect(try await isServed(1, at: server.clientURL))
  }

  @Test("A server's wrong usage or authority is refused, and named")
  func refusedServer() async throws {
    for (pair, cause) in [
      (certificates.wrongUsage, "lacks the extended key usage serverAuth"),
      (certificates.strangeAnyUsage, "which is not trusted here"),
    ] {
      let server = try await RealEtcd.start(.v35, .init(server: pair))
      let output = try await put(to: server, showing: certificates.client, environment: .defaultTimeouts)
      #expect(output.status != 0 && output.errorText.contains(cause), "\(output)")
    }
  }
}
