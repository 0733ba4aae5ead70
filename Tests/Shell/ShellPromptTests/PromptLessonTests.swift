import TestSupport
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellOutput
@testable import ShellPrompt
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite("What the prompt says, and what it gives a pipe", .timeLimit(.minutes(5)))
struct PromptLessonTests {
  /// Returns the output, followed by the notes or the error.
  private func type(_ line: String, at prompt: AnsweredPrompt) async throws -> String {
    let sink = prompt.captured.sink
    let (output, errors) = (sink.output.count, sink.errors.count)
    do {
      try await PromptInterpreter(session: prompt.captured.session).run(typed: line)
    } catch let error as ShellError {
      return error.inOwnWords.text()
    }
    return String(sink.output.dropFirst(output) + sink.errors.dropFirst(errors))
  }

  /// What a program after the command reads.
  private func piped(_ command: String, through program: String = "cat", at prompt: AnsweredPrompt) async throws
    -> String
  {
    let folder = TemporaryFolder()
    _ = try await type("\(command) | \(program) > \(folder.file("out"))", at: prompt)
    return try folder.read("out")
  }

  @Test("A lesson appears once")
  func lessons() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/a/x", "/b/x"])
    #expect(try await type("cat /a/x", at: prompt).contains("running: get /a/x"))
    #expect(try await !type("cat /b/x", at: prompt).contains("running:"))
    #expect(try await type("ll /a", at: prompt).contains("running: ls -l /a"))
    #expect(try await type("ls /a --sort size", at: prompt).contains("running: ls /a --order largest"))
    #expect(try await type("get /a", at: prompt).contains("/a is not a key"))
    #expect(try await type("get /b", at: prompt) == "/b/x\n1\n")
  }

  @Test("\\timing turns the timing on and off")
  func timing() async throws {
    let prompt = try await AnsweredPrompt()
    for isOn in [true, false, true] {
      _ = try await type(#"\timing"#, at: prompt)
      #expect(prompt.captured.session.settings.showsTiming == isOn)
    }
  }

  @Test(
    "The advice leads to the command that does the job",
    arguments: [
      ("foreach t", "| each t"),
      ("ls / | xargs del", "| each NAME del"),
      ("begin", "--atomic"), ("commit", "--atomic"), ("wait", "count(DIRECTORY/)"),
      ("assert version(/a/*) = 0", "count(DIRECTORY/)"),
    ])
  func advice(line: String, expected: String) async throws {
    let text = try await type(line, at: try await AnsweredPrompt())
    #expect(text.contains(expected), "\(text)")
  }

  @Test("A pasted `cat FILE | …` leads to `put KEY < FILE`")
  func localFile() async throws {
    let folder = TemporaryFolder()
    let line = "cat \(try folder.write("1", to: "value")) | wc -c"
    #expect(try await type(line, at: try await AnsweredPrompt()).contains("`put KEY < FILE`"))
  }

  @Test(
    "log gives every reader the same lines", arguments: ["cat", "grep ''", "grep '[^d]'", "grep -v '^$'", "sed ''"])
  func log(program: String) async throws {
    let prompt = try await AnsweredPrompt()
    try await prompt.type("put /c $'a\\nb'\ndel /c")
    #expect(try await piped("log /c", through: program, at: prompt) == "/c@2 PUT a\n/c@2 b\n/c@3 DELETE\n")
  }

  @Test("A piped table has the screen's columns, and - in an empty cell")
  func tables() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/a/d/x", "/a/k"])
    let rows = try await piped("ls -l /a", at: prompt).split(separator: "\n").map { $0.split(separator: " ") }
    #expect(rows == [["-", "-", "-", "-", "-", "1", "/a/d/"], ["1", "3", "-", "-", "-", "-", "/a/k"]])
    #expect(try await piped("member list", at: prompt).contains(" leader"))
    #expect(try await piped("etcdctl member list", at: prompt).contains(", started, "))
  }

  @Test("A line break in a cell doesn't begin a row")
  func lineBreak() {
    let table = FittedTable(piping: Records(["name"], rows: [[.text("a\n  run: b")]]))
    #expect(table.lines.last?.map(\.text).joined() == #"a\n  run: b"#)
  }

  @Test("Tab completes the comparisons of assert")
  func comparisons() async {
    #expect(await Tab.insertions("assert value(/app/p") == ["value(/app/port)"])
    #expect(await Tab.insertions("assert mod(top) > 1 and co") == ["count("])
  }
}
