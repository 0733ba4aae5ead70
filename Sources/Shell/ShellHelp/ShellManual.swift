import Roff
import ShellCore
import ShellFlags

/// The manual page etch(1), written from the command table.
struct ShellManual {
  let table: CommandTable

  var text: String {
    var page = ManPage("etch", section: 1, source: "etch \(Version.etch)", summary: "the shell for etcd")
    page.section("SYNOPSIS")
    for (line, explanation) in UsagePage.synopsis { page.item(line, explanation) }
    page.section("DESCRIPTION")
    page.paragraphs(
      """
      etch is an interactive shell for etcd. It runs etcdctl's commands on a remote cluster or on an embedded one. For a \
      tutorial, run `etch help getting-started`.
      """)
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
    page.item("ETCH_HISTORY", "The path of the command history file. Set it to an empty string to save no history.")
    page.item("ETCH_LOCAL_ROOT", "The directory under which --local looks for configuration files, instead of /.")
    page.section("FILES")
    page.item("~/.etch_history", "The default command history file.")
    page.item("~/.etchrc", "The startup file. Its commands run whenever you open the prompt.")
    page.section("EXIT STATUS")
    for row in Self.statuses { page.item(row[0], row[1]) }
    page.section("SEE ALSO")
    page.paragraphs("etch-serve(8)")
    return page.text
  }

  private func add(_ command: Command, to page: inout ManPage) {
    page.item(command.usage, command.summary)
    page.indented { page in
      if !command.details.isEmpty { page.paragraphs(command.details) }
      for flag in command.flags { page.item(flag.usage, flag.explanation) }
      if !command.examples.isEmpty {
        page.paragraphs("Examples of \(command.name):")
        page.example(command.examples.joined(separator: "\n"))
      }
    }
  }

  /// The exit statuses and their meanings, from the table in the manual's page on scripts.
  private static var statuses: ArraySlice<[String]> {
    let blocks = MarkdownBlock.blocks(in: ManualPage.named("scripts")?.markdown ?? "")
    for case .table(let rows) in blocks where rows[0][0] == "Status" { return rows.dropFirst() }
    return []
  }
}
