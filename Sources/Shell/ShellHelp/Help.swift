import ShellCore
import ShellOutput
import ShellTerminal

extension Command {
  package static let help = Command(
    "help", aliases: ["?"], group: .session, summary: "Shows help for a command, a manual page or a term",
    parameters: [Parameter("command", .command, optional: true, repeated: true)],
    details: """
      Specify a command, a group of commands such as @keys, or the name of a manual page. Any other text is looked up in
      the glossary and searched for in the commands and the manual, as in `help quorum` or `help certificate expiry`.
      To read one section of a page, add words from its heading, as in `help language variables`.
      You can also look up a flag (`help --ssh`), a setting (`help pager`), the code of a health finding
      (`help slow-disk`), or the pasted text of an error from etcd (`help "etcdserver: no leader"`).

      At a terminal, `help` without an argument lists only the most common commands. `help all` lists every command and
      manual page.
      """,
    examples: ["help", "help all", "help lease grant", "help @keys", "help scripts"], place: .offline
  ) { invocation in
    let session = invocation.session
    if session.program != .etch,
      let page = EtcdctlHelp(table: session.table, program: session.program).text(for: invocation.words)
    {
      return invocation.report(page: page)
    }
    let layout = HelpLayout(for: invocation.console)
    if let page = ManualPage.selected(by: invocation.words.map(\.text)) {
      return invocation.report(["text": .text(page.markdown)]) {
        invocation.console.writeRaw(page.text(width: layout.width, style: invocation.terminalStyle))
      }
    }
    let isBrief = invocation.console.isTerminal && !invocation.printsFields
    if isBrief, invocation.words.isEmpty {
      return invocation.report(page: invocation.console.fitted(FirstHelp(session: session).text))
    }
    let page = HelpPage(
      table: session.table, layout: layout, listsCommonFlags: !isBrief,
      serveFlags: session.localNodes.serveFlags)
    invocation.report(page: try page.text(for: invocation.words))
  }
}
