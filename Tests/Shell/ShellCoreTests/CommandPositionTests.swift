import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellPrompt
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite("Execution, completion and highlighting agree on where a command begins", .timeLimit(.minutes(5)))
struct CommandPositionTests {
  @Test(
    "! runs the rest of the line after any wrapper",
    arguments: [
      "let x =", "time let x =", "let x = time", "repeat 2 let x =", "let x = repeat 1 1ms", "let x = TIME",
      "alias t time\nlet x = t", "let pause = echo 1ms\nlet x = repeat 1 $pause",
    ])
  func systemLine(wrapper: String) async throws {
    let (status, output, errors) = try await runScript("\(wrapper) !echo 'a  b' | tr a c\necho $x\n")
    #expect(status == 0, "\(errors)")
    #expect(output.contains("c  b\n"))
  }

  @Test(
    "assert can expect a program to fail",
    arguments: ["--fails !false", "--fails ! exit 3", "--fails-with status !false", "--fails-with='status 3' !exit 3"])
  func assertion(arguments: String) async throws {
    let (status, _, errors) = try await runScript("assert \(arguments)\n")
    #expect(status == 0, "\(errors)")
  }

  @Test("! is text in an argument", arguments: ["put", "time put", "repeat 1 put", "let r = put", "alias p put\np"])
  func text(command: String) async throws {
    let (_, output, _) = try await runScript("\(command) k !x\nget k\n")
    #expect(output.hasSuffix("k\n!x\n"))
  }

  @Test(
    "A ! takes the rest of the line only where a command can begin",
    arguments: [
      ("time ! 'ls -l' > f", ["time", "!", " 'ls -l' > f"]), ("let x = ! ls -l", ["let", "x", "=", "!", " ls -l"]),
      ("alias l ! 'ls -l' | wc", ["alias", "l", "!", "ls -l", "|", "wc"]),
      ("assert --fails-with !x get k", ["assert", "--fails-with", "!x", "get", "k"]),
      ("assert value(k) != 1", ["assert", "value(k)", "!=", "1"]),
    ])
  func words(line: String, expected: [String]) throws {
    let statements = try Tokenizer.statements(in: line, rule: CommandTable.standard.parser.systemLineRule)
    #expect(statements[0].words.map(\.text) == expected)
  }

  @Test(
    "Tab follows wrappers and flags",
    arguments: [
      ("assert --fails ge", "get"), ("assert --fails-with x get /appl", "/apple"), ("-w json get /appl", "/apple"),
      ("txn -w json put /appl", "/apple"), ("ls -rw js", "json"), ("get --bogus /appl", "/apple"),
    ])
  func completion(line: String, expected: String) async {
    #expect(await Tab.insertions(line) == [expected])
  }

  @Test("A wrapper and its ! are highlighted, and the program's line is not")
  func highlighting() {
    let ranges = Highlighter(translator: Translator(table: .standard)).highlights("time !ls 'a").map(\.range)
    #expect(ranges == [0..<4, 5..<6])
  }

  @Test("A password in a wrapped program's line stays out of the history", arguments: ["time", "let x ="])
  func history(wrapper: String) {
    #expect(SecretFinder(table: .standard).holdsSecret("\(wrapper) !etcdctl --password x get a"))
  }
}
