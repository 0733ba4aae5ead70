import Foundation
import ShellOutput
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellFlags
@testable import ShellHelp
@testable import ShellTestSupport

@Suite("The manual", .timeLimit(.minutes(5)))
struct ManualTests {
  private static let anchors = Dictionary(
    uniqueKeysWithValues: ManualDocument.all.map { ($0.file.lastPathComponent, $0.anchors) })

  @Test("Every link leads to a file and a heading that exist", arguments: ManualDocument.all)
  func links(document: ManualDocument) throws {
    for link in document.markdown.matches(of: /\]\(([^)#]*)#?([^)]*)\)/) where !link.1.hasPrefix("http") {
      let directory = document.file.deletingLastPathComponent()
      let target = link.1.isEmpty ? document.file : directory.appending(path: String(link.1))
      try #require(FileManager.default.fileExists(atPath: target.path), "\(link.0)")
      if link.2.isEmpty { continue }
      #expect(Self.anchors[target.lastPathComponent]?.contains(String(link.2)) == true, "\(link.0)")
    }
  }

  @Test("The pages stay short enough to be read")
  func length() {
    let generated = ["commands.md", "benchmarks.md", "README.md"]
    let forContributors = ["architecture.md", "contributing.md"]
    let forUsers = ManualDocument.all.filter { !(generated + forContributors).contains($0.testDescription) }
    #expect(forUsers.filter { $0.wordCount > 3000 }.map(\.testDescription) == [])
    #expect(forUsers.map(\.wordCount).reduce(0, +) <= 32_000)
    #expect(forContributors.map { ManualDocument.named($0).wordCount }.reduce(0, +) <= 5000)
  }

  @Test("The examples in the table of exit statuses have those statuses")
  func exitStatuses() async throws {
    let folder = TemporaryFolder()
    _ = try folder.write("{", to: "broken.json")
    var count = 0
    for case .table(let rows) in ManualDocument.named("scripts.md").blocks where rows[0][0] == "Status" {
      for row in rows.dropFirst() {
        for example in row[2].matches(of: /`([^`]+)`/) {
          let line = "cd '\(folder.path)' && exec '\(Program.etch)' --nodes 1 \(example.1) </dev/null"
          #expect(String(try await Program.run("sh", ["-c", line]).status) == row[0], "\(example.1)")
          count += 1
        }
      }
    }
    #expect(count >= 8)
  }

  @Test("The line that resets keys deletes nothing unless etch has started the tests")
  func resettingKeys() async throws {
    let folder = TemporaryFolder()
    try folder.write("put /seed 1\n", to: "seed.etch")
    for case .code("bash", let lines) in ManualDocument.named("developing.md").blocks {
      try folder.write(lines.joined(separator: "\n"), to: "reset")
    }
    // ETCDCTL_ENDPOINTS stays set, and stands for the developer's own cluster.
    let tests = """
      (unset ETCH_ENDPOINTS; sh reset >&2); echo $?; etch get --prefix /
      sh reset >&2; echo $?; etch get --prefix /
      """
    let output = try await folder.bash("etch -c 'put /old 1' -- sh -c '\(tests)'")
    #expect(output.text == "128\n/old\n1\n0\n/seed\n1\n", "\(output)")
  }

  @Test("The first page links to all others")
  func isComplete() {
    let first = ManualDocument.named("etch.md").markdown
    for page in ManualDocument.all.dropFirst() where page.testDescription != "etch.md" {
      #expect(first.contains("](\(page.testDescription))"), "\(page.testDescription)")
    }
  }

  // MARK: Commands and flags

  private static let serverFlags = Task {
    try await Program.run(Program.etch, ["serve", "--help"]).text.matches(of: /--([a-z0-9-]+)/).map { String($0.1) }
  }

  @Test("Every command and flag in the manual exists", arguments: ManualDocument.all)
  func commands(document: ManualDocument) async throws {
    let serverFlags = try await Self.serverFlags.value
    let ownFlags = (GlobalFlags.program + GlobalFlags.all).map(\.name)
    let table = CommandTable.standard
    let anyFlag = Set(serverFlags + ownFlags + table.commands.flatMap(\.flags).map(\.name))
    for span in document.codeSpans where !span.contains("swift test") {
      var words = span.split(separator: " ").map(String.init)
      var known = anyFlag
      if words.first == "etch" {
        words.removeFirst()
        if words.first == "serve" { known = Set(serverFlags) }
      }
      if let first = words.first, table.firstWords.contains(first) {
        let isFamily = !table.family(first).isEmpty && words.count > 1 && !words[1].hasPrefix("-")
        let command = table[isFamily ? "\(first) \(words[1])" : first]
        #expect(command != nil || words.count == 1, "\(span)")
        if let command { known = Set(command.flags.map(\.name) + ownFlags) }
      }
      // The flags after `--` belong to another program.
      for word in words.prefix(while: { $0 != "--" }) {
        guard let flag = word.wholeMatch(of: /--([a-z0-9-]+)(=.*)?/) else { continue }
        let isKnown = known.contains(String(flag.1))
        #expect(isKnown, "\(span)")
      }
    }
  }

  @Test("The commands in the text pass --check")
  func inlineCommands() async throws {
    let table = CommandTable.standard
    let notForScripts = [
      // Only for the prompt.
      "diff -r /config/prod /config/staging", "diff --prefix /app/ 5m", "cd /app && ls",
      // A line for Bash, a fragment, and an example of a mistake.
      "source <(etch completion bash)", "lease keep-alive &", "del a b",
    ]
    let lines = ManualDocument.all.flatMap(\.codeSpans).map { String($0.trimmingPrefix(/(sudo )?etch (--local )?/)) }
      .filter { line in
        let words = line.split(separator: " ").map(String.init)
        // Shorter spans only name a command or a flag. Capitals and brackets are placeholders.
        return words.count { !$0.hasPrefix("-") } >= 3 && table.firstWords.contains(words[0])
          && !line.contains(/\b[A-Z]+\b|[…\[$]|<\w/)
      }
    try #require(lines.count > 50)
    let folder = TemporaryFolder()
    try folder.write(lines.filter { !notForScripts.contains($0) }.joined(separator: "\n"), to: "lines")
    let output = try await folder.bash(#"touch backup.db; cat -n lines; "$ETCH" --check -f lines"#)
    #expect(output.status == 0, "\(output)")
  }

  @Test("Every type on the architecture page exists", .mergeTier)
  func types() throws {
    let sources = URL(filePath: Repository.file("Sources"))
    var declared: Set<Substring> = []
    for case let file as URL in FileManager.default.enumerator(at: sources, includingPropertiesForKeys: nil)!
    where file.pathExtension == "swift" {
      let text = try String(contentsOf: file, encoding: .utf8)
      declared.formUnion(text.matches(of: /\b(?:struct|class|enum|protocol|typealias) (\w+)/).map(\.1))
    }
    let modules = try FileManager.default.subpathsOfDirectory(atPath: sources.path).map {
      $0.split(separator: "/").last!
    }
    for span in ManualDocument.named("architecture.md").codeSpans {
      guard let name = span.prefixMatch(of: /([A-Z]\w+)(\.\w+(\(.*\))?)?$/)?.1 else { continue }
      let exists = declared.contains(name) || modules.contains(name)
      #expect(exists, "\(span)")
    }
  }

  @Test("The man page separates a command's examples from its last flag")
  func manPageExamples() {
    #expect(ShellManual(table: .standard).text.contains(".PP\nExamples of del:\n.PP\n.RS 4\n.nf\ndel "))
  }

  // MARK: help

  @Test("help prints a page as plain text")
  func text() {
    let page = ManualPage(
      name: "x",
      markdown: """
        # Time travel

        Reads [keys](https://etcd.io) as they
        were, see [Scripts](scripts.md).

        ## Use

        - `log KEY` shows the history of
          a key
        - `at REV`

        ```console
        etch> log a
        ```

        | Written | Meaning |
        |---|---|
        | `a \\| b` | one of them, or the other |
        """)
    #expect(
      page.text(width: 44, style: TerminalStyle(color: false)) == """
        Time travel

          Reads keys (https://etcd.io) as they were,
          see Scripts (help scripts).

        Use

          - `log KEY` shows the history of a key
          - `at REV`

            etch> log a

          Written  Meaning
          a | b    one of them, or the other

        """)
  }

  @Test("A table that is too wide for columns is printed row by row")
  func wideTable() {
    let page = ManualPage(
      name: "x", markdown: "| Promise | Test | Runs |\n|---|---|---|\n| Nothing is ever lost. | kills | 5 |")
    #expect(
      page.text(width: 44, style: TerminalStyle(color: false))
        == "  Nothing is ever lost.\n      Test: kills\n      Runs: 5\n")
  }

  @Test(
    "help prints bold text without its markers, and keeps the asterisks in code",
    arguments: [
      ("It deletes **all\nkeys**.", "  It deletes all keys.\n"),
      ("**Secrets appear as `***`** in `/*/*/`.", "  Secrets appear as `***` in `/*/*/`.\n"),
      ("| Ratio | Shown |\n|---|---|\n| **0.66** | `***` |", "  Ratio  Shown\n  0.66   ***\n"),
    ])
  func boldText(markdown: String, text: String) {
    #expect(ManualPage(name: "x", markdown: markdown).text(width: 80, style: TerminalStyle(color: false)) == text)
  }

  @Test("Tab completes the names of pages after help")
  func completion() async {
    #expect(await Tab.insertions("help fau") == ["fault-lab"])
  }

  @Test(
    "A section with its own topic is printed alone, and with its page",
    arguments: [("contexts", "connecting", "ETCDCTL_CONTEXT", "SSH"), ("metrics", "serving", "Prometheus", "systemd")])
  func subtopics(topic: String, page: String, inside: String, outside: String) async throws {
    let text = try await Program.run(Program.etch, ["help", topic]).text
    #expect(text.contains(inside) && !text.contains(outside))
    #expect(try await Program.run(Program.etch, ["help", page]).text.contains(inside))
    #expect(HelpPage(table: .standard).overview().contains("\n  \(topic) "))
  }

  @Test("help lists and prints every page, and no page has the name of a command")
  func names() async throws {
    let table = CommandTable.standard
    let overview = HelpPage(table: table).overview()
    for page in ManualPage.all {
      #expect(!table.firstWords.contains(page.name) && table[page.name] == nil)
      #expect(overview.contains("\n  \(page.name) "))
      let isCurrent = page.markdown == ManualDocument.named("\(page.name).md").markdown
      #expect(isCurrent, "\(page.name) has changed since the program was built")
    }
    for page in TestTier.sample(ManualPage.all, every: 6) {
      let output = try await Program.run(Program.etch, ["help", page.name])
      #expect(output.status == 0 && output.text.contains(page.summary.prefix(40)))
      #expect(output.text.split(separator: "\n").allSatisfy { $0.count <= 124 })
    }
  }
}
