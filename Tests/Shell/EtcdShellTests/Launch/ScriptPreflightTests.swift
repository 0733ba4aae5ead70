import TestSupport
import Testing

@Suite("A usage error is found before a runbook starts", .timeLimit(.minutes(5)))
struct ScriptPreflightTests {
  private let folder = TemporaryFolder()

  private func run(_ lines: String, as command: String = "etch --nodes 1 -f job") async throws -> Program.Output {
    try folder.write("etcdctl put /ran 1\n\(lines)\n", to: "job")
    return try await folder.bash(command)
  }

  @Test(
    "Both checks give the error of a real run",
    arguments: [
      "etcdctl del /a /b --prefix", "del /a /b", "get -r /a /b", "etcdctl watch /a /b --prefix -- true",
      "etcdctl put /a 1 --ignore-value", "put /a 1 --if-absent --if-rev 2", "etcdctl lease grant soon", "grep 'a('",
      "etcdctl elect e", "ls -r --prefix /a", "etcdctl snapshot restore a.db --mark-compacted",
      "cd /ran\netcdctl get /a --keys-only --count-only", "put /a 2 --ttl 30s --ignore-lease",
      "role grant-permission r read /a /b --prefix", "export /ran out --format folder --prune --exclude x",
    ])
  func caught(lines: String) async throws {
    let script = "put /ran/a 1\n\(lines)"
    // A pipe can't be read twice, so it runs without a check.
    let real = try await run(script, as: "cat job | etch --nodes 1")
    let message = try #require(real.errorText.firstMatch(of: /(?m)^\S+:\d+:\d+(: .*)/)).1
    #expect(real.text.hasPrefix("OK\n"))
    for command in ["etch --nodes 1 -f job", "etch --check -f job"] {
      let checked = try await run(script, as: command)
      #expect(
        checked.status == real.status && checked.text.isEmpty && checked.errorText.contains(message), "\(checked)")
    }
  }

  @Test(arguments: [
    "let n = echo 9\nget /ran --min-mod-rev 2 --max-mod-rev $n", "exit 0\ndel /a /b", "watch /a --rev now &",
    "assert --fails put /ran 2 --if-absent", "put /ran 2\ndiff /ran 2 3\nlog /ran 2",
    "etcdctl get /ran --count-only -w fields", "etcdctl del /a /b --range", "repeat 0 put /b 1 --ttl 0",
    "role add r\nrole grant-permission r read '' /b --prefix",
    "alias g get /ran --min-mod-rev 2 --max-mod-rev $n\nlet n = echo 9\nrepeat 2 g",
  ])
  func letThrough(lines: String) async throws {
    let output = try await run(lines)
    #expect(output.status == 0, "\(output)")
  }

  @Test(arguments: ["L=$(lease grant 60)", "let L = $(lease grant 60)"])
  func commandSubstitutionIsNoLiteral(line: String) async throws {
    let errors = try await folder.bash("etch --nodes 1 -c '\(line)'").errorText
    #expect(errors.contains("`let NAME = COMMAND`") && !errors.contains("echo"), "\(errors)")
  }

  @Test func keepGoingStillRunsTheOtherLines() async throws {
    #expect(try await run("del /a /b", as: "etch --nodes 1 --keep-going -f job").text.hasPrefix("OK\n"))
  }
}
