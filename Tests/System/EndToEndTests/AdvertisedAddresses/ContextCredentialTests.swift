import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("The credentials of a context stay with its cluster", .timeLimit(.minutes(5)))
struct ContextCredentialTests {
  private let home = TemporaryFolder()

  private func etch(_ arguments: [String], context: String? = nil) async throws -> Program.Output {
    var environment = ["HOME": home.path]
    environment["ETCDCTL_CONTEXT"] = context
    return try await Program.run(Program.etch, arguments, environment: environment)
  }

  private func startProduction() async throws -> ThreeMembers {
    let cluster = try await ThreeMembers()
    try await cluster.enableAuthentication()
    try home.write("context prod --endpoints \(cluster.members[0].url) --user root:secret\n", to: ".etchrc")
    return cluster
  }

  @Test("At the prompt, connect takes them to another member, but not to another cluster")
  func prompt() async throws {
    let cluster = try await startProduction()
    try await RecordingServer.run { other in
      let terminal = try PseudoTerminal.run(
        Program.etch, arguments: ["--context", "prod"], environment: ["HOME": home.path],
        columns: 200)
      try terminal.wait(for: "> ")
      terminal.type("connect \(cluster.members[1].url)\r")
      try terminal.wait(for: "connected to root@")
      terminal.type("connect \(other.url)\r")
      try terminal.wait(for: "your credentials are not sent")
      try terminal.wait(for: "connected to http")
      #expect(!other.calls.isEmpty && other.leaks == [])
    }
    withExtendedLifetime(cluster) {}
  }

  @Test("A script or a single command withholds them too")
  func unattended() async throws {
    let cluster = try await startProduction()
    try await RecordingServer.run { other throws in
      let member = try await etch(["-c", "connect \(cluster.members[1].url)", "-c", "put a 1"], context: "prod")
      #expect(member.status == 0, "\(member)")
      let leaving = ["-c", "connect \(other.url)", "-c", "put a 1"]
      let flags = ["--endpoints", cluster.members[0].url, "--user", "root:secret"]
      for (arguments, context) in [
        (leaving, "prod"), (["--endpoints", other.url, "put", "a", "1"], "prod"), (flags + leaving, nil),
      ] {
        let output = try await etch(["--command-timeout", "2s"] + arguments, context: context)
        #expect(output.errorText.contains("your credentials are not sent"), "\(output)")
      }
      try home.write("context tls --endpoints https://127.0.0.1:1 --user root:secret\n", to: ".etchrc")
      let plain = try await etch([
        "--context", "tls", "--endpoints", other.url, "--command-timeout", "2s", "put", "a", "1",
      ])
      #expect(plain.errorText.contains("does not use TLS"), "\(plain)")
      #expect(!other.calls.isEmpty && other.leaks == [])
    }
  }

  @Test("They are sent again after a return to their cluster", arguments: ["", "--user ann:other"])
  func returning(flags: String) async throws {
    let cluster = try await startProduction()
    let other = try await RealEtcd.start(.etch)
    defer { other.kill() }
    let lines = ["connect \(other.clientURL) \(flags)", "connect \(cluster.members[0].url)", "put a 1"]
    let output = try await etch(lines.flatMap { ["-c", $0] }, context: "prod")
    #expect(output.status == 0 && output.text == "OK\n", "\(output)")
    #expect(output.errorText.contains("credentials are not sent") == flags.isEmpty, "\(output)")
    withExtendedLifetime(cluster) {}
  }

  @Test("They don't return without TLS to an address that had it", arguments: [false, true])
  func returningWithoutTLS(isDirect: Bool) async throws {
    let other = try await RealEtcd.start(.etch)
    defer { other.kill() }
    try await RecordingServer.run { server throws in
      let mixed = "\(server.url.replacing("http:", with: "https:")),http://127.0.0.1:1"
      let lines = ["connect \(other.clientURL)", "connect \(server.url)"].dropFirst(isDirect ? 1 : 0).flatMap {
        ["-c", $0]
      }
      let output = try await etch(["--endpoints", mixed, "--user", "root:secret", "--command-timeout", "2s"] + lines)
      #expect(!server.calls.isEmpty && server.leaks == [], "\(output)")
    }
  }

  @Test("A password after the colon of a name isn't shown", arguments: ["RootPw777", "other"])
  func passwordInName(password: String) async throws {
    let server = try await RealEtcd.start(.etch)
    defer { server.kill() }
    let output = try await etch(["-c", "connect \(server.clientURL) --user root:RootPw777 --password \(password)"])
    #expect(output.errorText.contains("connected to root") && !output.errorText.contains("RootPw777"), "\(output)")
    try home.write(
      "context a --endpoints \(server.clientURL) --user root:RootPw777 --password \(password)\n", to: ".etchrc")
    let listing = try await etch(["--nodes", "1", "-c", "use"])
    #expect(listing.text.contains("root:***") && !listing.text.contains("RootPw777"), "\(listing)")
  }

  @Test("With --warnings-as-errors, nothing is done on a cluster that may be the wrong one")
  func wrongCluster() async throws {
    let first = try await RealEtcd.start(.etch)
    let second = try await RealEtcd.start(.etch)
    defer { for server in [first, second] { server.kill() } }
    let both = ["--endpoints", "\(first.clientURL),\(second.clientURL)"]
    for (arguments, warning) in [
      (both + ["put", "a", "1"], "different clusters"), (both + ["--batch", "-c", "put a 1"], "different clusters"),
      (["--endpoints", first.clientURL, "--keep-going", "-c", "use typo", "-c", "put a 1"], "`use` failed"),
    ] {
      let output = try await etch(["--warnings-as-errors"] + arguments)
      #expect(output.status != 0 && output.errorText.contains(warning), "\(output)")
    }
    for server in [first, second] {
      let output = try await server.etch("get", "a")
      #expect(output.status == 4)
    }
  }

  @Test("A write through another member is warned of a read-only context", arguments: ["put a 1", "txn put a 1"])
  func readOnly(line: String) async throws {
    let cluster = try await ThreeMembers()
    try await cluster.etch(["status"], until: "cluster is healthy")
    try home.write("context prod --endpoints \(cluster.members[0].url) --readonly\n", to: ".etchrc")
    let other = cluster.members[1].url
    let words = line.split(separator: " ").map(String.init)
    for arguments in [["--endpoints", other] + words, ["--batch", "-c", "connect \(other)", "-c", line]] {
      let output = try await etch(["--warnings-as-errors"] + arguments)
      #expect(output.status == 128 && output.errorText.contains("read-only in context prod"), "\(output)")
    }
    #expect(try await cluster.etch(["get", "a"]).status == 4)
  }
}
