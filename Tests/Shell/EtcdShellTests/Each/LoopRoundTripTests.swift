import EtcdAPI
import EtcdServer
import Foundation
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellTestSupport

@Suite("A loop takes few round trips", .timeLimit(.minutes(10)))
struct LoopRoundTripTests {
  private static let names = (10..<50).map(String.init)

  private func node(value: String = "1") async throws -> EtcdNode {
    let node = try EtcdNode.boot()
    for name in Self.names {
      _ = try await node.txn(TxnRequest([.put("/a/\(name)", value), .put("/t/\(name)/quota", name)]))
    }
    return node
  }

  /// Lets a test read the keys after the script has ended.
  private struct KeptOpen: EtcdWrapper {
    let base: any Etcd

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response { try await base.call(rpc, request, at: endpoint) }

    func close() async {}
  }

  private func run(_ script: String, on etcd: any Etcd, _ writes: WriteMode, keepsGoing: Bool = false) async
    -> (status: Int32, output: String, errors: String)
  {
    let captured = CapturedSession(KeptOpen(base: etcd))
    captured.session.change { ($0.writes, $0.keepsGoing) = (writes, keepsGoing) }
    return (await captured.start(script + "\n").value, captured.sink.output, captured.sink.errors)
  }

  private func contents(of node: EtcdNode) async throws -> [String] {
    try await node.range(RangeRequest("\0", "\0")).kvs.map { String(decoding: $0.key + $0.value, as: UTF8.self) }
  }

  // MARK: Reading ahead

  /// Records the keys of all reads.
  private final class ReadLog: Sendable {
    private let keys = Mutex<[String]>([])

    var all: [String] { keys.withLock { $0 } }

    func add(_ request: any Sendable) {
      guard let read = request as? RangeRequest else { return }
      keys.withLock { $0.append(String(decoding: read.key, as: UTF8.self)) }
    }
  }

  @Test(
    "The second item's read brings those of the later items",
    arguments: [
      ("for k in $(keys /a/); do del $k; BREAK; done", "/a/49"),
      ("for k in $(keys /a/); do cp $k /b$k; BREAK; done", "/a/49"),
      ("for t in $(ls /t); do get $t/quota; BREAK; done", "/t/49/quota"),
      ("for k in $(keys /a/); do get /t/${k##*/}/quota; BREAK; done", "/t/49/quota"),
      ("for i in {10..49}; do get /a/$i; BREAK; done", "/a/49"),
    ])
  func readsAhead(loop: String, lastKey: String) async throws {
    for (rounds, writes) in [(1, WriteMode.dryRun()), (2, .dryRun()), (2, .atomic), (2, .direct)] {
      let log = ReadLog()
      let etcd = FarEtcd(try await node()) { request, _ in log.add(request) }
      let script = "n=0\n" + loop.replacing("BREAK", with: "n=$((n + 1)); if [ $n -eq \(rounds) ]; then break; fi")
      let outcome = await run(script, on: etcd, writes)
      #expect(outcome.status == 0, "\(outcome)")
      #expect(log.all.contains(lastKey) == (rounds == 2 && writes != .direct))
    }
  }

  @Test("No key is read twice, and each item gets its own value and the loop's own writes")
  func values() async throws {
    let log = ReadLog()
    let etcd = FarEtcd(try await node()) { request, _ in log.add(request) }
    let outcome = await run("put /t/30/quota new > /dev/null\nls /t | each t get $t/quota", on: etcd, .atomic)
    let values = outcome.output.split(separator: "\n").filter { !$0.hasPrefix("/") }
    #expect(outcome.status == 0 && values.map(String.init) == Self.names.map { $0 == "30" ? "new" : $0 }, "\(outcome)")
    #expect(log.all.count { $0 == "/t/40/quota" } == 1)
  }

  @Test("Only a key that the loop has used is a condition of the commit", arguments: [("/a/12", 4), ("/a/13", 0)])
  func conditions(changedKey: String, status: Int32) async throws {
    let node = try await node()
    let etcd = FarEtcd(node) { request, _ in
      if request is TxnRequest { _ = try await node.deleteRange(DeleteRangeRequest(changedKey)) }
    }
    let outcome = await run(
      "for i in {10..49}; do get /a/$i; if [ $i = 12 ]; then break; fi; done\nput /b 1", on: etcd, .atomic)
    #expect(outcome.status == status, "\(outcome)")
  }

  @Test("A refused guess is no error, and is not repeated")
  func refusedGuess() async throws {
    let log = ReadLog()
    let etcd = FarEtcd(try await node()) { request, _ in
      log.add(request)
      if let read = request as? RangeRequest, read.key.starts(with: "/a/4".utf8) { throw EtcdError.permissionDenied }
    }
    let outcome = await run("for i in {10..300}; do if [ $i -lt 40 ]; then get /a/$i; fi; done", on: etcd, .dryRun())
    #expect(outcome.status == 0 && log.all.count { $0 == "/a/45" } == 1, "\(outcome)")
  }

  @Test("Large values are read ahead only a few at a time")
  func largeValues() async throws {
    let log = ReadLog()
    let etcd = FarEtcd(try await node(value: String(repeating: "x", count: 100_000))) { request, _ in log.add(request) }
    let outcome = await run(
      "for i in {10..49}; do x=$(get /a/$i); if [ $i = 11 ]; then break; fi; done", on: etcd, .dryRun())
    #expect(outcome.status == 0 && log.all.contains("/a/12") && !log.all.contains("/a/20"))
  }

  @Test("A guess that is much larger than the earlier values is dropped, and read when the loop needs it")
  func largerGuess() async throws {
    let node = try await node()
    _ = try await node.put(PutRequest("/a/20", String(repeating: "x", count: 100_000)))
    let etcd = FarEtcd(node)
    let outcome = await run("keys /a/ | each k get $k", on: etcd, .dryRun())
    #expect(outcome.status == 0 && outcome.output.count { $0 == "x" } == 100_000 && etcd.counts.refusals == 1)
  }

  @Test("The loop reads ahead again after one large value")
  func oneLargeValue() async throws {
    let (node, log) = (try await node(), ReadLog())
    _ = try await node.put(PutRequest("/a/10", String(repeating: "x", count: 600_000)))
    let outcome = await run(
      "for i in {10..49}; do x=$(get /a/$i); if [ $i = 35 ]; then break; fi; done",
      on: FarEtcd(node) { request, _ in log.add(request) }, .dryRun())
    #expect(outcome.status == 0 && log.all.contains("/a/49"))
  }

  // MARK: --batch

  @Test(
    "--batch gives a loop's output, errors and keys, in this many revisions",
    arguments: [
      ("keys /a/ | each k put $k 2", 1), ("keys /a/ | each k del $k", 1), ("keys /a/ | each k put /same $k", 40),
      ("for k in $(keys /a/); do put /b$k 2; del $k; done", 1),
      ("i=0; while [ $i -lt 30 ]; do put /b/$i $i; i=$((i + 1)); done", 1),
      ("for i in 1 2; do for j in 1 2; do put /b/$i/$j 1; done; done", 2),
      // A read sees the earlier writes.
      ("for i in 1 2 3; do put /b/$i $i; put /c/$i $(get /b/$i); done", 6),
      ("for i in 1 2 3; do put /b/$i $i; x=$(get /b/$i); put /c/$i $x; done", 4),
      (#"for i in 1 2 3; do put /b/$i $i; if [ "$(get /b/$i)" = $i ]; then put /c/$i y; fi; done"#, 4),
      ("for i in 1 2 3; do put /b/$i $i; if get /b/$i; then echo found; fi; done", 3),
      ("for i in 1 2; do put /b/$i $i; for k in $(keys /b/); do put /c/$i$k 1; done; done", 4),
      // The writes before an error, `exit` or `break` are made, and no later ones.
      ("for i in 1 2 x 3; do put /b/$i 1; if [ $i -gt 5 ]; then break; fi; done\nput /after 1", 1),
      ("for i in 1 2 3; do put /b/$i 1; if [ $i = 2 ]; then exit 7; fi; done", 1),
      ("for i in 1 2 3; do put /b/$i 1; if [ $i = 2 ]; then break; fi; done", 1),
      ("for i in 1 2 0 3; do put /b/$i $((6 / i)); done", 1),
      ("for l in 0 0 7 0; do n=$((${n:-0} + 1)); put /b/$n 1 --lease $l; done\nput /after 1", 1),
      ("!printf '0\\n00\\n7\\n000\\n' | each l put /b/$l 1 --lease $l\nput /after 1", 1),
      // The guards apply.
      ("ls /t | each t put /t/$t/quota 5", 0), ("for t in a '' b; do put /b/$t/x 1; done", 1),
      ("ls /t --exclude quota | each t put $t/quota 5", 0),
      ("put /b/0 1; for i in 1 2; do put /b/$i 1; done; put /b/3 1; undo; undo", 5),
      ("let r = keys /a/1 | each k put $k 2\necho $r", 10),
    ])
  func batch(script: String, revisionCount: Int64) async throws {
    for keepsGoing in [false, true] {
      let (plainNode, batchedNode) = (try await node(), try await node())
      let start = batchedNode.revision
      let plain = await run(script, on: plainNode, .direct, keepsGoing: keepsGoing)
      let batched = await run(script, on: batchedNode, .batched, keepsGoing: keepsGoing)
      #expect(batched.status == plain.status && batched.errors == plain.errors, "\(batched) and \(plain)")
      if !script.contains("undo") { #expect(batched.output == plain.output) }
      #expect(try await contents(of: batchedNode) == contents(of: plainNode))
      if !keepsGoing { #expect(batchedNode.revision - start == revisionCount, "\(batched)") }
    }
  }

  @Test(
    "A batch without an answer is reported, and nothing follows it",
    arguments: ["keys /a/ | each k put $k 2", "for k in $(keys /a/); do put $k 2; done"])
  func unansweredBatch(loop: String) async throws {
    let node = try await node()
    let start = node.revision
    let etcd = FarEtcd(node) { request, _ in if request is TxnRequest { throw EtcdError.timeoutDueToConnectionLost } }
    let outcome = await run(loop + "\nput /after 1", on: etcd, .batched)
    #expect(outcome.status != 0 && outcome.errors.contains("40 writes, from this one on, were sent as one batch"))
    #expect(node.revision == start && outcome.output.isEmpty)
  }

  // MARK: Parsing once

  @Test("A loop notices that an alias has changed")
  func changedAlias() async throws {
    let script = "alias say echo one\nfor i in 1 2; do\nsay $i\nalias say echo two\ndone"
    #expect(await run(script, on: try await node(), .direct).output == "one 1\ntwo 2\n")
  }
}
