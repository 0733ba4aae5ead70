@testable import EtcdShell
@testable import ShellCore

/// Writes the manual's page of all commands.
struct CommandReference {
  let table: CommandTable

  var markdown: String {
    var parts = [
      "# Commands", "Every command with its flags and examples.",
      "This page is generated from the command table, like `help COMMAND`. For the server, see `etch serve --help`.",
      (["| Group | Commands |", "|---|---|"] + Command.Group.allCases.map(index)).joined(separator: "\n"),
      "## Flags", "### With every command", list(GlobalFlags.everywhere), "### To connect",
      prose(UsagePage.variables), list(GlobalFlags.connection), "### To start a prompt or a script",
      list(GlobalFlags.program),
    ]
    for group in Command.Group.allCases { parts += ["## " + group.title] + commands(in: group).flatMap(section) }
    // Indented paragraphs in a row share a block.
    return parts.joined(separator: "\n\n").replacing("```\n\n```\n ", with: "\n ") + "\n"
  }

  private func commands(in group: Command.Group) -> [Command] { table.commands.filter { $0.group == group } }

  private func index(_ group: Command.Group) -> String {
    let anchor = group.title.lowercased().replacing(" ", with: "-")
    return "| [\(group.title)](#\(anchor)) | \(commands(in: group).map { "`\($0.name)`" }.joined(separator: ", ")) |"
  }

  private func section(_ command: Command) -> [String] {
    let aliases =
      command.aliases.isEmpty ? "" : " Also: " + command.aliases.map { "`\($0)`" }.joined(separator: ", ") + "."
    // Indented lines are laid out by hand.
    let details = command.details.split(separator: "\n\n").map { paragraph in
      paragraph.hasPrefix(" ") || paragraph.contains("\n ") ? code(String(paragraph)) : prose(String(paragraph))
    }
    return ["### `\(command.usage)`", prose(command.summary) + "." + aliases] + details
      + (command.flags.isEmpty ? [] : [list(command.flags)]) + [code(command.examples.joined(separator: "\n"))]
  }

  private func list(_ flags: [Flag]) -> String {
    flags.map { "- `\($0.usage)`: \(prose($0.explanation))" }.joined(separator: "\n")
  }

  private func code(_ text: String) -> String { "```\n\(text)\n```" }

  /// Escapes Markdown's signs, except in backticks.
  private func prose(_ text: String) -> String {
    text.split(separator: "`", omittingEmptySubsequences: false).enumerated().map { index, part in
      index.isMultiple(of: 2) ? String(part).replacing(#/[\\*<\[~$]|(?m:^[-+>\#])/#) { "\\\($0.0)" } : String(part)
    }.joined(separator: "`")
  }
}
