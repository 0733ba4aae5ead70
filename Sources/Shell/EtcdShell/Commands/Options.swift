import ShellHelp
import ShellCore
import ShellFlags

extension Command {
  static let options = Command(
    "options", group: .session, summary: "Lists the global flags",
    details: """
      In a session, lists the flags that every command accepts. Run `etch options` from your system shell to also see
      the flags for connections, embedded nodes and scripts. To change the connection of a running session, run
      `connect` or `use`.
      """,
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
