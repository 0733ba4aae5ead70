import ShellCore

/// The text of `help` at a terminal: the commands to begin with, and the ways to all others. With the line that asked
/// for it and the next prompt, it fits on a screen of 80x24.
struct FirstHelp {
  let session: Session

  var text: String {
    let lines = sections.flatMap { title, commands in
      commands.filter(applies).enumerated().map { index, command in
        HelpPage.pad(index == 0 ? title : "", 9) + HelpPage.pad(command.name, 15) + command.summary + "\n"
      }
    }
    return lines.joined() + """

      help put      explains a command      help all    lists all commands and pages
      help backup   searches by purpose     help shell  is a tour of the prompt
      help @leases  lists a group; so do \(groups.map { "@" + $0.rawValue }.joined(separator: " "))

      """
  }

  private var sections: [(title: String, commands: [Command])] {
    // A single embedded node takes no members, and the nodes of a lab are there to be broken.
    let members: [Command] = session.node.isEmbedded ? [.labKill, .labStart] : [.memberAdd, .memberRemove]
    return [
      ("Keys", [.get, .put, .del, .ls, .browse, .edit, .log, .diff, .undo]),
      ("Watches", [.watch, .unwatch]),
      ("Members", [.memberList] + members),
      ("Health", [.status, .health, .top]),
    ]
  }

  private var groups: [Command.Group] {
    let others: [Command.Group] = [.locks, .auth, .maintenance, .session, .lab]
    return others.filter { group in session.table.commands.contains { $0.group == group && applies($0) } }
  }

  private func applies(_ command: Command) -> Bool { (try? Guards(of: session).checkPlace(of: command)) != nil }
}
