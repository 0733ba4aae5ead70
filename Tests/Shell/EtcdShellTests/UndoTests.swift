import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import EtcdShell
@testable import ShellLanguage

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
      for statement in try Tokenizer.statements(in: line) { try await captured.session.run(statement) }
    }
  }

  private func pairs() async throws -> [String] {
    try await etcd.range(.with { ($0.key, $0.rangeEnd) = (Data([0]), Data([0])) }).kvs.map {
      String(decoding: $0.key + "=".utf8 + $0.value, as: UTF8.self)
    }
  }

  @Test("It takes back a put, a deletion, a move and a transaction, and a second one takes back the first")
  func restores() async throws {
    try await run("put /a 1", "put /b 2")
    for line in ["put /a 9", "put /new 9", "del --prefix /", "mv /a /c", "txn if mod(/a) > 0 then put /a 9 ; del /b"] {
      let before = try await pairs()
      try await run(line)
      let after = try await pairs()
      #expect(after != before)
      try await run("undo")
      #expect(try await pairs() == before, "\(line)")
      try await run("undo")
      #expect(try await pairs() == after, "\(line)")
      try await run("undo")
    }
  }

  @Test("The command that del prints brings back any key", arguments: ["/a", "-k", "a b"])
  func wayBack(key: String) async throws {
    let prompt = CapturedSession(etcd, mode: .prompt, isTerminal: true)
    prompt.session.change { $0.isPaging = false }
    _ = try await etcd.put(PutRequest(key, "1"))
    for statement in try Tokenizer.statements(in: "del \(Quoting.argument(key.utf8))") {
      try await prompt.session.run(statement)
    }
    #expect(try await pairs() == [])
    let printed = try #require(prompt.sink.errors.split(separator: "\n").first { $0.hasSuffix(" brings it back") })
    try await run(String(printed.dropLast(" brings it back".count)))
    #expect(try await pairs() == ["\(key)=1"])
  }

  @Test("It changes nothing if another client has written a key since")
  func conflict() async throws {
    try await run("put /a 1", "put /b 1", "del --prefix /")
    _ = try await etcd.put(PutRequest("/b", "theirs"))
    let error = await #expect(throws: ShellError.self) { try await run("undo") }
    #expect(error?.message == "/b was changed since by another client")
    #expect(try await pairs() == ["/b=theirs"])
  }

  @Test("It does not bring back a key that another client deleted before the command")
  func missing() async throws {
    _ = try await etcd.put(PutRequest("/x", "theirs"))
    _ = try await etcd.deleteRange(.with { $0.key = "/x".data })
    try await run("txn if version(/x) = 0 then del /x")
    let error = await #expect(throws: ShellError.self) { try await run("undo") }
    #expect(error?.message == "this session has written no keys")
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

  @Test("It says when there is nothing to take back, or too much")
  func refusals() async throws {
    var error = await #expect(throws: ShellError.self) { try await run("undo") }
    #expect(error?.message == "this session has written no keys")
    for number in 0..<200 { _ = try await etcd.put(PutRequest("/a/\(number)", "1")) }
    try await run("mv --prefix /a/ /b/")
    error = await #expect(throws: ShellError.self) { try await run("undo") }
    #expect(error?.message == "mv wrote too many keys for one transaction")
  }
}
