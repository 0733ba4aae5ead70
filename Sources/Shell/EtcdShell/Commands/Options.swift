import ShellCore

extension Command {
  static let options = Command(
    "options", group: .session, summary: "Lists the flags that every command takes",
    details: "A session has set those of the connection at its start. `context` and `use` change them.",
    examples: ["options"], place: .offline
  ) { invocation in
    let session = invocation.session
    var groups = [GlobalFlags.commonGroup]
    if session.mode == .oneShot {
      groups = session.program == .etch ? GlobalFlags.groups : groups + GlobalFlags.connectionGroups
    }
    invocation.report(page: HelpLayout(for: invocation.console).lists(of: groups))
  }
}
