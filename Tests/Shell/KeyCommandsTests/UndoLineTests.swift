import EtcdAPI
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellTestSupport

@Suite("undo takes back one typed line", .timeLimit(.minutes(5)))
struct UndoLineTests {
  @Test("undo asks if the last write isn't that of the line before")
  func doubt() async throws {
    let prompt = try await AnsweredPrompt()
    #expect(try await !prompt.type("put /keep precious\ndel /typo\nput /a 1\nput /b 1\nundo\nundo").contains("[y/N]"))
    #expect(
      try await prompt.type("undo").contains("undo the earlier command `put /keep precious` (this will delete 1 key)?"))
    #expect(try await prompt.contents == ["/keep=precious"])
  }

  @Test("undo takes back a whole sourced file, whatever it has done to the same keys")
  func wholeLine() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let folder = TemporaryFolder()
    let keys = ["/a/1", "/a/2", "/b/1", "/b/2"]
    for round in 0..<TestTier.count(everyday: 6, merge: 25) {
      let prompt = try await AnsweredPrompt(keys: keys.filter { _ in Bool.random(using: &random) })
      let before = try await prompt.contents
      let script = (0..<8).map { number in
        let key = keys.randomElement(using: &random)!
        return ["put \(key) v\(number)", "put \(key) 1", "del \(key)", "del --prefix \(key.prefix(3))"].randomElement(
          using: &random)!
      }.joined(separator: "\n")
      try await prompt.type("source \(try folder.write(script, to: "\(round).etch"))")
      let shown = try await prompt.type("undo", answering: "y")
      #expect(try await prompt.contents == before, "\(script)\n\(shown)")
      await prompt.etcd.close()
    }
  }

  @Test("On a full database, del promises no undo, and undo and revert tell how to save the old values")
  func fullDatabase() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/a"])
    let member = try await prompt.etcd.range(RangeRequest(.all)).header.memberID
    _ = try await prompt.etcd.alarm(.with { ($0.action, $0.memberID, $0.alarm) = (.activate, member, .nospace) })
    // With the value in memory, undo would not depend on the history.
    let journal = Journal(valueLimit: 0)
    prompt.captured.session.withWriteLog { $0.journal = journal }
    #expect(
      try await prompt.type("del /a")
        == "deleted /a\n`undo` cannot restore the key while the database is full\n\(journal.limitWarning)\n")
    for line in ["undo", "revert /a"] {
      #expect(try await prompt.type(line).contains("first\n  run: export '' --rev 2 > before.ndjson"), "\(line)")
    }
    #expect(try await prompt.type("export '' --rev 2").contains(#""key":"/a""#))
  }

  @Test("The journal forgets whole lines only")
  func longLine() {
    let journal = Journal()
    for (line, count) in [(1, 10), (2, 3 * Journal.depth), (3, 1)] {
      var write = RecordedWrite(title: "source")
      (write.line, write.commits) = (line, [RecordedWrite.Commit(revision: 1)])
      for _ in 0..<count { journal.add(write) }
    }
    journal.removeLast(wholeLine: true)
    #expect(journal.last(wholeLine: true)?.commits.count == 3 * Journal.depth)
  }
}
