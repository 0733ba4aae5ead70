import EtcdServer
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("A person gets plain words, and a script gets etcdctl's", .timeLimit(.minutes(5)))
struct SessionErrorTests {
  private func error(of line: String, program: ProgramName = .etch) async throws -> String {
    let captured = CapturedSession(try EtcdNode.boot(), isTerminal: true, program: program)
    try await captured.run("put zz 1")
    let error = await #expect(throws: (any Error).self) { try await captured.run(line) }
    await captured.session.end()
    let text = error.map { captured.session.describe(ShellError(any: $0)) }
    return String(text?.split(separator: "\n").first ?? "")
  }

  @Test(
    "A mistake is explained without the words of Go",
    arguments: [
      ("put a", "put needs a key and a value"), ("put", "put needs <key>"),
      ("get a b c", "get does not take the extra argument \"c\""),
      ("lease grant abc", "abc is not a valid TTL; use seconds (60) or a duration (1m30s)"),
      ("lease revoke xyz", "xyz is not a valid lease ID; use `lease list` to see the IDs"),
      ("put a 1 --lease xyz", "xyz is not a valid lease ID; use `lease list` to see the IDs"),
      ("elect seat", "elect needs a proposal argument, or -l to observe the election"),
      ("get a --limit x", "invalid value \"x\" for --limit"), ("member remove xyz", "xyz is not a valid member ID"),
      ("put zz 1 --if-absent", "zz already exists"), ("update other 1", "key other not found"),
      ("set zz 2 --swap-with-value 3", "expected 3, but found 1"), ("watch", "watch needs a key"),
    ])
  func person(line: String, expected: String) async throws {
    #expect(try await error(of: line) == expected)
  }

  @Test(
    "A log gets etcdctl's line, and then the terminal's words, without another request",
    arguments: [
      "put a", "put", "get a b c", "lease grant abc", "lease revoke xyz", "elect seat", "get a --limit x", "watch",
      "member remove xyz", "put zz 1 --if-absent", "put zz 1 --if-rev 9", "update other 1", "get other", "ls /none",
      "set zz 2 --swap-with-value 3",
    ])
  func log(line: String) async throws {
    let stage = try Stage(on: try EtcdNode.boot())
    await stage.run("put zz 1")
    let outcome = await stage.run(line)
    let lines = outcome.errors.split(separator: "\n")
    let plain = try await error(of: line)
    #expect(!lines[0].contains(plain) && lines.dropFirst().first?.hasPrefix("  cause:  \(plain)") == true, "\(lines)")
    if line == "get other" { #expect(outcome.requests.count == 1) }
    #expect(await !stage.run("etcdctl \(line)").errors.contains("cause:  \(plain)"))
  }

  @Test("Under etcdctl's name the text is etcdctl's, also on a terminal")
  func etcdctl() async throws {
    #expect(
      try await error(of: "put a", program: .etcdctl)
        == "put command needs 1 argument and input from stdin or 2 arguments")
    #expect(
      try await error(of: "lease grant 30s", program: .etcdctl)
        == "bad TTL (strconv.ParseInt: parsing \"30s\": invalid syntax)")
  }
}
