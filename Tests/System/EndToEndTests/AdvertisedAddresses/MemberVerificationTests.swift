import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("What proves that an advertised address leads to a member", .timeLimit(.minutes(5)))
struct MemberVerificationTests {
  private let root = ThreeMembers.root

  private func header(at url: String) async throws -> ResponseHeader {
    try await RemoteEtcd(.init(endpoints: [url])).status(StatusRequest(), at: url).header
  }

  @Test("A server gets no credentials if it hides its IDs, is no member, or only shares the IDs")
  func unproven() async throws {
    try await RecordingServer.run { recorder in
      // As with default flags: the only member advertises an address at which, from here, another one answers.
      let server = try await RealEtcd.start(
        .etch, .init(arguments: ["--advertise-client-urls", recorder.url, "--bcrypt-cost", "4"]))
      var twin = try await header(at: server.clientURL)
      twin.revision += 100
      var stranger = twin
      stranger.memberID += 1
      try await server.enableAuthentication(rootPassword: "secret")
      let causes = [
        (nil, "requires a login"), (stranger, "not in the cluster's member list"),
        (twin, "a different cluster with the same IDs"),
      ]
      for (identity, cause) in causes {
        recorder.identify(as: identity)
        let output = try await server.etch(root + ["endpoint", "status", "--cluster"])
        #expect(output.status == 1 && output.errorText.contains(cause), "\(output)")
      }
      #expect(recorder.leaks == [])
    }
  }

  @Test("Without credentials, another cluster is neither defragmented nor called healthy")
  func anonymous() async throws {
    try await RecordingServer.run { recorder in
      let server = try await RealEtcd.start(.etch, .init(arguments: ["--advertise-client-urls", recorder.url]))
      #expect(try await server.etch("defrag", "--cluster").status == 1)
      #expect(
        try await server.etch("endpoint", "health", "--cluster").errorText.contains("belongs to a different cluster"))
      #expect(Set(recorder.calls.map(\.path)) == [RPCs.memberList.path])
    }
  }

  @Test("A session with TLS sends no credentials in plain text, not even to a member")
  func plaintext() async throws {
    try await RecordingServer.run { recorder in
      let certificates = TestCertificates.shared
      let cluster = try await ThreeMembers {
        $0[0].scheme = "https"
        $0[0].flags = ["--cert-file", certificates.server.certificate, "--key-file", certificates.server.key]
        $0[2].advertised = recorder.url
      }
      let tls = ["--cacert", certificates.authority.certificate]
      recorder.identify(as: try await header(at: cluster.members[2].url))
      try await cluster.enableAuthentication(tls)
      let status = try await cluster.etch(tls + root + ["status"], until: "cluster is healthy")
      #expect(status.text.contains("the member's address doesn't use TLS, so no credentials were sent"), "\(status)")
      #expect(recorder.leaks == [])
    }
  }

  @Test("From TLS to plain text, connect drops the credentials at the prompt and in a script")
  func connect() async throws {
    try await RecordingServer.run { recorder in
      let server = try await RealEtcd.start(.etch, .init(server: TestCertificates.shared.server))
      let flags = ["--endpoints", server.clientURL, "--cacert", TestCertificates.shared.authority.certificate] + root
      let home = TemporaryFolder()
      let prompt = try PseudoTerminal.run(Program.etch, arguments: flags, environment: ["HOME": home.path])
      try prompt.wait(for: "> ")
      prompt.type("connect \(recorder.url)\r")
      try await eventually {
        prompt.output.contains("are not sent") && !recorder.calls.isEmpty || !recorder.leaks.isEmpty
      }
      #expect(recorder.leaks == [])

      let script = try await etch(flags + ["-c", "connect \(recorder.url)"])
      #expect(script.errorText.contains("are not sent") && recorder.leaks.isEmpty, "\(script)")
      withExtendedLifetime((server, home)) {}
    }
  }

  @Test("A rolling operation's client verifies the addresses that it fails over to")
  func failover() async throws {
    try await RecordingServer.run { recorder in
      let server = try await RealEtcd.start(.etch, .init(arguments: ["--advertise-client-urls", recorder.url]))
      var configuration = RemoteEtcd.Configuration(endpoints: [server.clientURL])
      configuration.user = .init(name: "root", password: "secret")
      let etcd = try RemoteEtcd(configuration)
      _ = try await etcd.memberList(MemberListRequest())
      server.kill()
      let error = await #expect(throws: EtcdError.self) {
        try await etcd.client(for: [server.clientURL, recorder.url]).put(PutRequest("a", "1"))
      }
      #expect(
        error?.cause?.contains("the server at this address belongs to a different cluster") == true
          && recorder.leaks == [])
    }
  }
}
