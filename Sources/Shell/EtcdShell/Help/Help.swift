import ShellCore
import ShellOutput
import ShellTerminal

extension Command {
  static let help = Command(
    "help", aliases: ["?"], group: .session, summary: "Lists the commands, explains one, or prints a manual page",
    parameters: [Parameter("command", .command, optional: true, repeated: true)],
    details: "At a terminal, `help` alone shows the commands to begin with, and `help all` every one.",
    examples: ["help", "help all", "help lease grant", "help @keys", "help scripts"], place: .offline
  ) { invocation in
    let session = invocation.session
    if session.program != .etch,
      let page = EtcdctlHelp(table: session.table, program: session.program).text(for: invocation.words)
    {
      return invocation.report(page: page)
    }
    if invocation.words.count == 1, let page = ManualPage.named(invocation.words[0].text) {
      let width = invocation.console.isTerminal ? min(Terminal.size?.columns ?? 80, 100) : 80
      return invocation.report(["text": .text(page.markdown)]) {
        invocation.console.writeRaw(page.text(width: width, style: invocation.terminalStyle))
      }
    }
    let isBrief = invocation.console.isTerminal && !invocation.printsFields
    let page =
      isBrief && invocation.words.isEmpty
      ? FirstHelp(session: session).text
      : try HelpPage(table: session.table, listsCommonFlags: !isBrief).text(for: invocation.words)
    invocation.report(page: invocation.console.fitted(page))
  }
}
