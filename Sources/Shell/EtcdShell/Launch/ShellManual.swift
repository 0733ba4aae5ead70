import Roff
import ShellCore
import ShellLanguage

/// The manual page etch(1), written from the command table.
struct ShellManual {
  let table: CommandTable

  var text: String {
    var page = ManPage("etch", section: 1, source: "etch \(Version.etch)", summary: "the shell for etcd")
    page.section("SYNOPSIS")
    for (line, explanation) in UsagePage.synopsis { page.item(line, explanation) }
    page.section("OPTIONS")
    for group in GlobalFlags.groups {
      page.subsection(group.title)
      for flag in group.flags { page.item(flag.usage, flag.explanation) }
    }
    page.section("COMMANDS")
    for group in Command.Group.allCases {
      page.subsection(group.title)
      for command in table.commands where command.group == group { add(command, to: &page) }
    }
    page.section("ENVIRONMENT")
    page.paragraphs(UsagePage.variables)
    page.item("ETCH_HISTORY", "The file for the prompt's history. If it is empty, no lines are saved.")
    page.section("FILES")
    page.item("~/.etch_history", "The lines typed at the prompt, unless ETCH_HISTORY is set.")
    page.item("~/.etchrc", "Lines that run at the start of every prompt: contexts, aliases, settings.")
    page.section("EXIT STATUS")
    for (status, meaning) in Self.statuses { page.item("\(status)", meaning) }
    page.section("SEE ALSO")
    page.paragraphs("etch-serve(8)")
    return page.text
  }

  private func add(_ command: Command, to page: inout ManPage) {
    page.item(command.usage, command.summary)
    page.indented { page in
      if !command.details.isEmpty { page.paragraphs(command.details) }
      for flag in command.flags { page.item(flag.usage, flag.explanation) }
      if !command.examples.isEmpty { page.example(command.examples.joined(separator: "\n")) }
    }
  }

  private static let statuses = [
    (ExitStatus.success, "The command was carried out."),
    (ExitStatus.error, "The command failed, or there is no such command or flag."),
    (ExitStatus.badConnection, "No connection, or a wrong flag for it."),
    (ExitStatus.invalidInput, "The input could not be used."),
    (ExitStatus.badFeature, "The output format is not supported, or (v2 commands) a key is missing or exists."),
    (ExitStatus.interrupted, "Interrupted, or the cluster is unhealthy."),
    (ExitStatus.io, "A file could not be read or written."),
    (ExitStatus.badArguments, "Wrong words or flags for the command."),
  ]
}
