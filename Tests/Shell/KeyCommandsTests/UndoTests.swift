import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("undo", .timeLimit(.minutes(1)))
struct UndoTests {
  private let etcd: EtcdNode
  private let captured: CapturedSession

  init() throws {
    etcd = try EtcdNode.boot()
    captured = CapturedSession(etcd, mode: .prompt)
  }

  private func run(_ lines: String...) async throws {
    for line in lines {
      try await captured.run(line)
    }
  }

  private func pairs() async throws -> [String] {
    try await etcd.range(.with { ($0.key, $0.rangeEnd) = (Data([0]), Data([0])) }).kvs.map {
      String(decoding: $0.key + "=".utf8 + $0.value, as: UTF8.self)
    }
  }

  @Test("It takes back a put, a deletion, a move and a transaction, and each further undo one more")
  func restores() async throws {
    try await run("put /a 1", "put /b 2")
    let lines = ["put /a 9", "put /new 9", "mv /a /c", "txn if mod(/c) > 0 then put /c 8 ; del /b", "del --prefix /"]
    var states: [[String]] = []
    for line in lines {
      states.append(try await pairs())
      try await run(line)
    }
    for (line, before) in zip(lines, states).reversed() {
      try await run("undo")
      #expect(try await pairs() == before, "\(line)")
    }
    captured.session.console.flush()
    #expect(captured.sink.output.hasSuffix("- /new\nundid `put`: 1 key\n~ /a\nundid `put`: 1 key\n"))
  }

  @Test("It never skips over a command that it cannot take back")
  func irreversible() async throws {
    let lease = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (7, 600) }).id
    try await run("put /m 1 --lease \(lease)", "put /k new", "lease revoke \(lease)")
    let error = await #expect(throws: ShellError.self) { try await run("undo") }
    #expect(error?.message == "`lease revoke` cannot be undone")
    #expect(try await pairs() == ["/k=new"])
    try await run("undo --partial")
    #expect(try await pairs() == ["/k=new"])
    try await run("undo")
    #expect(try await pairs() == [])
  }

  @Test("It does not make a key permanent whose lease has ended, and knows an expiry from a deletion")
  func leases() async throws {
    for id: Int64 in [7, 8] { _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (id, 600) }) }
    try await run("put /t x --lease 7", "del /t")
    _ = try await etcd.leaseRevoke(.with { $0.id = 7 })
    var error = await #expect(throws: ShellError.self) { try await run("undo") }
    #expect(
      error?.message
        == "cannot undo the last write: the lease of /t no longer exists, so the restored key would never expire")
    try await run("put /u old", "put /u x --lease 8")
    _ = try await etcd.leaseRevoke(.with { $0.id = 8 })
    error = await #expect(throws: ShellError.self) { try await run("undo") }
    #expect(error?.message == "cannot undo the last write: /u has expired")
    #expect(try await pairs() == [])
  }

  @Test("It changes nothing if another client has written a key since")
  func conflict() async throws {
    try await run("put /a 1", "put /b 1", "del --prefix /")
    _ = try await etcd.put(PutRequest("/b", "theirs"))
    let error = await #expect(throws: ShellError.self) { try await run("undo") }
    #expect(error?.message == "cannot undo the last write: /b was modified afterwards")
    #expect(try await pairs() == ["/b=theirs"])
  }

  @Test("It does not bring back a key that another client deleted before the command")
  func missing() async throws {
    _ = try await etcd.put(PutRequest("/x", "theirs"))
    _ = try await etcd.deleteRange(.with { $0.key = "/x".data })
    try await run("txn if version(/x) = 0 then del /x")
    let error = await #expect(throws: ShellError.self) { try await run("undo") }
    #expect(error?.message == "there is nothing to undo in this session")
    #expect(try await pairs() == [])
  }

  @Test("It restores what another client wrote between two transactions of the command")
  func between() async throws {
    let etcd = etcd
    let command = Command("both", group: .keys, summary: "", effects: .writesKeys) { invocation in
      _ = try await invocation.etcd.put(PutRequest("/a", "1"))
      _ = try await etcd.put(PutRequest("/b", "theirs"))
      _ = try await invocation.etcd.put(PutRequest("/b", "2"))
    }
    try await captured.session.run(CommandTable([command]).parse([Word("both")]))
    try await run("undo")
    #expect(try await pairs() == ["/b=theirs"])
  }

  @Test("It restores what another client wrote to a key between two writes of the command to the same key")
  func withinKey() async throws {
    let etcd = etcd
    _ = try await etcd.put(PutRequest("/a", "old"))
    _ = try await etcd.put(PutRequest("/b", "old"))
    let command = Command("twice", group: .keys, summary: "", effects: .writesKeys) { invocation in
      for value in ["1", "2", "3"] {
        _ = try await invocation.etcd.put(PutRequest("/a", value))
        _ = try await invocation.etcd.put(PutRequest("/b", value))
        _ = try await invocation.etcd.put(PutRequest("/c", value))
        if value == "1" {
          _ = try await etcd.put(PutRequest("/a", "theirs"))
          _ = try await etcd.deleteRange(.with { $0.key = "/c".data })
        }
      }
    }
    try await captured.session.run(CommandTable([command]).parse([Word("twice")]))
    try await run("undo")
    #expect(try await pairs() == ["/a=theirs", "/b=old"])
  }

  @Test("It takes back more keys than fit into a transaction, until the history is compacted")
  func large() async throws {
    for number in 0..<300 { _ = try await etcd.put(PutRequest("/a/\(number)", "1")) }
    let before = try await pairs()
    try await run("mv --prefix /a/ /b/", "del --range /b/1 /b/8", "undo", "undo")
    #expect(try await pairs() == before)
    try await run("put /a/1 2")
    let revision = try await etcd.currentRevision()
    _ = try await etcd.compact(.with { $0.revision = revision })
    let error = await #expect(throws: ShellError.self) { try await run("undo") }
    #expect(error?.message == "`put` can no longer be undone")
  }
}
