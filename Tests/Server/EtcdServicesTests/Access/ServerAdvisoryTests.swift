import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

/// Advisories that concern the flags, files and ports of `etch serve`. See ``AdvisoryTests``.
@Suite(.timeLimit(.minutes(1))) struct ServerAdvisoryTests {
  private func start(_ arguments: String..., in folder: TemporaryFolder) async throws -> ServedProcess {
    try await .start(["--data-dir", folder.file("data")] + arguments)
  }

  @Test(
    "GHSA-3wh4-j44w-pg92, CVE-2026-59818: revoked certificates are refused with separate HTTP ports, too"
  )
  func revocationWithSeparatePorts() async throws {
    let folder = TemporaryFolder()
    let certificates = TestCertificates.shared
    let (calls, http) = (FreePort.pick(), FreePort.pick())
    let server = try await start(
      "--listen-client-urls", "https://127.0.0.1:\(calls)", "--advertise-client-urls", "https://127.0.0.1:\(calls)",
      "--listen-client-http-urls", "https://127.0.0.1:\(http)", "--cert-file", certificates.server.certificate,
      "--key-file", certificates.server.key, "--client-cert-auth", "--trusted-ca-file",
      certificates.authority.certificate, "--client-crl-file", certificates.revocationList, in: folder)
    for (pair, isAccepted) in [(certificates.client, true), (certificates.revokedClient, false)] {
      var configuration = RemoteEtcd.Configuration(endpoints: ["https://127.0.0.1:\(calls)"])
      var tls = RemoteEtcd.TLS()
      tls.caFile = certificates.authority.certificate
      (tls.certificateFile, tls.keyFile) = (pair.certificate, pair.key)
      configuration.tls = tls
      let etcd = try RemoteEtcd(configuration)
      #expect(((try? await etcd.put(PutRequest("a"))) != nil) == isAccepted)
      await etcd.close()
    }
    #expect(await server.end(by: SIGTERM) == 0)
  }

  @Test("GHSA-chh6-ppwq-jh92, CVE-2020-15113: new folders are private, and an open one is reported")
  func openFolder() async throws {
    let folder = TemporaryFolder()
    let url = "http://127.0.0.1:\(FreePort.pick())"
    let arguments = ["--data-dir", folder.file("data"), "--listen-client-urls", url, "--advertise-client-urls", url]
    func permissions() throws -> Int? {
      try FileManager.default.attributesOfItem(atPath: folder.file("data"))[.posixPermissions] as? Int
    }
    let first = try await ServedProcess.start(arguments)
    #expect(try permissions() == 0o700)
    #expect(!first.log.contains("check file permission"))
    _ = await first.end(by: SIGTERM)
    try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: folder.file("data"))
    let second = try await ServedProcess.start(arguments)
    #expect(second.log.contains("check file permission"))
    _ = await second.end(by: SIGTERM)
  }

  @Test("GHSA-pm3m-32r3-7mfh: a negative retention is refused", arguments: ["periodic", "revision"])
  func negativeRetention(_ mode: String) async throws {
    let folder = TemporaryFolder()
    let output = try await Program.run(
      Program.etch,
      [
        "serve", "--data-dir", folder.file("data"), "--auto-compaction-mode", mode, "--auto-compaction-retention=-1",
      ])
    #expect(output.status != 0)
    #expect(output.errorText.contains("retention"))
  }

  @Test("GHSA-p4g4-wgrh-qrg2, CVE-2020-15106: a log record that claims an enormous size is refused")
  func enormousRecord() async throws {
    let folder = TemporaryFolder()
    let url = "http://127.0.0.1:\(FreePort.pick())"
    let arguments = [
      "--data-dir", folder.file("data"), "--listen-client-urls", url, "--advertise-client-urls", url,
      "--listen-peer-urls", "http://127.0.0.1:0",
    ]
    _ = await (try await ServedProcess.start(arguments)).end(by: SIGKILL)
    let log = folder.file("data/member/wal/0000000000000000-0000000000000000.wal")
    let file = try #require(FileHandle(forUpdatingAtPath: log))
    // The first eight bytes of a record are its size. The highest byte is for padding.
    try file.write(contentsOf: [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f, 0x00])
    try file.close()
    let output = try await Program.run(Program.etch, ["serve"] + arguments)
    #expect(output.status == 1)
    #expect(output.errorText.contains(log), "\(output)")
  }

  @Test(
    "GHSA-5x4g-q5rc-36jp: insecure cipher suites can't even be chosen",
    arguments: ["TLS_RSA_WITH_RC4_128_SHA", "TLS_RSA_WITH_3DES_EDE_CBC_SHA"])
  func insecureCiphers(_ suite: String) async throws {
    let folder = TemporaryFolder()
    let pair = TestCertificates.shared.server
    let output = try await Program.run(
      Program.etch,
      [
        "serve", "--data-dir", folder.file("data"), "--listen-client-urls", "https://127.0.0.1:0",
        "--advertise-client-urls", "https://127.0.0.1:0", "--cert-file", pair.certificate, "--key-file", pair.key,
        "--listen-peer-urls", "http://127.0.0.1:0", "--cipher-suites", suite,
      ])
    #expect(output.status == 1)
    #expect(output.errorText.contains("unexpected TLS cipher suite"), "\(output)")
  }
}
