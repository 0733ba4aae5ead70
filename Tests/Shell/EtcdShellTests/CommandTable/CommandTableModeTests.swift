import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("The same lines in every mode", .timeLimit(.minutes(10)))
struct CommandTableModeTests {
  private static let modes: [(name: String, mode: Session.Mode, program: ProgramName)] = [
    ("prompt", .prompt, .etch), ("script", .script, .etch), ("command", .oneShot, .etch),
    ("etcdctl", .oneShot, .etcdctl),
  ]
  private static let keys: KeyValuePairs = [
    "/app/a/db/host": "pg1", "/app/b/db/host": "pg2", "/app/config": #"{"port":80,"log":"info"}"#,
    "/app/password": "hunter2", "/apple": "red", "top": "1", "user:1": "ann",
  ]

  @Test("Each story of Modes.txt gives its exact output", arguments: Story.all(in: "CommandTable/Modes.txt"))
  func run(story: Story) async throws {
    var stages: [(name: String, stage: Stage)] = []
    for (name, mode, program) in Self.modes {
      for isTerminal in [true, false] {
        let node = try EtcdNode.boot()
        _ = try await node.txn(TxnRequest(Self.keys.map { .put($0, $1) }))
        let stage = try Stage(on: node, mode: mode, program: program, isTerminal: isTerminal)
        stages.append((isTerminal ? name : name + "|", stage))
      }
    }
    try await story.tell { line in
      var groups: [(names: [String], lines: [String])] = []
      for (name, stage) in stages {
        let lines = Self.lines(of: await stage.run(line))
        if let index = groups.firstIndex(where: { $0.lines == lines }) {
          groups[index].names.append(name)
        } else {
          groups.append(([name], lines))
        }
      }
      return groups.flatMap { ["  " + $0.names.joined(separator: " ") + ":"] + $0.lines }
    }
    for (_, stage) in stages { await stage.session.end() }
  }

  private static func lines(of outcome: Stage.Outcome) -> [String] {
    let errors = outcome.errors.replacing(#/note: script:\d+:\d+: /#, with: "note: ").replacing(
      #/script:\d+:\d+: /#, with: "Error: ")
    let lines = outcome.output.lines(after: "    ") + errors.lines(after: "  2 ")
    // Times and ages are known only if a second has passed.
    let steady = lines.map { $0.replacing(/\s*~?\d\d:\d\d:\d\d/, with: "").replacing(/\b[0-9a-f]{16}\b/, with: "ID") }
    return steady + (outcome.status == 0 ? [] : ["  status \(outcome.status)"])
  }
}
