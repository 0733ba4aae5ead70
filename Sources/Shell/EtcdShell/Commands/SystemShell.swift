import ShellCore
import ShellLanguage

extension Command {
  static let system = Command(
    "!", group: .session, summary: "Runs a line in the system's shell", parameters: [Parameter("line", .text)],
    details: """
      Passes everything after the ! to `sh` as typed: quotes, pipes, redirections and variables are that shell's.
      `let day = !date +%F` keeps what the line prints.
      """,
    examples: ["!ls | head -n 3"], effects: .runsPrograms, place: .session, syntax: .literal
  ) { invocation in
    invocation.console.flush()
    let status = try await invocation.session.run(
      SystemLine(invocation.words[0].text), printingOn: invocation.divertedOutput)
    if status != 0 { throw ShellError("exit status \(status)", status: status) }
  }
}
