import EtcdAPI
import TestSupport
import Testing

/// Scripts often start etcdctl together with the server.
@Suite("Commands that come before their server", .needsEtcd35, .timeLimit(.minutes(2)))
struct FirstContactTests {
  @Test(
    "Under the name etcdctl, the first call waits for the server",
    arguments: [
      ["put", "a", "1", "--command-timeout=60s"], ["endpoint", "health", "--command-timeout=60s"], ["role", "list"],
    ])
  func etcdctl(words: [String]) async throws {
    let server = try await RealEtcd.start(.v35)
    server.stop()
    try await withChildTasks { children in
      let output = children.start {
        try await Program.run(
          RealEtcd.program("etcdctl", .etch)!, ["--endpoints", server.clientURL] + words, environment: .defaultTimeouts)
      }
      try await server.restart()
      let result = try await output.value()
      #expect(result.status == 0, "\(result)")
    }
  }

  @Test("Under its own name, the program fails at once, and says why")
  func etch() async throws {
    let output = try await TestSupport.etch(
      "--endpoints", "127.0.0.1:\(FreePort.pick())", "--command-timeout=1h", "get", "a")
    #expect(output.status == 1)
    #expect(output.errorText.contains("connection refused"), "\(output)")
  }
}
