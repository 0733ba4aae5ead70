import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(3))) struct ExpiredCertificateTests {
  private let folder = TemporaryFolder()
  private let certificates = TestCertificates.shared
  private let clientURLs = (0..<3).map { _ in "http://127.0.0.1:\(FreePort.pick())" }
  private let peerURLs = (0..<3).map { _ in "https://127.0.0.1:\(FreePort.pick())" }

  private var files: TestCertificates.Pair { .init(certificate: folder.file("peer.pem"), key: folder.file("peer.key")) }

  private func start(_ number: Int) async throws -> ServedProcess {
    let (client, peer) = (clientURLs[number], peerURLs[number])
    return try await ServedProcess.start([
      "--name", "m\(number)", "--data-dir", folder.file("m\(number)"), "--listen-client-urls", client,
      "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
      "--initial-cluster", peerURLs.enumerated().map { "m\($0)=\($1)" }.joined(separator: ","),
      "--peer-cert-file", files.certificate, "--peer-key-file", files.key, "--peer-client-cert-auth",
      "--peer-trusted-ca-file", certificates.authority.certificate,
    ])
  }

  private func put(_ key: String, on number: Int) async throws {
    try await eventually { try await etch("--endpoints", clientURLs[number], "put", key, "v").status == 0 }
  }

  @Test("With expired peer certificates, connected members go on, and a restarted one returns after the renewal")
  func peers() async throws {
    try files.replace(with: certificates.server)
    let members = try await concurrently([0, 1, 2]) { try await start($0) }
    // The first two must be connected with each other, and not only through the third.
    _ = await members[2].end(by: SIGKILL)
    try await put("before", on: 0)

    try files.replace(with: certificates.expired)
    try await withChildTasks { children in
      let restarted = children.start { try await start(2) }
      try await eventually { members[1].log.contains(/cannot reach remote peer.*expired|rejected connection.*expired/) }
      try await put("during", on: 1)

      try files.replace(with: certificates.server)
      let returned = try await restarted.value()
      try await expectEqualData(at: clientURLs)
      #expect(try await etch("--endpoints", clientURLs[2], "get", "a", "z").text == "before\nv\nduring\nv\n")
      withExtendedLifetime((members, returned)) {}
    }
  }
}
