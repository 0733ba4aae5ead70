import EtcdAPI
import ShellLanguage
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Blocks at the prompt", .timeLimit(.minutes(5)))
struct PromptBlockTests {
  /// - Returns: the questions, the output and the errors.
  @discardableResult
  private func enter(_ line: String, at prompt: AnsweredPrompt, answering answers: String...) async throws -> String {
    let (session, sink) = (prompt.captured.session, prompt.captured.sink)
    let (output, errors) = (sink.output.count, sink.errors.count)
    prompt.person.answers.withLock { $0 = answers }
    var failure = ""
    do {
      try await PromptInterpreter(session: session).run(typed: line)
    } catch {
      failure = ShellError(any: error).text()
    }
    let questions = prompt.person.questions.withLock { exchange(&$0, with: []) }.map { "asked: \($0)\n" }.joined()
    return questions + sink.output.dropFirst(output) + sink.errors.dropFirst(errors) + failure
  }

  @Test("A `for` is previewed, confirmed once, and undone whole")
  func preview() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/t/a", "/t/b", "/t/c"])
    let before = try await prompt.contents
    let loop = "for k in $(keys /t/); do\n  [ $k = /t/c ] && continue\n  put $k $(($(get $k) + 1)); del /t/c\ndone"
    let declined = try await enter(loop, at: prompt, answering: "n")
    #expect(
      declined.contains("overwrite 2") && declined.contains("delete 1") && !declined.contains("OK"), "\(declined)")
    #expect(try await prompt.contents == before)
    #expect(try await enter(loop, at: prompt, answering: "y").ranges(of: "asked:").count == 1)
    #expect(try await prompt.contents == ["/t/a=2", "/t/b=2"])
    try await enter("undo", at: prompt, answering: "y")
    #expect(try await prompt.contents == before)
  }

  @Test("A stored pipeline reads what the typed one has read, and a pattern's names aren't stored as a value")
  func storedPipeline() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/b/a"])
    try await enter("put n $(ls -l /b | cut -c1-99 | wc -w | tr -d ' ' | cut -d, -f1)", at: prompt)
    #expect(try await enter("put v $(get /b/*)", at: prompt).contains("--print-value-only"))
    try await enter("put m $(ls -l /b | cut -d, -f1)", at: prompt)
    #expect(try await enter("i=1; put v {\"id\": $i, \"at\": \"$(date)\"}", at: prompt).contains("expands only"))
    #expect(try await prompt.contents.dropFirst() == ["m=1 B", "n=7"])
    #expect(try await enter("for k in /b/a; do get $k | grep -q x; done", at: prompt).contains("the loop has stopped"))
  }

  @Test("A declined loop leaves the variables as they were")
  func variables() async throws {
    let prompt = try await AnsweredPrompt()
    try await enter("n=1", at: prompt)
    for answer in ["n", "y"] {
      try await enter("for k in a b; do put $k $n; n=$((n+1)); done", at: prompt, answering: answer)
    }
    try await enter("put c $n", at: prompt)
    #expect(try await prompt.contents == ["a=1", "b=2", "c=3"])
  }

  @Test("Its programs run once, and a key that changes during the question is not written")
  func exactly() async throws {
    let prompt = try await AnsweredPrompt(keys: ["a"])
    let folder = TemporaryFolder()
    try await enter("for k in b; do put $k $(echo x | tee -a \(folder.file("log"))); done", at: prompt, answering: "y")
    #expect(try folder.read("log") == "x\n")
    prompt.person.meanwhile.withLock { $0 = { _ = try await prompt.etcd.put(PutRequest("a", "other")) } }
    #expect(try await enter("for k in a b; do del $k; done", at: prompt, answering: "y").contains("in the meantime"))
    #expect(try await prompt.contents == ["a=other", "b=x"])
  }

  @Test("No unknown program runs before the question, and no variable's value is shown in it")
  func beforeTheQuestion() async throws {
    let prompt = try await AnsweredPrompt()
    let folder = TemporaryFolder()
    try await enter("l='joe:hunter2 ann:tiger'", at: prompt)
    let asked = try await enter(
      "for u in $l; do put k $(touch \(folder.file("ran"))); done", at: prompt, answering: "n")
    #expect(asked.contains("for 2 items") && !asked.contains("hunter2"), "\(asked)")
    try await enter("for u in a; do\n!touch \(folder.file("ran")) | put $u\ndone", at: prompt, answering: "n")
    #expect((try? folder.read("ran")) == nil)
    #expect(try await enter("for k in /a/b; do put $(basename $k) 1; done", at: prompt).contains("create 1 key"))
  }

  @Test(
    "Other loops that write ask first",
    arguments: [
      "while ! get b; do put b 1; put c 1; done", "for k in b c; do put $k 1; sleep 0; done",
      "if true; then for k in b c; do txn put $k 1\ndone; fi",
    ])
  func question(loop: String) async throws {
    let prompt = try await AnsweredPrompt()
    #expect(try await enter(loop, at: prompt, answering: "n").contains("cannot preview"))
    #expect(try await prompt.contents == [])
    #expect(try await enter(loop, at: prompt, answering: "y").ranges(of: "asked:").count == 1)
    #expect(try await prompt.contents == ["b=1", "c=1"])
    try await enter("undo", at: prompt, answering: "y")
    #expect(try await prompt.contents == [])
  }

  @Test(arguments: [
    "for k in a; do get $k; done", "for k in a; do del $k --yes; done", "for k in $(keys x); do del $k; done",
  ])
  func noQuestion(loop: String) async throws {
    #expect(try await !enter(loop, at: AnsweredPrompt(keys: ["a"])).contains("asked:"))
  }

  @Test("A previewed loop that fails writes nothing")
  func failure() async throws {
    let prompt = try await AnsweredPrompt(keys: ["a"])
    #expect(try await enter("for k in a b; do mv $k /$k; done", at: prompt).contains("nothing was written"))
    #expect(try await prompt.contents == ["a=1"])
  }

  @Test("An open block continues on the next line, and Ctrl-C ends a loop", arguments: ["xterm", "dumb"])
  func terminal(type: String) throws {
    let terminal = try PseudoTerminal.prompt(environment: ["TERM": type, "NO_COLOR": "1"])
    terminal.type("for i in 1 2\rdo\r  echo round-$((i * 7))\rdone\r")
    try terminal.wait(for: "round-14")
    terminal.type("a=1; echo $((6 * 7)); while true; do a=1; done\r")
    try terminal.wait(for: "42")
    terminal.type("\u{3}")
    try terminal.wait(for: "etch:")
    terminal.type("echo $((a + 98))\r")
    try terminal.wait(for: "99")
  }

  @Test("After an error in a condition, ~/.etchrc still applies its settings")
  func startupFile() async throws {
    let folder = TemporaryFolder()
    try folder.write(
      """
      if [ "$NO_SUCH" = a ]; then
        context prod --endpoints 127.0.0.1:1
      fi
      :set readonly on
      """, to: ".etchrc")
    let terminal = try PseudoTerminal.prompt(environment: ["HOME": folder.path, "NO_COLOR": "1"])
    #expect(try terminal.run("put a 1").contains("read-only"))
    let output = try await folder.bash("HOME=$PWD etch --context prod get a")
    #expect(output.errorText.contains("cannot be defined in a list or block"), "\(output)")
  }

  @Test("A block is one entry in the history, and ~/.etchrc takes blocks too")
  func history() throws {
    let folder = TemporaryFolder()
    try folder.write("if true; then\n  n=20\nfi\n", to: ".etchrc")
    let terminal = try PseudoTerminal.prompt(environment: ["HOME": folder.path, "NO_COLOR": "1"])
    terminal.type("if true; then\rn=$((n + 1))\recho is-$n\rfi\r")
    try terminal.wait(for: "is-21")
    try terminal.wait(for: "etch:")
    terminal.type("\u{1b}[A\r")
    try terminal.wait(for: "is-22")
  }
}
