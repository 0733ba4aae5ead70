import TestSupport
import Testing

@Suite("The prompt on a cluster that matters", .timeLimit(.minutes(5)))
struct PromptLoopRemoteTests {
  @Test("A read-only context guards its cluster, however the session reaches it")
  func readOnly() async throws {
    let (prod, dev, home) = (try await RealEtcd.start(.etch), try await RealEtcd.start(.etch), TemporaryFolder())
    let other = "localhost:\(prod.clientPort)"
    try home.write(
      """
      context prod --endpoints \(prod.clientAddress) --readonly
      context again --endpoints \(other)
      context dev --endpoints \(dev.clientAddress)
      """, to: ".etchrc")
    let terminal = try PseudoTerminal.plainPrompt(["--context", "prod"], home: home)
    let refused = "put can modify the cluster, but this session is read-only"
    for (line, answer) in [
      ("put /x 1", refused), (":set readonly off\rput /y 1", "OK"), ("use prod\rput /x 1", refused),
      ("use dev", "no longer read-only"), ("put /x 1", "OK"),
      ("use again", "read-only context prod"), ("put /x 1", refused),
      ("use dev\rconnect \(other)\rput /x 1", refused), ("txn get /y", "SUCCESS"),
      ("use dev\rmake-mirror \(other) -y", "read-only"), ("set readonly on", "run: :set readonly on"),
      (":set readonly on\ruse prod\ruse dev\rput /x 2", refused),
    ] {
      terminal.type(line + "\r")
      try terminal.wait(for: answer)
    }
    for arguments in [["--context", "prod", "--endpoints", other], ["--readonly", "--endpoints", other]] {
      let output = try await Program.run(
        Program.etch, arguments + ["put", "/x", "1"], environment: ["HOME": home.path])
      #expect(
        output.status == 4 && output.errorText.contains("put can modify the cluster, but this session is read-only"),
        "\(output)")
    }
    #expect(try await prod.etcdctl("get", "--prefix", "").text == "/y\n1\n")
  }

  @Test("A stopped import says how many keys it has written, and the same line does the rest", .mergeTier)
  func interrupted() async throws {
    let (etcd, folder) = (try await RealEtcd.start(.etch), TemporaryFolder())
    let lines = (10_000..<30_000).map { "{\"key\":\"/k/\($0)\",\"value\":\"1\"}\n" }
    let file = try folder.write(lines.joined(), to: "keys")
    func count() async throws -> Int {
      let output = try await etcd.etcdctl("get", "--prefix", "/k/", "--count-only", "-w", "fields")
      return try #require(output.text.firstMatch(of: /"Count" : (\d+)/).flatMap { Int($0.1) })
    }
    // The pipe stays open, so the import can't end before the signal.
    let terminal = try PseudoTerminal.run(
      "/bin/sh",
      arguments: [
        "-c", "trap : INT; cat \(file) - | \(Program.etch) --endpoints \(etcd.clientURL) import -; echo ended",
      ])
    try await eventually { try await count() > 0 }
    terminal.type("\u{3}")
    try terminal.wait(for: "ended")
    let account = try #require(terminal.output.firstMatch(of: /(\d+) keys had been imported/), "\(terminal.output)")
    let written = try await count()
    #expect(Int(account.1) == written)
    let rest = try await Program.run(Program.etch, ["--endpoints", etcd.clientURL, "import", file])
    #expect(rest.text == "20000 keys: \(20_000 - written) new, 0 changed, \(written) unchanged\n")
  }
}
