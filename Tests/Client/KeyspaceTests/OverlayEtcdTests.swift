import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellTestSupport

@Suite("Writes that are held back", .timeLimit(.minutes(5)))
struct OverlayEtcdTests {
  @Test("Keys stay in order across insertions and removals")
  func sortedKeys() {
    var random = SeededGenerator(seed: TestSeed.make())
    var keys = SortedKeys()
    let all = (1000..<4000).map { "\($0)".data }
    for key in all.shuffled(using: &random) { keys.insert(key) }
    for key in all[500..<1500].shuffled(using: &random) { keys.remove(key) }
    let kept = Array(all[..<500] + all[1500...])
    #expect(Array(keys.all) == kept)
    let prefixes = ["", "0", "1", "20", "25", "3", "399", "5"].map { KeyRange(prefix: $0.data) }
    for range in prefixes + stride(from: 0, to: all.count, by: 97).map({ KeyRange(key: all[$0]) }) {
      #expect(keys[range] == kept.filter(range.contains))
    }
  }

  @Test("A dry run counts the keys that an atomic script rewrites unchanged")
  func rewrites() async throws {
    let output = try await runInShell(
      """
      etch --data-dir data -c 'put /a 1' -c 'put /b 2' &>/dev/null
      printf 'del /a\\nput /a 1\\nput /b 2\\nput /c 3\\ndel /c\\n' > script
      for flag in --dry-run --atomic; do etch --data-dir data $flag -f script >/dev/null; done
      """)
    #expect(
      output.text
        == "dry run: this would not change any keys; 2 keys would be rewritten unchanged\n2 keys written at revision 4\n"
    )
  }

  @Test("After a compaction, the remedy is to run the script again")
  func compaction() async throws {
    let node = try EtcdNode.boot()
    let overlay = OverlayEtcd(node, user: nil, isAtomic: true)
    _ = try await overlay.range(RangeRequest(.all))
    _ = try await overlay.put(.with { $0.key = "/a".data })
    let revision = try await node.put(.with { $0.key = "/b".data }).header.revision
    _ = try await node.compact(.with { $0.revision = revision })
    let commit = await #expect(throws: EtcdError.self) { try await overlay.transaction() }
    let dryRun = await #expect(throws: EtcdError.self) { try await overlay.differences() }
    #expect(commit?.remedy == "run the script again" && dryRun?.remedy == "run the script again")
    await node.close()
  }

  @Test("Limited reads and counts are answered as by a store that has the writes")
  func limitedReads() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    func key() -> Data { "\(Int.random(in: 10..<40, using: &random))".data }
    let stored = (0..<15).map { _ in KeyValue(key(), "old".data) }
    let (base, real) = (try await EtcdNode.boot(with: stored), try await EtcdNode.boot(with: stored))
    let overlay = OverlayEtcd(base, user: nil, isAtomic: false)
    for step in 0..<1500 {
      let range = [KeyRange.all, KeyRange(prefix: key().prefix(1)), KeyRange(key: key())].randomElement(using: &random)!
      let read = RangeRequest(range) {
        $0.limit = Int64.random(in: 0...3, using: &random)
        $0.countOnly = Int.random(in: 0..<4, using: &random) == 0
        $0.sortOrder = Bool.random(using: &random) ? .descend : .none
      }
      let change = KeyChange(key: key(), new: nil)
      let put = KeyChange(key: change.key, new: KeyValue(change.key, "\(step)".data))
      var request = TxnRequest()
      request.success = [(Bool.random(using: &random) ? put : change).operation]
      if Bool.random(using: &random) { request.success.append(.with { $0.requestRange = read }) }
      // A missing lease fails the transaction, after the overlay has applied and read the write.
      if Int.random(in: 0..<8, using: &random) == 0 {
        request.success.append(KeyChange(key: "x".data, new: KeyValue("x".data, Data(), lease: 1)).operation)
      }
      for etcd in [overlay, real] as [any Etcd] { _ = try? await etcd.txn(request) }
      let (found, expected) = (try await overlay.range(read), try await real.range(read))
      try #require(found.kvs == expected.kvs && found.count == expected.count && found.more == expected.more, "\(read)")
    }
  }

  @Test("A dry run numbers its leases from 1, and skips those that exist")
  func leaseIDs() async throws {
    let node = try EtcdNode.boot()
    _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (2, 3600) })
    let overlay = OverlayEtcd(node, user: nil, isAtomic: false)
    var ids: [Int64] = []
    for _ in 0..<3 { ids.append(try await overlay.leaseGrant(.with { $0.ttl = 60 }).id) }
    #expect(ids == [1, 3, 4])
  }

  @Test("The preview of a put that ignores the lease keeps it")
  func ignoredLease() async throws {
    let shell = CapturedSession(try EtcdNode.boot())
    try await shell.run("put /a 1 --ttl 1h")
    let lease = try await shell.session.etcd.range(RangeRequest(.all)).kvs[0].lease
    let put = RequestOp.with { $0.requestPut = .with { ($0.key, $0.ignoreLease) = ("/a".data, true) } }
    var leases: [Int64?] = []
    try await TransactionPreview(of: .with { $0.success = [put] }, on: shell.session.etcd).changes.walk { step in
      leases += step.changes.map(\.new?.lease)
    }
    #expect(leases == [lease])
  }
}
