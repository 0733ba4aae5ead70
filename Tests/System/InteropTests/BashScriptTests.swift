import TestSupport
import Testing

@Suite(.timeLimit(.minutes(30))) struct BashScriptTests {
  @Test(
    "A generated shell script has Bash's result, or is refused, or gets a note", .needsEtcd35, .needsProgram("python3"))
  func generated() async throws { try await Self.compare(count: TestTier.count(merge: 150, release: 600)) }

  @Test("A generated command file has Bash's result, or stops with an error", .needsEtcd35, .needsProgram("python3"))
  func language() async throws {
    try await Self.compare(count: TestTier.count(merge: 150, release: 1000), by: "language.py")
  }

  static func compare(count: Int, by script: String = "compare.py", _ options: [String] = []) async throws {
    // etcdctl 3.5.1 truncates a transaction's values in single quotes.
    try Peers.need(RealEtcd.newest == .newest, orElse: RealEtcd.Release.newest.missing)
    let server = try await RealEtcd.start(.newest, .init(arguments: ["--bcrypt-cost", "4", "--unsafe-no-fsync"]))
    defer { server.kill() }
    let arguments = [
      "--etch", Program.etch, "--etcdctl", try #require(RealEtcd.program("etcdctl", .newest)), "--port",
      "\(server.clientPort)",
      "--seed", "\(TestSeed.make())", "--count", "\(count)",
    ]
    let output = try await Program.run(
      "python3", ["-B", Repository.file("Tests/System/InteropTests/BashScripts/\(script)")] + arguments + options,
      timeout: .seconds(1700))
    #expect(output.status == 0, "\(output)")
    print(output.text)
  }
}
