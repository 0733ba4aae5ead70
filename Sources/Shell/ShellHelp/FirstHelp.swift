import ShellCore

/// The text of `help` at a terminal: the most common commands, and how to find the others. With the line that asked
/// for it and the next prompt, it fits on a screen of 80x24.
struct FirstHelp {
  let session: Session

  var text: String {
    let titleWidth = 9
    let nameWidth = 15
    let lines = sections.flatMap { title, commands in
      commands.compactMap { session.table[$0] }.filter(isAvailable).enumerated().map { index, command in
        HelpLayout.pad(index == 0 ? title : "", titleWidth) + HelpLayout.pad(command.name, nameWidth) + command.summary
          + "\n"
      }
    }
    return lines.joined() + """

      help put      explains a command    help all              lists everything
      help backup   searches all help     help getting-started  shows the tutorial
      help @leases  lists a group (also \(groups.map { "@" + $0.rawValue }.joined(separator: " ")))

      """
  }

  private var sections: [(title: String, commands: [String])] {
    // List `lab` commands instead of membership changes, because an embedded cluster is mainly for injecting faults.
    let members = session.node.isEmbedded ? ["lab kill", "lab start"] : ["member add", "member remove"]
    return [
      ("Keys", ["get", "put", "del", "ls", "browse", "edit", "log", "diff", "undo"]),
      ("Watches", ["watch", "unwatch"]),
      ("Members", ["member list"] + members),
      ("Health", ["status", "health", "top"]),
    ]
  }

  private var groups: [Command.Group] {
    let others: [Command.Group] = [.locks, .auth, .maintenance, .session, .lab]
    return others.filter { group in session.table.commands.contains { $0.group == group && isAvailable($0) } }
  }

  private func isAvailable(_ command: Command) -> Bool { (try? Guards(of: session).checkPlace(of: command)) != nil }
}
