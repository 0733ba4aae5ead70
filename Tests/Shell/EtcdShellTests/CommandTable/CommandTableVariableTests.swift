import EtcdAPI
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("Variables in every place", .timeLimit(.minutes(10)))
struct CommandTableVariableTests {
  private static let values = ["", "*", "@1", "..", "-r", "--prefix", "|", ">", " "]

  /// A write with `$v` in one of its words.
  private struct Write {
    var start: String
    var words: [(text: String, isKey: Bool)]
    var place: Int
    var isOfMany: Bool
    var directory = ""

    var line: String { ([start] + words.map(\.text)).joined(separator: " ") }

    /// True if the line names the key when the value is taken as data.
    func names(_ key: String, with value: String) -> Bool {
      words.filter(\.isKey).map { $0.text.replacing("$v", with: value) }.contains { word in
        let name = word.hasPrefix("/") ? word : directory + word
        // The commands of etcdctl v2 begin every key with a slash.
        return [name, "/" + name].contains { isOfMany ? key.hasPrefix($0) : key == $0 }
      }
    }
  }

  private func writes(of command: Command) -> [Write] {
    let scopes = [""] + ["prefix", "recursive"].filter(command.hasSwitch).map { " --\($0)" }
    let wrappers = [""] + (command.name == "del" ? ["txn ", "time ", "let x = "] : [])
    return scopes.flatMap { scope in
      let isOfMany = !scope.isEmpty || command.keyParameter!.namesMany
      let words = isOfMany ? command.words(key: "/app/db/", target: "/copy/") : command.words(key: "/app/port")
      let start = command.name + scope + (command.name == "revert" && isOfMany ? " --rev 2" : "")
      return wrappers.flatMap { wrapper in
        words.indices.flatMap { place in
          let forms =
            !words[place].isKey
            ? ["$v"] : isOfMany ? ["$v", "/$v", "/app/$v", "/$v/"] : ["$v", "/app/$v", "/app/port$v"]
          let places =
            forms.map { ($0, "") } + (isOfMany && words[place].isKey ? [("$v", "/app/db/"), ("$v/", "/app/db/")] : [])
          return places.map { form, directory in
            var write = Write(
              start: wrapper + start, words: words, place: place, isOfMany: isOfMany, directory: directory)
            write.words[place].text = form
            return write
          }
        }
      }
    }
  }

  @Test(
    "An empty or odd variable never widens a write",
    arguments: Command.names { $0.effects.contains(.writesKeys) && $0.keyParameter != nil && $0.name != "edit" })
  func neverWidens(name: String) async throws {
    let stage = try await Stage(for: .named(name))
    await stage.run("snapshot save backup.db")
    var before = try await reset(stage, from: try await stage.contents())
    var faults: [String] = []
    for write in TestTier.sample(writes(of: .named(name)), every: 3, for: name) {
      await stage.run("cd \(write.directory)")
      for value in Self.values {
        stage.session.changeVariables { $0.setParameter(Array(value.utf8), as: "v") }
        let outcome = await stage.run(write.line)
        let after = try await stage.contents()
        let changed = Set(before.keys).union(after.keys).filter { before[$0] != after[$0] }.sorted()
        let word = write.words[write.place]
        let widens = word.isKey && write.isOfMany && (value == "" || value == ".." && !write.directory.isEmpty)
        let isRight =
          if widens {
            outcome.status != 0 && changed.isEmpty
          } else {
            changed.allSatisfy { write.names($0, with: value) }
          }
        if !isRight {
          faults.append("\(write.directory)> \(write.line) with v='\(value)': \(outcome.status) \(changed)")
        }
        if !changed.isEmpty { before = try await reset(stage, from: after) }
      }
    }
    await stage.session.end()
    if !faults.isEmpty { Issue.record("\(faults.joined(separator: "\n"))") }
  }

  /// Leaves only the stage's own keys, with other values than the backup and revision 2 have.
  private func reset(_ stage: Stage, from contents: [String: String]) async throws -> [String: String] {
    let others = contents.keys.filter { !Stage.keys.contains($0) }
    _ = try await stage.node.txn(TxnRequest(Stage.keys.map { .put($0, "now") } + others.map { .delete($0) }))
    return try await stage.contents()
  }
}
