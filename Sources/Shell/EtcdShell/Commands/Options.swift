import ShellCore

extension Command {
  static let options = Command(
    "options", group: .session, summary: "Lists the flags that every command takes",
    details: "A session has set those of the connection at its start. `context` and `use` change them.",
    examples: ["options"], place: .offline
  ) { invocation in
    let flags = invocation.session.mode == .oneShot ? invocation.session.table.globalFlags : GlobalFlags.everywhere
    invocation.showText("The following options can be passed to any command:\n\n\(HelpPage.table(of: flags))")
  }
}
