import ShellCore
import ShellLanguage
import SystemShell

extension Command {
  static let system = Command(
    "!", group: .session, summary: "Runs a command in the system shell",
    parameters: [Parameter("line", .text)],
    details: """
      Everything after the ! goes to Bash, or to `sh` if Bash is not installed. That shell interprets any quotes,
      pipes, redirections and variables. Each line gets a new shell, so write `!cd build && make` on one line. To store
      the output in a variable, write `day=$(date +%F)`, or `let n = !ls *.json | wc -l` for other shell syntax.

      In a script, `!PROGRAM &` runs a program in the background. `!wait` waits for all such programs. The script fails if
      one of them fails.
      """,
    examples: ["!ls | head -n 3"], effects: .runsPrograms, place: .session, syntax: .literal
  ) { invocation in
    invocation.console.flush()
    let line = SystemLine(invocation.words[0].text)
    let status = try await invocation.session.run(
      line, printingOn: invocation.divertedOutput, isCondition: invocation.context.wantsAnswer)
    guard status != ExitStatus.success else { return }
    let remedy = status == ExitStatus.commandNotFound ? invocation.session.remedy(forMissingProgramIn: line) : nil
    var error = ShellError("exit status \(status)", remedy: remedy, status: status)
    error.isNo = line.isNo(status)
    throw error
  }
}
