import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellTestSupport

@Suite("del and rm", .timeLimit(.minutes(2)))
struct DeleteTests {
  @Test(
    "rm deletes exactly the selected keys, and only after a yes",
    arguments: [
      ("rm /a/x /b/y /a/x", "/a/x /b/y"), ("rm /*/x", "/a/x /b/x"), ("rm /a/*", "/a/UserService /a/x"),
      ("rm -r /a/[dx]", "/a/d/x /a/x"), ("rm -r /a/d /b/x", "/a/d/x /b/x"), ("rm /a/x /none", ""), ("rm /a/x /b", ""),
      ("rm '/b/*'", ""), ("rm */b/x", ""), ("rm /b/* --dry-run", ""), ("rm /a/x /b/x --with-value 1", ""),
      ("del /a/x /b/x", ""), ("del /b/*", "/b/x /b/y"),
    ])
  func removal(line: String, deleted: String) async throws {
    let prompt = try await AnsweredPrompt(keys: SampleKeys.all)
    try await prompt.type(line)
    #expect(try await prompt.contents.count == SampleKeys.all.count)
    try await prompt.type(line, answering: "y")
    let left = try await prompt.contents
    #expect(SampleKeys.all.filter { !left.contains("\($0)=1") }.joined(separator: " ") == deleted)
  }

  @Test(
    "Deletions and empty results are described only at a terminal",
    arguments: [
      ("del /app/a", "deleted /app/a\n", "1\n"),
      ("del /none", "deleted 0 keys\n", "0\n"),
      ("del --prefix /app/", "deleted 2 keys\n", "2\n"),
      ("del /app/b --prev-kv", "deleted /app/b\n/app/b\n2\n", "1\n/app/b\n2\n"),
      ("rm /app/b", "deleted /app/b; its value was: 2\n", "PrevNode.Value: 2\n"),
      ("rm -r /app", "deleted 2 keys\n", ""),
      ("get --prefix /none/", "no keys found with the prefix /none/\n", ""),
      ("get --from-key z", "no keys found at or after z\n", ""),
      ("get x y", "no keys found from x up to, but not including, y\n", ""),
      ("get --prefix /none/ > /dev/null", "", ""),
      ("watches", "no background jobs are running\n", ""),
    ])
  func results(line: String, atTerminal: String, inScript: String) async throws {
    #expect(try await feedback(on: line) == atTerminal)
    #expect(try await feedback(on: line, isTerminal: false) == inScript)
  }

  @Test("Under the name etcdctl, a terminal gets etcdctl's output")
  func etcdctl() async throws {
    #expect(try await feedback(on: "del /app/a\nget --prefix /none/", program: .etcdctl) == "1\n")
  }

  @Test("A hint that teaches a command is dim, and appears once in a session")
  func lessons() throws {
    let terminal = try PseudoTerminal.prompt()
    try terminal.wait(for: "etch:memory")
    try terminal.run("watch /other &")
    for (line, lesson) in [("put /a 1 && del /a", "use `undo`"), ("watches", "to stop a job")] {
      #expect(try terminal.run(line).contains("\u{1b}[2m\(lesson)"))
      #expect(try !terminal.run(line).contains(lesson))
    }
    // A note about the result is repeated.
    try terminal.run("put /dir/a 1")
    for _ in 0..<2 { #expect(try terminal.run("del /dir").contains("is a directory")) }
  }
}
