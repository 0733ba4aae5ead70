import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellTestSupport

@Suite("An import into a remote cluster", .timeLimit(.minutes(5)))
struct ImportTests {
  private func run(_ flags: String = "", of records: [(String, String)], on etcd: any Etcd) async throws -> String {
    let folder = TemporaryFolder("etch-import")
    defer { withExtendedLifetime(folder) {} }
    let text = records.map { #"{"key":"\#($0)","value":"\#($1)"}"# + "\n" }.joined()
    try text.write(toFile: folder.file("keys.ndjson"), atomically: false, encoding: .utf8)
    return try await CapturedSession(etcd).run("import \(folder.file("keys.ndjson")) \(flags)").output
  }

  @Test("takes no request for each key, whatever their order")
  func requests() async throws {
    let etcd = FarEtcd(try EtcdNode.boot())
    let records = (0..<3000).map { ("/dir-\($0 % 150)/\($0)", "v") }
    #expect(try await run(of: records, on: etcd) == "3000 keys: 3000 new, 0 changed, 0 unchanged\n")
    #expect(etcd.counts.ranges == 1)
    #expect(try await run(of: records, on: etcd) == "3000 keys: 0 new, 0 changed, 3000 unchanged\n")
    #expect(etcd.counts.ranges < 30)
  }

  /// A user who may read `/a/` and `/c/`.
  private func withTwoGrants(_ node: any Etcd) -> FarEtcd {
    FarEtcd(node) { request, _ in
      guard let range = request as? RangeRequest else { return }
      let isGranted = ["/a", "/c"].contains {
        range.key.starts(with: "\($0)/".data) && !"\($0)0".data.lexicographicallyPrecedes(range.rangeEnd)
      }
      if !isGranted { throw EtcdError.permissionDenied }
    }
  }

  @Test("reads separately granted directories as ranges")
  func separateGrants() async throws {
    let etcd = withTwoGrants(try EtcdNode.boot())
    let records = (0..<1000).map { ("/\($0.isMultiple(of: 3) ? "a" : "c")/\($0)", "v") }
    _ = try await run(of: records, on: etcd)
    #expect(try await run(of: records, on: etcd) == "1000 keys: 0 new, 0 changed, 1000 unchanged\n")
    #expect(etcd.counts.ranges < 20)
  }

  @Test("prunes a granted directory by its name, but no other")
  func grantedDirectory() async throws {
    let etcd = withTwoGrants(try EtcdNode.boot())
    _ = try await run(of: [("/a/x", "1"), ("/a/y", "1")], on: etcd)
    #expect(try await run("/a --prune", of: [("/a/x", "1")], on: etcd).hasSuffix("1 unchanged; 1 deleted\n"))
    await #expect(throws: (any Error).self) { try await run("/b --prune", of: [("/b/x", "1")], on: etcd) }
  }

  @Test("takes few transactions for repeated keys, and the last value wins")
  func repeatedKeys() async throws {
    let node = try EtcdNode.boot()
    _ = try await run(of: (0..<600).flatMap { [("/\($0)", "first"), ("/\($0)", "last")] }, on: FarEtcd(node))
    let stored = try await node.range(RangeRequest(KeyRange(prefix: "/".data), at: 0))
    #expect(stored.kvs.count { $0.value == "last".data && $0.version == 2 } == 600)
    #expect(stored.header.revision < 30)
  }

  @Test("has 16 transactions under way")
  func underWay() async throws {
    let node = try EtcdNode.boot()
    let etcd = FarEtcd(node) { request, etcd in
      guard (request as! TxnRequest).success[0].requestPut.key.starts(with: "b".data) else { return }
      try await eventually { etcd.counts.mostUnderWay >= 16 }
    }
    var writer = ChangeWriter(etcd: etcd, operationsMax: 2) { _, _ in }
    for key in (0..<16).map({ "a\($0)".data }) + (0..<64).map({ "b\($0)".data }) {
      try await writer.add(ChangeSet.Step(changes: [KeyChange(key: key, old: nil, new: KeyValue(key, Data()))]))
    }
    try await writer.flush()
    #expect(writer.writtenCount == 80 && etcd.counts.mostUnderWay == 16)
  }

  @Test("never names a key twice in a transaction, wherever it stands in a step")
  func repeatedInPairs() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let node = try EtcdNode.boot()
    var writer = ChangeWriter(etcd: node) { _, _ in }
    var expected: KeyMap<Data> = [:]
    for step in 0..<300 {
      let keys = (10..<30).shuffled(using: &random).prefix(2).map { "\($0)".data }
      for key in keys { expected[key] = "\(step)".data }
      try await writer.add(ChangeSet.Step(changes: keys.map { KeyChange(key: $0, new: KeyValue($0, "\(step)".data)) }))
    }
    try await writer.flush()
    #expect(try await node.pairs(of: expected.keys.map(\.data)).mapValues(\.value) == expected)
  }

  enum Obstacle: CaseIterable { case none, largeNeighbours, forbiddenNeighbours, compaction }

  @Test("finds what reads of single keys find", arguments: Obstacle.allCases)
  func lookup(obstacle: Obstacle) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    func key() -> Data { "/\(Int.random(in: 0..<30, using: &random))/\(Int.random(in: 0..<40, using: &random))".data }
    var stored = (0..<600).map { KeyValue(key(), "v\($0)".data) }
    if obstacle == .largeNeighbours { stored.append(KeyValue(key() + [1], Data(count: 1 << 20))) }
    let node = try await EtcdNode.boot(with: stored)
    let etcd = FarEtcd(node) { request, _ in
      if obstacle == .forbiddenNeighbours, !(request as! RangeRequest).rangeEnd.isEmpty {
        throw EtcdError.permissionDenied
      }
    }
    var lookup = KeyLookup(on: etcd, at: 0, keepsRevision: true)
    for _ in 0..<3 {
      let keys = (0..<400).map { _ in key() }
      try await lookup.prefetch(keys)
      for page in keys.chunks(of: 150) {
        var expected: KeyMap<KeyValue> = [:]
        for key in page { expected[key] = try await node.range(.with { $0.key = key }).kvs.first }
        #expect(try await lookup.pairs(of: page) == expected)
      }
      guard obstacle == .compaction else { continue }
      let revision = try await node.put(.with { $0.key = key() }).header.revision
      _ = try await node.compact(.with { $0.revision = revision })
    }
  }

  @Test("jumps over a long run of other keys")
  func jump() async throws {
    let wanted = (0..<9000).map { "/\($0 < 8000 ? "a" : "c")/\(10_000 + $0)".data }
    let stored = (wanted.prefix(8000) + wanted.suffix(300)).map { KeyValue($0, Data()) }
    let others = (100..<200).map { KeyValue("/b/\($0)".data, Data(count: 200_000)) }
    let etcd = FarEtcd(try await EtcdNode.boot(with: stored + others))
    var lookup = KeyLookup(on: etcd, at: 0, keepsRevision: true)
    try await lookup.prefetch(wanted)
    let calls = etcd.counts.ranges
    #expect(try await lookup.pairs(of: wanted.suffix(1000)).count == 300)
    #expect(etcd.counts.ranges == calls, "none is read by its name")
  }

  @Test("says and leaves what it does on a node in the process", arguments: ["", "--dry-run"])
  func sameResult(flags: String) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    func records(_ count: Int) -> [(String, String)] {
      (0..<count).map { _ in
        let number = Int.random(in: 0..<2000, using: &random)
        return ("/\(number % 13)/\(number)", "v\(Int.random(in: 0..<2, using: &random))")
      }
    }
    let (stored, imported) = (records(700).map { KeyValue($0.data, $1.data) }, records(2500))
    var results: [(output: String, pairs: [Data: Data])] = []
    for isFar in [false, true] {
      let node = try await EtcdNode.boot(with: stored)
      let output = try await run(flags, of: imported, on: isFar ? FarEtcd(node) : node)
      let pairs = try await node.range(RangeRequest(.all)).kvs.map { ($0.key, $0.value) }
      results.append((output, Dictionary(uniqueKeysWithValues: pairs)))
    }
    let written = stored.map { ($0.key, $0.value) } + (flags.isEmpty ? imported.map { ($0.data, $1.data) } : [])
    #expect(results[0] == results[1])
    #expect(results[1].pairs == Dictionary(written) { $1 })
  }
}
