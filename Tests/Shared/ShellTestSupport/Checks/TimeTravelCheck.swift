import Foundation
import TestSupport
import Testing

@testable import ShellLanguage
@testable import ShellOutput

/// Compares the shell's view of the past with a model that has recorded everything.
enum TimeTravelCheck {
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

  static let keys = ["/a/1", "/a/2", "/a/3", "/b/1", "/b/2", "c"]

  private static func writeAtRandom(
    _ random: inout SeededGenerator, _ model: inout Model, _ shell: CapturedSession
  ) async throws {
    let key = keys.randomElement(using: &random)!
    let value = "\(Int.random(in: 0..<4, using: &random))"
    switch Int.random(in: 0..<10, using: &random) {
    case 0..<6:
      try await shell.run("put \(key) \(value)")
      model.change([(key, value)])
    case 6..<8:
      try await shell.run("del \(key)")
      model.change(model.now[key] == nil ? [] : [(key, nil)])
    case 8:
      try await shell.run("del --prefix /a/")
      model.change(model.now.keys.filter { $0.hasPrefix("/a/") }.sorted().map { ($0, nil) })
    default:
      let keys = keys.shuffled(using: &random).prefix(3)
      try await shell.run("txn " + keys.map { "put \($0) \(value)" }.joined(separator: " ; "))
      model.change(keys.map { ($0, value) })
    }
  }

  static func checkHistory(_ random: inout SeededGenerator, _ shell: CapturedSession) async throws {
    var model = Model()
    for _ in 0..<40 { try await Self.writeAtRandom(&random, &model, shell) }
    for round in 0..<6 {
      let kept = max(1, model.compacted)...model.revision
      let (old, new) = (Int64.random(in: kept, using: &random), Int64.random(in: kept, using: &random))
      let prefix = ["", "/a/", "/b/"].randomElement(using: &random)!
      #expect(
        try await shell.run("diff --prefix '\(prefix)' \(old) \(new) --keys-only").output
          == model.difference(prefix, old, new))

      // A deleted key takes a third of a second, because its history has no known end. So only the first round uses
      // one.
      let key = Self.keys.filter { round == 0 || model.now[$0] != nil }.randomElement(using: &random) ?? "c"
      let expected = model.log(key)
      if expected.isEmpty {
        await #expect(throws: ShellError.self) { try await shell.run("log \(key)") }
      } else {
        #expect(try await shell.run("log \(key)").output == expected)
      }

      try await shell.run("at \(old)")
      #expect(try await shell.contents() == model.states[old])
      await #expect(throws: ShellError.self) { try await shell.run("put a b") }
      try await shell.run("at now")

      let before = model.now
      var reverted = before.filter { !$0.key.hasPrefix(prefix) }
      reverted.merge(model.states[old]!.filter { $0.key.hasPrefix(prefix) }) { $1 }
      try await shell.run("revert --prefix '\(prefix)' --rev \(old)")
      #expect(try await shell.contents() == reverted)
      model.change(
        Set(before.keys).union(reverted.keys).filter { before[$0] != reverted[$0] }.sorted().map {
          ($0, reverted[$0])
        })
      #expect(try await shell.run("at").output == "\(model.revision)\n")

      for _ in 0..<5 { try await Self.writeAtRandom(&random, &model, shell) }
      if round == 2 {
        model.compacted = Int64.random(in: 2...model.revision, using: &random)
        try await shell.run("compaction \(model.compacted)")
      }
    }
    if model.compacted > 2 {
      let error = await #expect(throws: (any Error).self) { try await shell.run("at \(model.compacted - 1)") }
      let shown = ShellError(any: try #require(error))
      #expect(shown.remedy?.hasPrefix("use revision \(model.compacted) or later") == true)
    }
    await shell.session.end()
  }
}

extension CapturedSession {
  /// The value of each key, as `get` shows it.
  func contents() async throws -> [String: String] {
    let lines = try await run("get --prefix ''").output.split(separator: "\n").map(String.init)
    return Dictionary(uniqueKeysWithValues: stride(from: 0, to: lines.count, by: 2).map { (lines[$0], lines[$0 + 1]) })
  }
}
