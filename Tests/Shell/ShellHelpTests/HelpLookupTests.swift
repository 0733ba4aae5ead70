import Diagnosis
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellFlags
@testable import ShellHelp
@testable import ShellLanguage

@Suite("help explains what is on the screen", .timeLimit(.minutes(5)))
struct HelpLookupTests {
  private let table = CommandTable.standard

  /// Goes through the parser, which must not take a flag for one of `help`. Undoes the line wrapping.
  private func help(_ query: String) throws -> String {
    let parsed = try table.parse((["help"] + query.split(separator: " ")).map { Word(String($0)) })
    let text = try HelpPage(table: table).text(for: parsed.words)
    return text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  @Test("Every finding code has its own entry, and the manual has no others")
  func findings() throws {
    #expect(FindingEntry.all.map(\.code).sorted() == Finding.Code.allCases.map(\.rawValue).sorted())
    for entry in FindingEntry.all {
      #expect(try help(entry.code).contains("Meaning \(entry.meaning) What to do \(entry.remedy)"), "\(entry.code)")
    }
  }

  @Test("Every flag of the program and of each command")
  func flags() throws {
    let flags = GlobalFlags.groups.flatMap(\.flags) + table.commands.flatMap(\.flags)
    for (name, uses) in Dictionary(grouping: flags, by: \.name) where name != "help" {
      let text = try help("--\(name)")
      for flag in uses { #expect(text.contains(flag.summary), "--\(name)") }
    }
    #expect(try help("command-timeout") == help("--command-timeout"))
    let error = #expect(throws: ShellError.self) { try help("--bogus") }
    #expect(error?.message == "unknown flag: --bogus")
    #expect(try help("-y").contains("--yes"))
  }

  @Test(
    "As a single command, for a connection flag and for the server's", arguments: ["--ssh", "--heartbeat-interval"])
  func singleCommand(flag: String) async throws {
    let output = try await Program.run(Program.etch, ["help", flag])
    #expect(output.status == 0 && output.text.contains(":\n  \(flag)="), "\(output)")
  }

  @Test("The settings that `member add` prints", arguments: ["NAME", "INITIAL_CLUSTER", "INITIAL_CLUSTER_STATE"])
  func variable(name: String) async throws {
    let output = try await Program.run(Program.etch, ["help", "ETCD_\(name)"])
    #expect(output.text.contains("etch serve:\n  --\(name.lowercased().replacing("_", with: "-"))="), "\(output)")
  }

  @Test("A variable leads to a flag only if it sets that flag")
  func flagVariables() throws {
    for flag in GlobalFlags.groups.flatMap(\.flags) + table.commands.flatMap(\.flags) {
      let isRead = GlobalFlags.withVariable.contains { $0.name == flag.name }
      let index = FlagIndex(table: table, layout: HelpLayout()) { [] }
      #expect((index.explanation(ofVariable: flag.variable) != nil) == isRead, "\(flag.variable)")
    }
    #expect(try help("ETCDCTL_COMMAND_TIMEOUT") == help("--command-timeout"))
  }

  @Test(arguments: ["ETCH_ENDPOINTS", "ETCH_HISTORY", "ETCH_LOCAL_ROOT", "ETCH_MEMBER_HOST", "ETCH_MEMBER_NAME"])
  func ownVariable(name: String) throws { #expect(try help(name).contains(name)) }

  @Test("A flag with a value still applies to help")
  func ownFlags() throws {
    for flag in ["--write-out=json", "-wjson"] {
      #expect(try table.parse([Word("help"), Word(flag)]).flags.given(GlobalFlags.format) == .json)
    }
  }

  @Test("Every setting", arguments: Setting.all.map(\.name))
  func settings(name: String) throws {
    let setting = try #require(Setting.all.first { $0.name == name })
    #expect(try help(name).contains(":set \(name) \(setting.summary)"))
  }

  @Test(arguments: [("timeout", "--command-timeout"), ("config", "--config-file"), ("config", "help contexts")])
  func word(query: String, answer: String) throws { #expect(try help(query).contains(answer)) }

  @Test("A section is printed only if it is the best answer")
  func bestSection() throws {
    #expect(try help("backup").hasPrefix("Related commands"))
    #expect(try !help("backup").contains("help replay when"))
    #expect(try help("systemd").contains("systemctl enable"))
    #expect(try !help("add node").contains("start_node"))
    #expect(try help("expire").contains("help leases keys that expire"))
  }

  @Test("Every page of a release still exists")
  func releasedPages() {
    let names = """
      getting-started shell scripts unattended results recipes connecting developing contexts time-travel files \
      kubernetes access fault-lab serving clusters incidents error-messages recovery replay etcd-tools compatibility \
      glossary metrics promises changes benchmarks
      """
    #expect(names.split(separator: " ").filter { ManualPage.named(String($0)) == nil } == [])
  }

  @Test("The name of a merged page leads to the page that has its sections")
  func mergedPage() {
    #expect(ManualPage.selected(by: ["unattended"])?.name == "scripts")
    #expect(ManualPage.selected(by: ["unattended", "atomic"])?.markdown.hasPrefix("## Atomic scripts") == true)
  }

  @Test("At a terminal, etch help shows a long page in the pager")
  func pager() throws {
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: ["help", "incidents"],
      environment: ["PAGER": "sed s/^/paged:/", "PATH": "/usr/bin:/bin"])
    #expect(try terminal.waitForExit() == 0)
    #expect(terminal.output.contains("paged:  Troubleshooting"))
  }

  @Test(
    .timeLimit(.minutes(2)),
    arguments: [
      ("vi mode", "bind -v"), ("exit codes", "128"), ("embedded cluster", "--nodes"), ("persist", "--data-dir"),
    ])
  func helpPrintsTheAnswer(question: String, answer: String) async throws {
    #expect(try await Program.run(Program.etch, ["help", question]).text.contains(answer))
  }
}
