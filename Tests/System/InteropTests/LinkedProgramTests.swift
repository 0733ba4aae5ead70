import TestSupport
import Testing

@Suite("Linked under their names, etch accepts and says what etcdctl and etcdutl do", .timeLimit(.minutes(5)))
struct LinkedProgramTests {
  private func run(_ line: String, of release: RealEtcd.Release) async throws -> Program.Output {
    let words = line.split(separator: " ").map(String.init)
    return try await Program.run(try #require(RealEtcd.program(words[0], release)), Array(words.dropFirst()))
  }

  @Test("An extra argument is ignored or refused, but is never cut from a value", .needsEtcd35)
  func extraArgument() async throws {
    let etcd = try await RealEtcd.start(.v35)
    defer { etcd.kill() }
    let commands = [
      "alarm list", "alarm disarm", "auth status", "defrag", "endpoint hashkv", "endpoint health", "endpoint status",
      "lease list", "member list", "role list", "user list", "version", "get a b", "del a b", "lease grant 5",
    ]
    for command in commands {
      let line = "etcdctl --endpoints \(etcd.clientURL) \(command) 3"
      #expect(try await run(line, of: .etch).status == (try await run(line, of: .v35).status), "\(command)")
    }
    #expect(try await run("etcdctl --endpoints \(etcd.clientURL) put a two words", of: .etch).status == 128)
  }

  @Test("A range in a transaction gets a warning too")
  func rangeInTransaction() async throws {
    let server = try await RealEtcd.start(.etch)
    defer { server.kill() }
    let output = try await Program.run(
      try #require(RealEtcd.program("etcdctl", .etch)), ["--endpoints", server.clientURL, "txn"],
      input: Array("\ndel a b\n\n\n".utf8))
    #expect(output.status == 0 && output.errorText.contains("every key from a up to"), "\(output)")
  }

  @Test("Only etcdctl points to etcdutl", .needsEtcd35, arguments: ["etcdctl", "etcdutl"])
  func deprecation(program: String) async throws {
    let folder = TemporaryFolder()
    let snapshot = folder.file("a.db")
    try #require(try await etch("--nodes", "1", "snapshot", "save", snapshot).status == 0)
    for release in [RealEtcd.Release.v35, .etch] {
      let directory = "--data-dir \(folder.file(release.rawValue))"
      var commands = ["snapshot status \(snapshot)", "snapshot restore \(snapshot) \(directory)"]
      // etcdctl 3.5.1 would go on to defragment its default endpoint.
      if program == "etcdutl" { commands.append("defrag \(directory)") }
      for command in commands {
        let output = try await run("\(program) \(command)", of: release)
        #expect(output.status == 0 && output.errorText.contains("Use `etcdutl") == (program == "etcdctl"), "\(output)")
      }
    }
  }
}
