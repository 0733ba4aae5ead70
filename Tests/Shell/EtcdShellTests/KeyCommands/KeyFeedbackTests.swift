import EtcdServer
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage

@Suite("Key commands tell a person what happened, and keep their output for scripts", .timeLimit(.minutes(2)))
struct KeyFeedbackTests {
  /// Runs lines on a store with three keys, and returns the output followed by the notes and the error.
  private func run(_ lines: String, isTerminal: Bool = true, program: ProgramName = .etch) async throws -> String {
    let etcd = try EtcdNode.boot()
    for statement in try Tokenizer.statements(in: "put /app/a 1\nput /app/b 2\nput rel/dir/c 3") {
      try await CapturedSession(etcd).session.run(statement)
    }
    let captured = CapturedSession(etcd, isTerminal: isTerminal, program: program)
    var failure = ""
    do {
      for statement in try Tokenizer.statements(in: lines) { try await captured.session.run(statement) }
    } catch {
      failure = captured.session.describe(ShellError(any: error)) + "\n"
    }
    captured.session.console.flush()
    await captured.session.end()
    return captured.sink.output + captured.sink.errors + failure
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
    #expect(try await run(line) == atTerminal)
    #expect(try await run(line, isTerminal: false) == inScript)
  }

  @Test("Under the name etcdctl, a terminal gets etcdctl's output")
  func etcdctl() async throws {
    #expect(try await run("del /app/a\nget --prefix /none/", program: .etcdctl) == "1\n")
  }

  @Test("find lists matching directories, and offers a command if there are too many")
  func directories() async throws {
    let puts = (1...6).map { "put /\($0)/db/k 1\n" }.joined()
    let expected = "6 directories match: /1/db/ /2/db/ /3/db/ /4/db/ /5/db/ … and 1 more\n  run: find db/\n"
    #expect(try await run(puts + "find db").hasSuffix(expected))
  }

  @Test(
    "A suggested command keeps --dry-run, and works in the current directory",
    arguments: [
      ("get /app", "get --prefix /app/"), ("mv /app /web --dry-run", "mv -r --dry-run /app /web"),
      ("cd rel\ndel dir", "del --prefix ./dir/"), ("diff --prefix '/a b'", "diff --prefix --rev -1 '/a b'"),
      ("revert --prefix /app/", "log --prefix /app/"),
    ])
  func suggestions(lines: String, command: String) async throws {
    #expect(try await run(lines).hasSuffix("\n  run: \(command)\n"))
  }

  @Test("diff has the flags of import, but does not claim to delete keys")
  func diffFlags() throws {
    let diff = try #require(CommandTable.standard["diff"])
    let importing = try #require(CommandTable.standard["import"])
    let missing = Set(importing.flags.map(\.name)).subtracting(diff.flags.map(\.name))
    #expect(missing == ["dry-run", "yes"])
    let prune = try #require(diff.flags.first { $0.name == "prune" })
    #expect(prune.summary.contains("nothing is deleted"))
  }
}
