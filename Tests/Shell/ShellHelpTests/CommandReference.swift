@testable import EtcdShell
@testable import ShellHelp
@testable import ShellCore
@testable import ShellFlags

/// Writes the manual's page of all commands.
struct CommandReference {
  private let table: CommandTable
  /// The flags that several commands describe identically. No two have the same name, so a name identifies one.
  private var sharedFlags: [Flag] = []

  private static let minimumUsesToShare = 2

  init(table: CommandTable) {
    self.table = table
    let flags = table.commands.flatMap(\.flags).filter { !GlobalFlags.all.contains(where: $0.hasSameHelp) }
    for (_, namesakes) in Dictionary(grouping: flags, by: \.name).sorted(by: { $0.key < $1.key }) {
      func uses(of flag: Flag) -> Int { namesakes.count(where: flag.hasSameHelp) }
      if let commonest = namesakes.max(by: { uses(of: $0) < uses(of: $1) }),
        uses(of: commonest) >= Self.minimumUsesToShare
      {
        sharedFlags.append(commonest)
      }
    }
  }

  var markdown: String {
    var parts = [
      "# Commands", "Every command with its flags and examples.",
      "This page is generated from the command table, like `help COMMAND`. For the server, see `etch serve --help`.",
      (["| Group | Commands |", "|---|---|"] + Command.Group.allCases.map(index)).joined(separator: "\n"),
      "## Flags", prose(UsagePage.variables),
    ]
    for group in GlobalFlags.groups { parts += ["### " + group.title, list(group.flags)] }
    parts += ["### Shared flags", "These flags mean the same in every command that lists them.", list(sharedFlags)]
    for group in Command.Group.allCases { parts += ["## " + group.title] + commands(in: group).flatMap(section) }
    return parts.joined(separator: "\n\n") + "\n"
  }

  private func commands(in group: Command.Group) -> [Command] { table.commands.filter { $0.group == group } }

  private func index(_ group: Command.Group) -> String {
    let anchor = group.title.lowercased().replacing(" ", with: "-")
    return "| [\(group.title)](#\(anchor)) | \(commands(in: group).map { "`\($0.name)`" }.joined(separator: ", ")) |"
  }

  private func section(_ command: Command) -> [String] {
    let aliases =
      command.aliases.isEmpty ? "" : " Alias: " + command.aliases.map { "`\($0)`" }.joined(separator: ", ") + "."
    // Indented lines are laid out by hand.
    let details = command.details.split(separator: "\n\n").map { paragraph in
      if let first = table.commands.first(where: { $0.details.hasSuffix("\n\n" + paragraph) }),
        first.name != command.name
      {
        return "See also `\(first.name)`."
      }
      return paragraph.hasPrefix(" ") || paragraph.contains("\n ") ? code(String(paragraph)) : prose(String(paragraph))
    }
    var parts = ["### `\(command.usage)`", prose(command.summary) + "." + aliases]
    parts.append(code(command.examples.joined(separator: "\n")))
    // Consecutive indented paragraphs share a block.
    parts.append(details.joined(separator: "\n\n").replacing("```\n\n```\n ", with: "\n "))
    parts.append(list(command.flags.filter { !isShared($0) }))
    let shared = command.flags.filter(isShared).map { "`--\($0.name)`" }
    if !shared.isEmpty { parts.append("[Shared flags](#flags): \(shared.joined(separator: ", ")).") }
    return parts.filter { !$0.isEmpty }
  }

  private func isShared(_ flag: Flag) -> Bool { (sharedFlags + GlobalFlags.all).contains(where: flag.hasSameHelp) }

  private func list(_ flags: [Flag]) -> String {
    flags.map { "- `\($0.usage)`: \(prose($0.explanation))" }.joined(separator: "\n")
  }

  private func code(_ text: String) -> String { "```\n\(text)\n```" }

  /// Escapes Markdown's special characters, except in backticks.
  private func prose(_ text: String) -> String {
    text.split(separator: "`", omittingEmptySubsequences: false).enumerated().map { index, part in
      index.isMultiple(of: 2) ? String(part).replacing(#/[\\*<\[~$]|(?m:^[-+>\#])/#) { "\\\($0.0)" } : String(part)
    }.joined(separator: "`")
  }
}

extension Flag {
  fileprivate func hasSameHelp(as other: Flag) -> Bool {
    name == other.name && usage == other.usage && explanation == other.explanation
  }
}
