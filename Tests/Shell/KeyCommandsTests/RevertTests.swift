import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import KeyCommands
@testable import Keyspace
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("revert, with at, log and diff", .timeLimit(.minutes(5)))
struct RevertTests {
  @Test("log, diff and revert agree with random histories, even compacted ones")
  func random() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<TestTier.count(everyday: 3, merge: 12) {
      try await TimeTravelCheck.checkHistory(&random, CapturedSession(try EtcdNode.boot()))
    }
  }

  @Test(
    "A revert uses one revision if it fits into a transaction, and otherwise reports that it used several",
    arguments: [
      (128, 131, ""),
      (301, 306, "the changes did not fit into one transaction, so they were written in revisions 304 to 306\n"),
    ])
  func large(count: Int, revision: Int, note: String) async throws {
    let shell = CapturedSession(try EtcdNode.boot())
    for number in 1..<count { try await shell.run("put /k/\(number) 1") }
    let before = try await shell.contents()
    try await shell.run("del --prefix /k/\nput /k/new 1")
    #expect(
      try await shell.run("revert --prefix /k/ --rev \(count)").output
        == "\(count) keys reverted to revision \(count)\n")
    #expect(shell.sink.errors == note)
    #expect(try await shell.run("at").output == "\(revision)\n")
    #expect(try await shell.contents() == before)
    await shell.session.end()
  }

  @Test("The prompt asks before a key loses its lease")
  func lostLeaseInConfirmation() async throws {
    let prompt = try await AnsweredPrompt()
    try await prompt.type("let id = lease grant 600\nput lock 1 --lease $id\nlease revoke $id", answering: "y")
    #expect(try await prompt.type("revert lock@2").contains("will never expire"))
    #expect(try await prompt.contents == [])
    try await prompt.type("revert lock@2", answering: "y")
    #expect(try await prompt.contents == ["lock=1"])
  }

  @Test("A single key gets its lease back, and becomes permanent only with --yes")
  func leases() async throws {
    let shell = CapturedSession(try EtcdNode.boot())
    let lease = try await shell.run("lease grant 600").output.split(separator: " ")[1]
    try await shell.run("put a 1\nput a 1 --lease=\(lease)\nput b 1 --lease=\(lease)\nput b 2\nrevert b@4")
    #expect(try await shell.run("diff a@2 a@3").output == "--- a@2\n+++ a@3 lease \(lease)\n")
    let detaching = await #expect(throws: ShellError.self) { try await shell.run("revert a@2") }
    #expect(detaching?.message == "these keys would lose their leases: a")
    try await shell.run("revert a@2 --yes\nlease revoke \(lease)")
    let reviving = await #expect(throws: ShellError.self) { try await shell.run("revert b@4") }
    #expect(reviving?.message == "these keys would never expire: b")
    #expect(try await shell.contents() == ["a": "1"])
    #expect(
      try await shell.run("revert b@4 --yes").errors
        == "these keys were written without a lease, because their lease expired or was revoked: b\n")
    #expect(try await shell.contents() == ["a": "1", "b": "1"])
    #expect(try await shell.run("revert --prefix '' --rev 4").output == "nothing is different from revision 4\n")
    await shell.session.end()
  }

  @Test("A revert of many keys leaves a held lock, and brings back no old one", arguments: ["", "--yes"])
  func locks(flag: String) async throws {
    let etcd = try EtcdNode.boot()
    let shell = CapturedSession(etcd)
    try await shell.run("put /app/port 1\nlet id = lease grant 600\nput /app/old 1 --lease $id\nlease revoke $id")
    try await shell.run("put /app/port 2")
    let holder = CapturedSession(etcd)
    try await holder.run("lock /app/job --ttl 600 &")
    let lock = try #require(try await RestoredKey.all(on: etcd).first { $0.key.starts(with: "/app/job/".utf8) })

    let (output, errors) = try await shell.run("revert --prefix /app/ --rev 3 \(flag)")
    #expect(output == "1 key reverted to revision 3\n")
    #expect(
      errors.wholeMatch(of: /skipped 1 key with a lease: .app.job.\w+\nskipped 1 key whose lease has ended: .app.old\n/)
        != nil)
    let stored = try await RestoredKey.all(on: etcd)
    #expect(stored.count == 2 && stored.first == lock && stored.last?.value == "1".data)
    await #expect(throws: (any Error).self) { try await shell.run("lock /app/job --timeout 0 -- true") }
    #expect(try await shell.run("revert --prefix /app/ --rev 3").output == "0 keys reverted to revision 3\n")
    await holder.session.end()
    await shell.session.end()
  }

  @Test("With --rev, the text after @ is part of the key")
  func keyLikeRevision() async throws {
    let shell = CapturedSession(try EtcdNode.boot())
    try await shell.run("put mail 1\nput mail@2 1\nput mail@2 2\nrevert mail@2 --rev 3")
    #expect(try await shell.contents() == ["mail": "1", "mail@2": "1"])
    await shell.session.end()
  }

  @Test(
    "A command that fails halfway reports how much it has done",
    arguments: [
      ("cp --prefix /k/ /l/", "copied"), ("mv --prefix /k/ /l/", "moved"),
      ("revert --prefix /k/ --rev 4", "reverted"),
    ])
  func partly(line: String, done: String) async throws {
    let shell = CapturedSession(try EtcdNode.boot())
    // The largest possible value: with the condition that `revert` adds, the transaction is too large.
    let large = String(repeating: "x", count: (3 << 19) - "/k/3".utf8.count)
    try await shell.run("put /k/1 1\nput /k/2 2\nput /k/3 \(large)")
    if done == "reverted" { try await shell.run("del --prefix /k/") }
    let error = await #expect(throws: ShellError.self) { try await shell.run(line) }
    #expect(error?.cause?.contains("2 keys had been \(done)") == true, "\(String(describing: error))")
    await shell.session.end()
  }

  @Test("A revert never overwrites a change made in the meantime")
  func concurrent() async throws {
    let shell = CapturedSession(try EtcdNode.boot())
    try await shell.run("put a 1\nput b 1")
    var writer = ChangeWriter(etcd: shell.session.etcd) { _, _ in }
    for (key, seen) in [("a".data, Int64(2)), ("b".data, 1)] {
      try await writer.add(
        .guarded(KeyChange(key: key, old: .with { $0.modRevision = seen }, new: KeyValue(key, "2".data))))
    }
    await #expect(throws: ChangeWriter.Conflict.self) { try await writer.flush() }
    #expect(writer.writtenCount == 0)
    #expect(try await shell.contents() == ["a": "1", "b": "1"])
    await shell.session.end()
  }

  @Test("revert shows the change, and asks before it replaces another client's value")
  func revert() async throws {
    let prompt = try await AnsweredPrompt()
    #expect(
      try await prompt.type("put /cfg good\nput /cfg BAD\nrevert /cfg").hasSuffix(
        "~ /cfg BAD → good\n1 key reverted to revision 2\n"))
    _ = try await prompt.etcd.put(PutRequest("/cfg", "fixed"))
    #expect(
      try await prompt.type("revert /cfg").hasPrefix("~ /cfg fixed → good\nanother client wrote the current value"))
    #expect(try await prompt.contents == ["/cfg=fixed"])
  }
}
