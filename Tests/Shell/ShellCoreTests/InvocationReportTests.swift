import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("A result is reported once", .timeLimit(.minutes(5)))
struct InvocationReportTests {
  /// The manual's table. A field in parentheses is one that the examples of a command don't show.
  private static let fields: [String: (shown: Set<String>, all: Set<String>)] = {
    func names(in text: Substring) -> [String] { text.matches(of: /`([^`]+)`/).map { String($0.1) } }
    var fields: [String: (shown: Set<String>, all: Set<String>)] = [:]
    let section = ManualDocument.named("results.md").markdown.split(separator: "## Fields")[1]
    for row in section.split(separator: "\n") where row.hasPrefix("| `") {
      let cells = row.split(separator: "|")
      let shown = cells[1].replacing(/\([^)]*\)/, with: "")
      for name in names(in: cells[0]) { fields[name] = (Set(names(in: shown)), Set(names(in: cells[1]))) }
    }
    return fields
  }()

  @Test(
    "The manual lists the fields that a command's examples print",
    arguments: Command.staged.filter { !$0.wraps && $0.name != "source" }.map(\.name))
  func manual(name: String) async throws {
    let command = try #require(CommandTable.standard[name])
    let stage = try await Stage(for: command)
    stage.session.change { $0.format = .ndjson }
    var (found, succeeds) = (Set<String>(), true)
    for example in command.examples {
      let outcome = await stage.run(example)
      guard command.isRun(by: example) else { continue }
      succeeds = succeeds && outcome.status == 0
      for line in outcome.output.split(separator: "\n") where line.hasPrefix("{\"") {
        found.formUnion(try #require(JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any]).keys)
      }
    }
    await stage.session.end()
    let listed = Self.fields[name] ?? ([], [])
    found.remove("text")
    #expect(found.subtracting(listed.all) == [])
    if succeeds { #expect(listed.shown.subtracting(found) == []) }
  }

  @Test("The manual's table names only commands")
  func commands() { #expect(Self.fields.keys.filter { CommandTable.standard[$0] == nil } == []) }

  @Test(
    "With -w json, the reports of a command are one document",
    arguments: [
      ("compaction 1", #"{"compacted":1,"text":"compacted revision 1"}"#),
      ("defrag", #"[{"endpoint":"#),
      ("cluster-health", #"{"rows":[{"id":"8e9e05c52164694d","healthy":true,"#),
      ("user get u --detail", #"{"rows":[{"role":"r","permission":"READ","key":"/a"}],"user":"u"}"#),
    ])
  func document(line: String, start: String) async throws {
    let setup = "user add u --no-password\nrole add r\nrole grant-permission r read /a\nuser grant-role u r\n"
    let output = try await runScript(setup + line + " -w json\n").output.split(separator: "\n").dropFirst(4)
    #expect(output.count == 1 && output.first?.hasPrefix(start) == true)
    _ = try JSONSerialization.jsonObject(with: Data(output.joined().utf8))
  }

  @Test("Under the name etcdctl, a sentence stays prose with -w json")
  func etcdctl() async throws {
    let captured = CapturedSession(try EtcdNode.boot(), program: .etcdctl)
    _ = await captured.run(ScriptReader(name: "script", text: Array("compaction 1 -w json\n".utf8)))
    #expect(captured.sink.output == "compacted revision 1\n")
  }

  @Test("bigkeys and hotkeys follow cd and at")
  func viewpoint() async throws {
    let writes = "put /a/x 1\nput /b 22\nput /a/x 333\nput /a/x 4444\nput /a/y 5\n"
    let (_, output, errors) = try await runScript(writes + "cd /a\nat 4\nbigkeys -w json\nhotkeys -w json\n")
    #expect(
      output.split(separator: "\n").suffix(2) == [
        #"[{"key":"/a/x","size":3,"mod_revision":4}]"#, #"[{"key":"/a/x","changes":2,"written":4}]"#,
      ])
    #expect(errors == "scanned 1 key, 7 B in total including values\nscanned revisions 2 to 4\n")
  }

  @Test("snapshot save refuses an earlier revision, and its remedy saves that revision's keys")
  func snapshot() async throws {
    let folder = TemporaryFolder()
    let save = "snapshot save \(folder.file("f.db"))\n"
    let (status, _, errors) = try await runScript("put /a 1\nput /a 2\nat 2\n" + save)
    #expect(status == ExitStatus.conditionFailed && !FileManager.default.fileExists(atPath: folder.file("f.db")))
    let remedy = errors.matches(of: /run: (.+)/).map { "\($0.1)\n" }.joined()
    let check = "assert value(/a) = 1\n"
    #expect(try await runScript("put /a 1\nput /a 2\nat 2\n" + remedy + save + check).0 == 0)
    #expect(try await runScript("put /a 1\nat 2\n" + save).0 == 0)
  }
}
