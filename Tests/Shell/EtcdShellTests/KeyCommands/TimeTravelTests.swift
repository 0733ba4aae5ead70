import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import Keyspace
@testable import ShellLanguage
@testable import ShellOutput

/// Compares the shell's view of the past with a model that has recorded everything.
@Suite("Commands on older revisions", .timeLimit(.minutes(5)))
struct TimeTravelTests {
  /// The changes to a store, and its state at each revision.
  struct Model {
    typealias State = [String: String]

    private(set) var states: [Int64: State] = [1: [:]]
    private(set) var changes: [(revision: Int64, key: String, value: String?)] = []
    private(set) var revision: Int64 = 1
    var compacted: Int64 = 0

    var now: State { states[revision]! }

    mutating func change(_ writes: [(key: String, value: String?)]) {
      if writes.isEmpty { return }
      var state = now
      revision += 1
      for (key, value) in writes {
        state[key] = value
        changes.append((revision, key, value))
      }
      states[revision] = state
    }

    /// The expected output of `log`.
    func log(_ key: String) -> String {
      var text = ""
      if compacted > 0, let value = states[compacted]![key] { text += "\(key)@\(compacted) PUT\n\(value)\n" }
      for change in changes where change.key == key && change.revision > compacted {
        text += "\(key)@\(change.revision) " + (change.value.map { "PUT\n\($0)\n" } ?? "DELETE\n")
      }
      return text
    }

    /// The expected output of `diff --prefix … --keys-only`.
    func difference(_ prefix: String, _ old: Int64, _ new: Int64) -> String {
      let (old, new) = (states[old]!, states[new]!)
      return Set(old.keys).union(new.keys).filter { $0.hasPrefix(prefix) && old[$0] != new[$0] }.sorted().map { key in
        (old[key] == nil ? "+ " : new[key] == nil ? "- " : "~ ") + key + "\n"
      }.joined()
    }
  }

  /// A session that runs commands one by one.
  struct Shell {
    let captured = CapturedSession(try! EtcdNode.boot())

    func run(_ line: String) async throws -> String {
      let before = captured.sink.output.count
      for statement in try Tokenizer.statements(in: line) { try await captured.session.run(statement) }
      captured.session.console.flush()
      return String(captured.sink.output.dropFirst(before))
    }

    func contents() async throws -> Model.State {
      let lines = try await run("get --prefix ''").split(separator: "\n").map(String.init)
      return Dictionary(
        uniqueKeysWithValues: stride(from: 0, to: lines.count, by: 2).map { (lines[$0], lines[$0 + 1]) })
    }
  }

  static let keys = ["/a/1", "/a/2", "/a/3", "/b/1", "/b/2", "c"]

  private static func writeAtRandom(
    _ random: inout SeededGenerator, _ model: inout Model, _ shell: Shell
  ) async throws {
    let key = keys.randomElement(using: &random)!
    let value = "\(Int.random(in: 0..<4, using: &random))"
    switch Int.random(in: 0..<10, using: &random) {
    case 0..<6:
      _ = try await shell.run("put \(key) \(value)")
      model.change([(key, value)])
    case 6..<8:
      _ = try await shell.run("del \(key)")
      model.change(model.now[key] == nil ? [] : [(key, nil)])
    case 8:
      _ = try await shell.run("del --prefix /a/")
      model.change(model.now.keys.filter { $0.hasPrefix("/a/") }.sorted().map { ($0, nil) })
    default:
      let keys = keys.shuffled(using: &random).prefix(3)
      _ = try await shell.run("txn " + keys.map { "put \($0) \(value)" }.joined(separator: " ; "))
      model.change(keys.map { ($0, value) })
    }
  }

  @Test("log, diff and revert agree with random histories, even compacted ones")
  func random() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<TestTier.count(everyday: 3, merge: 12) { try await Self.checkHistory(&random, Shell()) }
  }

  static func checkHistory(_ random: inout SeededGenerator, _ shell: Shell) async throws {
    var model = Model()
    for _ in 0..<40 { try await Self.writeAtRandom(&random, &model, shell) }
    for round in 0..<6 {
      let kept = max(1, model.compacted)...model.revision
      let (old, new) = (Int64.random(in: kept, using: &random), Int64.random(in: kept, using: &random))
      let prefix = ["", "/a/", "/b/"].randomElement(using: &random)!
      #expect(
        try await shell.run("diff --prefix '\(prefix)' \(old) \(new) --keys-only")
          == model.difference(prefix, old, new))

      // A deleted key takes a third of a second, because its history has no known end. So only the first round uses
      // one.
      let key = Self.keys.filter { round == 0 || model.now[$0] != nil }.randomElement(using: &random) ?? "c"
      let expected = model.log(key)
      if expected.isEmpty {
        await #expect(throws: ShellError.self) { try await shell.run("log \(key)") }
      } else {
        #expect(try await shell.run("log \(key)") == expected)
      }

      _ = try await shell.run("at \(old)")
      #expect(try await shell.contents() == model.states[old])
      await #expect(throws: ShellError.self) { try await shell.run("put a b") }
      _ = try await shell.run("at now")

      let before = model.now
      var reverted = before.filter { !$0.key.hasPrefix(prefix) }
      reverted.merge(model.states[old]!.filter { $0.key.hasPrefix(prefix) }) { $1 }
      _ = try await shell.run("revert --prefix '\(prefix)' --rev \(old)")
      #expect(try await shell.contents() == reverted)
      model.change(
        Set(before.keys).union(reverted.keys).filter { before[$0] != reverted[$0] }.sorted().map {
          ($0, reverted[$0])
        })
      #expect(try await shell.run("at") == "\(model.revision)\n")

      for _ in 0..<5 { try await Self.writeAtRandom(&random, &model, shell) }
      if round == 2 {
        model.compacted = Int64.random(in: 2...model.revision, using: &random)
        _ = try await shell.run("compaction \(model.compacted)")
      }
    }
    if model.compacted > 2 {
      let error = await #expect(throws: (any Error).self) { try await shell.run("at \(model.compacted - 1)") }
      let shown = ShellError(any: try #require(error))
      #expect(shown.remedy?.hasPrefix("use revision \(model.compacted) or later") == true)
    }
    await shell.captured.session.end()
  }

  @Test(
    "A revert uses one revision if it fits into a transaction, and otherwise reports that it used several",
    arguments: [
      (128, 131, ""),
      (301, 306, "the changes did not fit into one transaction, so they were written in revisions 304 to 306\n"),
    ])
  func large(count: Int, revision: Int, note: String) async throws {
    let shell = Shell()
    for number in 1..<count { _ = try await shell.run("put /k/\(number) 1") }
    let before = try await shell.contents()
    _ = try await shell.run("del --prefix /k/\nput /k/new 1")
    #expect(
      try await shell.run("revert --prefix /k/ --rev \(count)") == "\(count) keys reverted to revision \(count)\n")
    #expect(shell.captured.sink.errors == note)
    #expect(try await shell.run("at") == "\(revision)\n")
    #expect(try await shell.contents() == before)
    await shell.captured.session.end()
  }

  @Test("The confirmation names the keys that will lose their lease")
  func lostLeaseInConfirmation() async throws {
    let prompt = try await ConsentTests.Prompt()
    try await prompt.type("let id = lease grant 600\nput lock 1 --lease $id\nlease revoke $id", answering: "y")
    #expect(try await prompt.type("revert --prefix '' --rev 2").contains("their lease has ended: lock"))
  }

  @Test("A reverted key gets its lease back unless that has ended")
  func leases() async throws {
    let shell = Shell()
    let lease = try await shell.run("lease grant 600").split(separator: " ")[1]
    _ = try await shell.run("put a 1\nput a 1 --lease=\(lease)\nput b 1 --lease=\(lease)")
    #expect(try await shell.run("diff a@2 a@3") == "--- a@2\n+++ a@3 lease \(lease)\n")
    _ = try await shell.run("revert a@2")
    _ = try await shell.run("lease revoke \(lease)")
    #expect(try await shell.contents() == ["a": "1"])
    #expect(try await shell.run("revert --prefix '' --rev 4") == "1 key reverted to revision 4\n")
    #expect(
      shell.captured.sink.errors
        == "these keys were written without a lease, because their lease expired or was revoked: b\n")
    #expect(try await shell.contents() == ["a": "1", "b": "1"])
    #expect(try await shell.run("revert --prefix '' --rev 4") == "nothing is different from revision 4\n")
    await shell.captured.session.end()
  }

  @Test("With --rev, the text after @ is part of the key")
  func keyLikeRevision() async throws {
    let shell = Shell()
    _ = try await shell.run("put mail 1\nput mail@2 1\nput mail@2 2\nrevert mail@2 --rev 3")
    #expect(try await shell.contents() == ["mail": "1", "mail@2": "1"])
    await shell.captured.session.end()
  }

  @Test(
    "A command that fails halfway reports how much it has done",
    arguments: [
      ("cp --prefix /k/ /l/", "copied"), ("mv --prefix /k/ /l/", "moved"),
      ("revert --prefix /k/ --rev 4", "reverted"),
    ])
  func partly(line: String, done: String) async throws {
    let shell = Shell()
    // The largest possible value: with the condition that `revert` adds, the transaction is too large.
    let large = String(repeating: "x", count: (3 << 19) - "/k/3".utf8.count)
    _ = try await shell.run("put /k/1 1\nput /k/2 2\nput /k/3 \(large)")
    if done == "reverted" { _ = try await shell.run("del --prefix /k/") }
    let error = await #expect(throws: ShellError.self) { try await shell.run(line) }
    #expect(error?.cause?.contains("2 keys had been \(done)") == true, "\(String(describing: error))")
    await shell.captured.session.end()
  }

  @Test("A revert never overwrites a change made in the meantime")
  func concurrent() async throws {
    let shell = Shell()
    _ = try await shell.run("put a 1\nput b 1")
    var writer = ChangeWriter(etcd: shell.captured.session.etcd) { _, _ in }
    for (key, seen) in [("a".data, Int64(2)), ("b".data, 1)] {
      try await writer.add(
        .guarded(KeyChange(key: key, old: .with { $0.modRevision = seen }, new: KeyValue(key, "2".data))))
    }
    await #expect(throws: ChangeWriter.Conflict.self) { try await writer.flush() }
    #expect(writer.writtenCount == 0)
    #expect(try await shell.contents() == ["a": "1", "b": "1"])
    await shell.captured.session.end()
  }

  @Test("Applying a difference to the old text gives the new one")
  func lines() {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<500 {
      func text() -> [Data] {
        (0..<Int.random(in: 1...30, using: &random)).map { _ in Data([UInt8.random(in: 97...100, using: &random)]) }
      }
      let old = text()
      var new = Bool.random(using: &random) ? text() : old
      new[Int.random(in: new.indices, using: &random)] = "new".data
      let newline = "\n".data
      let difference = LineDifference.lines(
        from: Data(old.joined(separator: newline)), to: Data(new.joined(separator: newline)))
      var rebuilt: [Data] = []
      var position = 0
      for line in difference {
        switch line {
        case .kept(let text):
          #expect(old[position] == text)
          rebuilt.append(text)
          position += 1
        case .removed(let text):
          #expect(old[position] == text)
          position += 1
        case .added(let text): rebuilt.append(text)
        case .skipped(let toOld, let toNew):
          rebuilt += old[position..<(toOld - 1)]
          position = toOld - 1
          #expect(rebuilt.count == toNew - 1)
        }
      }
      rebuilt += old[position...]
      #expect(rebuilt == new)
    }
  }
}
