import ShellCore
import ShellLanguage

extension Command {
  static let source = Command(
    "source", group: .session, summary: "Runs the commands in a file", parameters: [Parameter("file", .file)],
    details: """
      The lines run in this session and may change its settings. Stops at the first error, unless keep-going is on
      (:set keep-going on).
      """,
    examples: ["source setup.etch"], effects: .runsLines, place: .session
  ) { invocation in
    let word = invocation.words[0]
    let session = invocation.session
    guard session.inputDepth < 20 else {
      throw ShellError("\(word.shown) sources itself: 20 files are already open", at: word)
    }
    let reader: ScriptReader
    do throws(ShellError) {
      reader = try ScriptReader.file(word.text)
    } catch {
      throw ShellError(error.message, status: error.status, at: word)
    }
    let status = try await ScriptRunner(
      session: session, reader: reader, output: invocation.divertedOutput, isSourced: true
    ).run()
    if session.conventions.givesAdvice, reader.unreadLineCount > 0 {
      invocation.console.writeErrorLine("the rest of \(word.shown) was not run")
    }
    if status != ExitStatus.success { throw ExitAfterReport(status: status, message: session.script.lastMessage) }
  }
}
