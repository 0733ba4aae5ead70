import ShellCore
import ShellLanguage

/// Help text, generated from the command table.
struct HelpPage {
  let table: CommandTable
  /// False to leave the flags that every command takes out of a command's page.
  var listsCommonFlags = true

  /// The word after `help` that asks for the full list.
  static let all = "all"

  /// Help for all commands, a group (`@keys`), a family (`lease`), or one command.
  func text(for words: [Word]) throws(ShellError) -> String {
    guard let first = words.first else { return overview() }
    let name = words.map(\.text).joined(separator: " ")
    if [Self.all, "commands"].contains(name.lowercased()) { return overview() }
    if name.hasPrefix("@") {
      let typed = String(name.dropFirst()).lowercased()
      guard let group = Command.Group(rawValue: typed) else {
        let names = Command.Group.allCases.map { "@" + $0.rawValue }
        throw .badArguments("no group \(first.shown)", remedy: "there are: \(names.joined(separator: " "))", at: first)
      }
      return section(group)
    }
    if let command = table[name] { return page(command) }
    let family = words.count == 1 ? table.family(name) : []
    if !family.isEmpty { return list(family) }
    if words.count > 1, !table.family(first.text).isEmpty {
      throw CommandTable.notInFamily(first.text, table.family(first.text), words[1], first)
    }
    let found = HelpSearch(table: table).answers(for: words)
    if !found.isEmpty {
      return "no command \(name); these may help:\n" + Self.list(found.map { ($0.name, $0.summary) })
        + "\nhelp NAME explains one.\n"
    }
    throw table.unknownCommand(first)
  }

  func overview() -> String {
    Command.Group.allCases.map(section).filter { !$0.isEmpty }.joined(separator: "\n")
      + "\nManual\n" + Self.list(ManualPage.all.map { ($0.name, $0.summary) })
      + "\nhelp COMMAND and help PAGE explain more; help @\(Command.Group.keys.rawValue) lists one group;\nhelp WORD searches, as in help backup; Tab completes.\n"
  }

  private func section(_ group: Command.Group) -> String {
    let commands = table.commands.filter { $0.group == group }
    return commands.isEmpty ? "" : "\(group.title)\n" + list(commands)
  }

  private func list(_ commands: [Command]) -> String { Self.list(commands.map { ($0.name, $0.summary) }) }

  private static func list(_ rows: [(name: String, summary: String)]) -> String {
    let width = rows.map(\.name.count).max() ?? 0
    return rows.map { "  \(pad($0.name, width))  \($0.summary)\n" }.joined()
  }

  private func page(_ command: Command) -> String {
    var text = "\(command.name) - \(command.summary)\n\nusage: \(command.usage)\n"
    if !command.aliases.isEmpty { text += "also:  \(command.aliases.joined(separator: ", "))\n" }
    if !command.details.isEmpty { text += "\n\(command.details)\n" }
    if !command.flags.isEmpty { text += "\nFlags\n" + Self.table(of: command.flags) }
    if listsCommonFlags { text += "\nWith every command\n" + Self.table(of: GlobalFlags.everywhere) }
    if !command.examples.isEmpty {
      text += "\nExamples\n" + command.examples.map { "  \($0.replacing("\n", with: "\n  "))\n" }.joined()
    }
    return text
  }

  static func table(of flags: [Flag]) -> String {
    let left = flags.map { ($0.shorthand == nil ? "    " : "") + $0.usage }
    let width = left.map(\.count).max() ?? 0
    return zip(left, flags).map { "  \(pad($0, width))  \($1.explanation)\n" }.joined()
  }

  static func pad(_ text: String, _ width: Int) -> String {
    text + String(repeating: " ", count: max(0, width - text.count))
  }
}
