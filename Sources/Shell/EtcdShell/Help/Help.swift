import ShellCore
import ShellTerminal

extension Command {
  static let help = Command(
    "help", aliases: ["?"], group: .session, summary: "Lists the commands, explains one, or prints a manual page",
    parameters: [Parameter("command", .command, optional: true, repeated: true)],
    examples: ["help", "help lease grant", "help @keys", "help scripts"], place: .offline
  ) { invocation in
    let session = invocation.session
    if session.program != .etch,
      let page = EtcdctlHelp(table: session.table, program: session.program).text(for: invocation.words)
    {
      return invocation.showText(page)
    }
    if invocation.words.count == 1, let page = ManualPage.named(invocation.words[0].text) {
      let width = invocation.console.isTerminal ? min(Terminal.size?.columns ?? 80, 100) : 80
      if invocation.format == .ndjson { return invocation.showText(page.markdown) }
      return invocation.console.writeRaw(page.text(width: width, style: invocation.terminalStyle))
    }
    let page = try HelpPage(table: invocation.session.table).text(for: invocation.words)
    invocation.showText(invocation.console.fitted(page))
  }
}
