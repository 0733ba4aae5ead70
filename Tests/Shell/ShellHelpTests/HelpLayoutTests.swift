import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellFlags
@testable import ShellHelp
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("The layout of help", .timeLimit(.minutes(5)))
struct HelpLayoutTests {
  private let help = HelpPage(table: .standard)

  private func wideLines(in text: String) -> [Substring] { text.split(separator: "\n").filter { $0.count > 80 } }

  @Test("Examples follow the usage, and only lines to copy are wider than 80 columns")
  func commands() throws {
    for command in CommandTable.standard.commands {
      let text = try help.text(for: [Word(command.name)])
      let paragraphs = text.split(separator: "\n\n")
      #expect(paragraphs[1].hasPrefix("usage: ") && paragraphs[2].hasPrefix("Examples\n"), "\(text)")
      let examples = command.examples.flatMap { $0.split(separator: "\n") }.map { "  \($0)" }
      for example in examples { #expect(text.contains("\n\(example)\n")) }
      let verbatim = examples + command.details.split(separator: "\n").filter { $0.hasPrefix(" ") }.map { String($0) }
      for line in wideLines(in: text) { #expect(verbatim.contains(String(line)), "\(command.name)") }
    }
  }

  @Test("Prose is refilled, table rows are wrapped, and examples stay whole")
  func details() {
    let details =
      "Some prose\nwith `a long command` in it.\n\n  csv  a table with two columns\n  put /a/long/key long-value"
    #expect(
      HelpLayout(width: 24).details(details) == """
        Some prose with
        `a long command` in it.

          csv  a table with two
               columns
          put /a/long/key long-value

        """)
  }

  @Test("A long label does not move the other descriptions")
  func longLabel() {
    let text = HelpLayout(width: 24).list([("--a", "first"), ("--a-very-long-flag", "second")])
    #expect(text == "  --a  first\n  --a-very-long-flag\n       second\n")
  }

  @Test("The list of flags fits 80 columns in a pipe, and names their values", arguments: ["--help", "options"])
  func flags(argument: String) async throws {
    let text = try await Program.run(Program.etch, [argument]).text
    #expect(wideLines(in: text) == [])
    for part in ["\nTLS flags\n", "--data-dir=DIR", "--listen=URL", "--context=NAME"] { #expect(text.contains(part)) }
    #expect(!text.contains("=TEXT"))
  }

  @Test("Every global flag is in exactly one group")
  func flagGroups() {
    let grouped = GlobalFlags.groups.flatMap { $0.flags }.map(\.name)
    let all = (GlobalFlags.all + GlobalFlags.program).map(\.name)
    #expect(grouped.sorted() == all.sorted())
  }

  @Test("Every group of commands refers to the manual")
  func commandGroups() throws {
    #expect(try help.text(for: [Word("@lab")]).contains("`help fault-lab`"))
    for name in Command.Group.allCases.flatMap(\.manualPages) { #expect(ManualPage.named(name) != nil) }
  }
}
