import ShellCore

extension Command {
  static let options = Command(
    "options", group: .session, summary: "Lists the flags that every command takes",
    details: "A session has set those of the connection at its start. `context` and `use` change them.",
    examples: ["options"], place: .offline
  ) { invocation in
    let table = invocation.session.table
    let isOneShot = invocation.session.mode == .oneShot
    var text = "With every command\n" + HelpPage.table(of: isOneShot ? table.globalFlags : GlobalFlags.everywhere)
    if isOneShot, table.program == .etch {
      text += "\nTo start a prompt or a script\n" + HelpPage.table(of: GlobalFlags.program)
    }
    invocation.report(page: invocation.console.fitted(text))
  }
}
