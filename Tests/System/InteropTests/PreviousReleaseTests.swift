import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport

private let previous = ProcessInfo.processInfo.environment["ETCH_TEST_PREVIOUS"].map { URL(filePath: $0).path }

/// A script must print, return and store what it did in the previous release. Messages on standard error may change.
@Suite(.timeLimit(.minutes(30)), .enabled(if: previous != nil, "ETCH_TEST_PREVIOUS is not set"))
struct PreviousReleaseTests {
  private struct Outcome: Equatable {
    let status: Int32
    let output: String
    let keys: String
  }

  /// The lines of one of the judge's sessions, with a snapshot of the keys that they begin with.
  private struct GeneratedScript {
    let folder = TemporaryFolder()
    var text = ""
    var flags = LineSource.variables.map { "-v\($0)=\($1)" }

    init(seed: UInt64) async throws {
      var source = LineSource(
        random: SeededGenerator(seed: seed), folder: folder, isStrict: true, isTypedAtPrompt: false)
      let etcd = try await FaultyEtcd(.init(), keyCount: source.one(of: [3, 20, 60]), seed: seed)
      let session = CapturedSession(etcd).session
      session.giveJudgedVariables()
      try await session.run(Statement(words: ["snapshot", "save", folder.file("start.db")].map { Word($0) }))
      flags += source.one(of: [[], [], ["--keep-going"], ["--keep-going"], ["--dry-run"], ["--atomic"]])
      for _ in 0..<source.one(of: [1, 3, 12, 12]) {
        let line = try source.next(etcd.ledger)
        var lines = "\(line.text) \(line.pipe)\n"
        if !line.directory.isEmpty { lines = "cd \(line.directory)\n\(lines)cd\n" }
        text += lines
        // Later lines are drawn from the keys and revisions that this one leaves. Some lines are meant to fail.
        for statement in try Tokenizer.statements(in: lines) { try? await session.run(statement) }
      }
      await session.end()
    }

    func outcome(of program: String, _ strictness: [String]) async throws -> (Outcome, errors: String) {
      let data = folder.file("data")
      defer { try? FileManager.default.removeItem(atPath: data) }
      let script = try folder.write(text, to: "script.etch")
      let node = ["--from-snapshot", folder.file("start.db"), "--data-dir", data]
      let run = try await Program.run(program, node + flags + strictness + ["-f", script])
      let source = FileManager.default.fileExists(atPath: data) ? node.suffix(2) : node.prefix(2)
      let keys = try await Program.run(program, source + ["get", "--prefix", "", "-w", "ndjson"])
      try #require(keys.status == 0, "\(keys)")
      return (Outcome(status: run.status, output: run.text, keys: keys.text), run.errorText)
    }
  }

  @Test(
    "Generated sessions have the same output, exit status and keys",
    arguments: [[], ["--strict"], ["--warnings-as-errors"], ["--strict", "--warnings-as-errors"]])
  func sessions(strictness: [String]) async throws {
    let first = TestSeed.make()
    var statuses: [Int32: Int] = [:]
    for seed in first..<first + UInt64(TestTier.count(merge: 100)) {
      let script = try await GeneratedScript(seed: seed)
      let (old, _) = try await script.outcome(of: try #require(previous), strictness)
      let (new, errors) = try await script.outcome(of: Program.etch, strictness)
      #expect(new == old, "seed \(seed), \(script.flags.suffix(1))\n\(script.text)\(errors)")
      statuses[old.status, default: 0] += 1
    }
    print("exit statuses with \(strictness): \(statuses)")
    #expect(statuses[0] != nil && statuses.count > 2, "the scripts must both succeed and fail")
  }

  @Test("Generated shell scripts have the same output, exit status and state", .needsEtcd35, .needsProgram("python3"))
  func shellScripts() async throws {
    try await BashScriptTests.compare(count: TestTier.count(merge: 200), ["--previous", try #require(previous)])
  }
}
