import TestSupport
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite("No line runs in part and silently succeeds", .timeLimit(.minutes(10)))
struct SeparatorTests {
  private func run(_ lines: String, in mode: Session.Mode = .script) async throws -> (Stage.Outcome, keys: Set<String>)
  {
    let stage = try await Stage(for: .named("get"), mode: mode)
    let outcome = await stage.run(lines)
    let keys = Set(try await stage.contents().keys).subtracting(Stage.keys)
    await stage.session.end()
    return (outcome, keys)
  }

  @Test(
    "An operator after a program's arguments ends the command, as in Bash",
    arguments: [
      "lock /l -- true && put /a 1", "lock /l true && put /a 1", "time lock /l -- true a; put /a 1",
      "alias p put /a 1\nlock /l -- true && p", "lock /l -- true a && \\\n put /a 1",
    ],
    [Session.Mode.script, .prompt])
  func afterProgram(line: String, mode: Session.Mode) async throws {
    #expect(try await run(line, in: mode).keys == ["/a"])
  }

  @Test(
    "An operator that would go to a program or to echo is refused",
    arguments: [
      "alias l lock /l -- true && put /a 1\nl", "v=$(lock /l -- true && put /a 1)",
      "lock /l -- true v1 || del /app/port",
      "let v = echo a || del /app", "echo a && b", "echo done; next step",
    ],
    [Session.Mode.script, .prompt])
  func refused(line: String, mode: Session.Mode) async throws {
    let outcome = try await run(line, in: mode).0
    #expect(outcome.status != 0 && outcome.requests.isEmpty && outcome.output.isEmpty, "\(outcome)")
  }

  @Test(
    "A quoted operator is text",
    arguments: [
      "lock /l -- true '&&' put", #"lock /l -- true \&\&"#, "echo 'a && put /a 1'",
      "txn get /app; get /top", "alias g echo a && get /app",
    ])
  func text(line: String) async throws {
    let (outcome, keys) = try await run(line)
    #expect(outcome.status == 0 && keys.isEmpty && outcome.errors.isEmpty, "\(outcome)")
  }

  @Test(
    "After a final operator for the system shell, no further line runs",
    arguments: [
      "!true &&", "!false||", "!echo a | # why", "let v = !true &&", "time !true ||", "get /top | cat&&",
      "!true \\\n  &&", "!true &&\n!true &&",
    ])
  func unfinished(line: String) async throws {
    let (outcome, keys) = try await run(":set keep-going on\n\(line)\nput /after 1")
    #expect(outcome.status == 128 && keys.isEmpty, "\(outcome)")
  }

  @Test(
    "A backslash continues a line for the system shell",
    arguments: [
      ("let v = !echo a \\\n  b", "a b"), ("let v = !echo a\\\r\nb\r", "ab"), ("let v = !true && \\\n echo a", "a"),
      ("let v = !echo a # \\", "a"), ("let v = !echo a \\\n", "a"), ("let v = !echo '&&' a\\|", "&& a|"),
    ],
    [Session.Mode.script, .prompt])
  func continued(example: (line: String, value: String), mode: Session.Mode) async throws {
    let outcome = try await run("\(example.line)\nlet v", in: mode).0
    #expect(outcome.status == 0 && outcome.output == example.value + "\n", "\(outcome)")
  }

  @Test(
    "The check of a pipeline leaves nested quotes and arithmetic as they are",
    arguments: [
      (#""$(echo '[[' | grep -cE "a|.")""#, "1"), (#""$((1+1)) $(echo "a|b")""#, "2 a|b"),
      ("$((1|2)) $(((1)|4))", "3 5"),
      (#""$(case a in a) echo "y|z";; esac)""#, "y|z"), (#""$(echo "a|b")""#, "a|b"), ("`echo a | tr a b`", "b"),
      ("${none:-$((4|2))}", "6"),
      (#""`echo "a|b"`""#, "a|b"), (#""${none:-"a|b"}""#, "a|b"), ("$((1)) ${none:-'}'|b}", "1 }|b"),
    ])
  func checked(arguments: String, expected: String) async throws {
    let outcome = try await run("let v = !echo \(arguments) | cat\nlet v").0
    #expect(outcome.status == 0 && outcome.output == expected + "\n", "\(outcome)")
    let stored = try await run("get /app/port | echo \(arguments) | cat | put /a\nget /a").0
    #expect(stored.status == 0 && stored.output.contains("/a\n\(expected)\n"), "\(stored)")
  }

  @Test(
    "A failure in a block or a default value counts, unless the piped command itself has 2>/dev/null",
    arguments: [
      ("echo ${none:-$(false | cat)}", 1), ("echo ${none:-$(echo a | cat)|b}", 0), ("{ true 2>/dev/null; false; }", 1),
      ("{ true; false; } 2>/dev/null", 0),
    ])
  func silenced(block: String, status: Int32) async throws {
    #expect(try await run("!\(block) | cat >/dev/null").0.status == status)
  }

  @Test("A file that ends after the backslash runs no part of that line", arguments: ["", "\n", "\r\n"])
  func truncated(ending: String) async throws {
    let outcome = try await runScript("let v = !echo a \\" + ending)
    #expect(outcome.status == 128 && outcome.errors.contains("ends with a backslash"), "\(outcome)")
  }

  @Test("Generated lines are continued exactly if sh continues them")
  func likeShell() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let pieces = [
      "a", " ", " ", #"\\"#, #"\'"#, #"\""#, "'\"'", #"'\'"#, #""'""#, #""\"""#, "#", " #", #"\#"#, #"\ "#, "'#'",
      "${#}",
      #""$(echo "'")""#, #""$(echo '"')""#, "$(echo a)", #"" #""#, "`echo a`", "\\\n",
    ]
    let lines = (0..<TestTier.count(everyday: 200, merge: 1000)).map { _ in
      ": " + (0..<Int.random(in: 0...5, using: &random)).map { _ in pieces.randomElement(using: &random)! }.joined()
        + "\\"
    }.filter { !$0.contains(/#.*\n/) }  // The line after a comment would be a command of its own.
    // If sh joins the lines, `echo` is only an argument of `:`.
    let output = try await runInShell(
      "sh <<'END'\n" + lines.map { "\($0)\n echo -n ended\necho ." }.joined(separator: "\n") + "\nEND")
    let endings = output.text.split(separator: "\n")
    try #require(endings.count == lines.count, "\(output)")
    for (line, ending) in zip(lines, endings) {
      let statements = try Tokenizer.statements(in: "!\(line)\n echo -n ended\n")
      #expect(statements.count == (ending == "." ? 1 : 2), "\(line)")
    }
  }
}
