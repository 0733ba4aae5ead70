import EtcdAPI
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellTestSupport

@Suite("undo at the prompt survives compaction", .timeLimit(.minutes(2)))
struct UndoAfterCompactionTests {
  private func compact(_ prompt: AnsweredPrompt) async throws {
    let revision = try await prompt.etcd.currentRevision()
    _ = try await prompt.etcd.compact(.with { $0.revision = revision })
  }

  @Test("Every kind of write is undone")
  func restores() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/a/1", "/a/2", "/b"])
    let folder = TemporaryFolder()
    let script = try folder.write("put /c/1 x\ndel --prefix /c/\nlease grant 60\nput /c/1 y\n", to: "setup.etch")
    let lines = ["put /b 2", "put /new 1", "del /b", "mv -r /a /c", "source \(script)", "del --prefix /"]
    var states: [[String]] = []
    for line in lines {
      states.append(try await prompt.contents)
      try await prompt.type(line, answering: "y")
    }
    for state in states.reversed() {
      try await compact(prompt)
      let shown = try await prompt.type("undo", answering: "y")
      #expect(try await prompt.contents == state, "\(shown)")
    }
  }

  @Test("Another client's later write is kept", arguments: ["del --prefix /a/", "cp -r /b /a"])
  func conflict(line: String) async throws {
    let prompt = try await AnsweredPrompt(keys: ["/a/1", "/a/2", "/b/1", "/b/2"])
    try await prompt.type(line, answering: "y")
    _ = try await prompt.etcd.put(PutRequest("/a/1", "theirs"))
    try await compact(prompt)
    #expect(try await prompt.type("undo", answering: "y").contains("/a/1 was modified afterwards"))
    try await prompt.type("undo --partial", answering: "y")
    #expect(try await prompt.contents == ["/a/1=theirs", "/a/2=1", "/b/1=1", "/b/2=1"])
  }

  @Test("The question warns of a write beyond the limit, and the oldest values are discarded first")
  func limit() async throws {
    let prompt = try await AnsweredPrompt()
    prompt.captured.session.withWriteLog { $0.journal = Journal(valueLimit: 3000) }
    for key in ["/a", "/b"] { _ = try await prompt.etcd.put(PutRequest(key, String(repeating: "x", count: 2000))) }
    #expect(try await prompt.type("del --prefix /").contains("only until the next compaction"))
    #expect(try await !prompt.type("del --prefix /a", answering: "y").contains("compaction"))
    #expect(try await prompt.type("del /b").contains("oldest writes"))
    try await compact(prompt)
    #expect(try await prompt.type("undo").contains("undid `del`"))
    #expect(try await prompt.type("undo").contains("can no longer be undone"))
  }

  @Test("Commands that changed no keys are skipped, but a lease revocation is not")
  func skipping() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/a"])
    try await prompt.type("put /a 2\nrole add r\ncompaction 3 -y")
    let shown = try await prompt.type("undo", answering: "y")
    #expect(shown.hasPrefix("~ /a 2 → 1\n") && shown.contains("`put /a 2`") && shown.contains("skipping `role add`"))
    #expect(try await prompt.contents == ["/a=1"])
    _ = try await prompt.etcd.leaseGrant(
      .with {
        $0.id = 7
        $0.ttl = 600
      })
    #expect(
      try await prompt.type("put /a 3 --lease 7\nlease revoke 7 -y\nundo").contains("`lease revoke` cannot be undone"))
  }

  @Test(
    "The question shows no secrets",
    arguments: [
      "put /db/password hunter2", "put /secrets/a 1\ncd /secrets\nput db hunter2", "put /db postgres://joe:hunter2@db",
      #"put /db {"a":"b=c","token":"hunter2"}"#,
    ])
  func secrets(lines: String) async throws {
    let shown = try await AnsweredPrompt().type(lines + "\npwd\nundo")
    #expect(shown.contains("[y/N]") && !shown.contains("hunter2"))
  }

  @Test("History commands say that compaction may hide a deleted key")
  func history() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/a"])
    try await prompt.type("del /a\nput /b 1")
    try await compact(prompt)
    for line in ["log /a", "diff /a", "revert /a"] {
      #expect(try await prompt.type(line).contains("compaction has removed its history"), "\(line)")
    }
  }

  @Test("localhost and 127.0.0.1 are the same cluster only with the same port and ID")
  func localhost() {
    func identity(_ address: String, id: UInt64 = 1) -> ClusterIdentity {
      var identity = ClusterIdentity(addresses: [address])
      identity.add(MemberListResponse.with { $0.header.clusterID = id })
      return identity
    }
    let first = identity("http://127.0.0.1:1")
    #expect(first.isCertainly(identity("localhost:1")))
    #expect(!first.isCertainly(identity("localhost:2")) && !first.isCertainly(identity("localhost:1", id: 2)))
  }
}
