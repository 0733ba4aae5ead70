import Scripting
import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  static let source = Command(
    "source", group: .session, summary: "Runs the commands in a file", parameters: [Parameter("file", .file)],
    details: """
      The commands run in the current session and can change its settings. Execution stops at the first error, unless
      you have run `:set keep-going on`.

      A relative path is looked up in the local working directory first, and then in the directory of the calling
      script.
      """,
    examples: ["source setup.etch"], effects: .runsLines, place: .session
  ) { invocation in
    let word = invocation.words[0]
    let session = invocation.session
    let reader = try session.reader(sourcing: word)
    let verdict = await ScriptCheck(before: session).run([reader])
    if verdict != ExitStatus.success { throw ExitAfterReport(status: verdict, summary: session.script.lastFailure) }
    // The -w flag of `source` applies to the commands in the file.
    let previousFormat = session.settings.format
    let format = invocation.given(GlobalFlags.format)
    if let format { session.change { $0.format = format } }
    defer { if format != nil { session.change { $0.format = previousFormat } } }
    let status = try await ScriptRunner(
      session: session, reader: reader, output: invocation.divertedOutput, isSourced: true
    ).run()
    if session.mode == .prompt, reader.unreadLineCount > 0 {
      invocation.console.writeErrorLine("the rest of \(word.shown) was not run")
    }
    if status != ExitStatus.success { throw ExitAfterReport(status: status, summary: session.script.lastFailure) }
  }
}
