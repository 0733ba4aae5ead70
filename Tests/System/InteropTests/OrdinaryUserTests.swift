import TestSupport
import Testing

/// The tests often run as root, but users don't.
@Suite(.needsUserNamespaces, .timeLimit(.minutes(1))) struct OrdinaryUserTests {
  @Test("A user without privileges can connect to a server")
  func client() async throws {
    let server = try await RealEtcd.start(.etch)
    let output = try await Program.run(
      "unshare", ["--map-root-user", Program.etch, "--endpoints", server.clientURL, "put", "a", "1"])
    #expect(output.text == "OK\n", "\(output)")
  }
}
