import ShellCore
import ShellLanguage
import SystemShell

extension Command {
  static let system = Command(
    "!", group: .session, summary: "Runs a command in the system shell",
    parameters: [Parameter("line", .text)],
    details: """
      Everything after the ! is passed unchanged to `sh`, which interprets any quotes, pipes, redirections and
      variables. To store the output in a variable, use `let`, as in `let day = !date +%F`.

      In a script, `!PROGRAM &` runs a program in the background. `!wait` waits for all such programs. The script fails if
      one of them fails.
      """,
    examples: ["!ls | head -n 3"], effects: .runsPrograms, place: .session, syntax: .literal
  ) { invocation in
    invocation.console.flush()
    let line = SystemLine(invocation.words[0].text)
    let status = try await invocation.session.run(line, printingOn: invocation.divertedOutput)
    guard status != ExitStatus.success else { return }
    let remedy = status == ExitStatus.commandNotFound ? invocation.session.remedy(forMissingProgramIn: line) : nil
    throw ShellError("exit status \(status)", remedy: remedy, status: status)
  }
}
