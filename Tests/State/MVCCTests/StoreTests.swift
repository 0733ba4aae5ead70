import TestSupport
import Testing

@testable import MVCC

@Suite struct StoreTests {
  /// key \ revision   2     3     4     5     6
  ///     a            put                     put
  ///     b                  put   del   put
  private func sampleStore() -> Store {
    var store = Store()
    store.put("a", "1")
    _ = store.commit()
    store.put("b", "1")
    _ = store.commit()
    store.delete("b")
    _ = store.commit()
    store.put("b", "2")
    _ = store.commit()
    store.put("a", "2")
    _ = store.commit()
    return store
  }

  @Test("Reads at a revision return the keys as of then")
  func history() throws {
    let store = sampleStore()
    #expect(store.revision == 6)
    #expect(try store.texts(at: 1) == [])
    #expect(try store.texts(at: 2) == ["a=1"])
    #expect(try store.texts(at: 3) == ["a=1", "b=1"])
    #expect(try store.texts(at: 4) == ["a=1"])
    #expect(try store.texts(at: 5) == ["a=1", "b=2"])
    #expect(try store.texts() == ["a=2", "b=2"])
    #expect(throws: RevisionError.future(current: 6)) { try store.texts(at: 7) }
  }

  @Test("A key created again gets a new create revision and version")
  func lives() throws {
    let records = try sampleStore().range(.all).records
    #expect(records.map(\.createRevision) == [2, 5])
    #expect(records.map(\.modRevision) == [6, 5])
    #expect(records.map(\.version) == [2, 1])
  }

  @Test("A restored store has its keys in order, even if they begin alike or contain zeros")
  func restoredOrder() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let keys = (0..<1000).map { _ in
      (0..<Int.random(in: 1...20, using: &random)).map { _ in
        [0, 0, 0, 1, 0xff].randomElement(using: &random)! as UInt8
      }
    }
    // Comparing this one must not fill the stack.
    let long = [UInt8](repeating: 0, count: 1 << 20)
    var store = Store()
    for key in keys + [long, long] {
      key.withUnsafeBytes { _ = store.put(key: $0, value: $0) }
      _ = store.commit()
    }
    var records: ContiguousArray<Record> = []
    store.forEachRecord { record in
      records.append(record)
      return true
    }
    let restored = try Store(restoring: records, compactedRevision: -1).range(.all).records
    let expected = Set(keys + [long]).sorted { $0.lexicographicallyPrecedes($1) }
    #expect(restored.map { $0.withKey { Array($0) } } == expected)
    #expect(restored.map(\.modRevision) == (try store.range(.all).records.map(\.modRevision)))
  }

  @Test("Replayed batches contain complete revisions, and end once they are large")
  func replayedBatches() {
    var store = Store()
    let large = String(repeating: "x", count: 600_000)
    for _ in 0..<3 {
      store.put("a", large)
      store.put("b", large)
      _ = store.commit()
    }
    let interest = WatchTable.Interest(
      range: .all, startRevision: 2, wantsPuts: true, wantsDeletes: true, wantsPrevious: false)
    var table = WatchTable()
    let id = table.open(interest, at: store.revision)
    for revision in store.revision - 2...store.revision {
      guard case .events(let batch, _)? = table.take(id, from: store) else {
        Issue.record("revision \(revision) was not delivered")
        return
      }
      #expect(batch.events.map(\.record.modRevision) == [revision, revision])
    }
  }

  @Test(
    "Compaction keeps the newest record of each key, unless it is an earlier tombstone",
    arguments: [
      (2, ["2.0 a", "3.0 b", "4.0 b†", "5.0 b", "6.0 a"]),
      (3, ["2.0 a", "3.0 b", "4.0 b†", "5.0 b", "6.0 a"]),
      (4, ["2.0 a", "4.0 b†", "5.0 b", "6.0 a"]),
      (5, ["2.0 a", "5.0 b", "6.0 a"]),
      (6, ["5.0 b", "6.0 a"]),
    ] as [(Int64, [String])])
  func compaction(revision: Int64, log: [String]) throws {
    var store = sampleStore()
    try store.compact(at: revision)
    #expect(store.needsSweep)
    let removed = store.sweep()
    #expect(store.logTexts == log)
    #expect(removed.count == 5 - log.count)
    #expect(!store.needsSweep)
    #expect(store.sweptRevision == revision)
    #expect(store.compactedRevision == revision)
    #expect(try store.texts() == ["a=2", "b=2"])
    #expect(throws: RevisionError.compacted(oldest: revision)) { try store.texts(at: revision - 1) }
    #expect(throws: RevisionError.compacted(oldest: revision)) { try store.compact(at: revision) }
    #expect(throws: RevisionError.future(current: 6)) { try store.compact(at: 7) }
  }

  @Test("A tombstone is removed by a compaction at a later revision")
  func compactedDeletion() throws {
    var store = Store()
    store.put("a", "1")
    _ = store.commit()
    store.delete("a")
    _ = store.commit()
    try store.compact(at: 3)
    store.put("b", "1")
    _ = store.commit()
    _ = store.sweep()
    #expect(store.logTexts == ["3.0 a†", "4.0 b"])
    store.delete("b")
    _ = store.commit()
    try store.compact(at: 4)
    _ = store.sweep()
    #expect(store.logTexts == ["4.0 b", "5.0 b†"])
    try store.compact(at: 5)
    _ = store.sweep()
    store.put("c", "1")
    _ = store.commit()
    try store.compact(at: 6)
    _ = store.sweep()
    #expect(store.logTexts == ["6.0 c"])
    store.put("a", "2")
    #expect(store.commit()[0].record.version == 1)
  }

  @Test("A tombstone replaced within the compacted revision is removed")
  func compactedUndoneDeletion() throws {
    var store = Store()
    store.put("a", "1")
    _ = store.commit()
    store.delete("a")
    store.put("a", "2")
    _ = store.commit()
    try store.compact(at: 3)
    _ = store.sweep()
    #expect(store.logTexts == ["3.1 a"])
  }

  @Test("A watch that starts at the compacted revision receives that revision's deletions")
  func compactedDeletionIsWatched() throws {
    var store = Store()
    store.put("a", "1")
    _ = store.commit()
    store.delete("a")
    _ = store.commit()
    try store.compact(at: 3)
    _ = store.sweep()
    var table = WatchTable()
    let id = table.open(WatchTable.Interest(range: .all, startRevision: 3), at: store.revision)
    guard case .events(let batch, _)? = table.take(id, from: store) else {
      Issue.record("the watch received nothing")
      return
    }
    #expect(batch.events.map(\.record.isTombstone) == [true])
  }

  @Test("A transaction is one revision, and reads within it see its writes")
  func transaction() throws {
    var store = Store()
    store.put("a", "1")
    #expect(store.readRevision == 2)
    #expect(try store.texts() == ["a=1"])
    store.put("b", "1")
    store.delete("a")
    #expect(try store.texts() == ["b=1"])
    #expect(store.revision == 1)
    #expect(store.commit().map(\.record.revision.sub) == [0, 1, 2])
    #expect(store.revision == 2)
    #expect(store.commit().isEmpty)
    #expect(store.revision == 2)
  }

  @Test("A range's count includes all its keys, regardless of the limit")
  func limits() throws {
    var store = Store()
    for number in 100..<400 { store.put("k\(number)", "v") }
    store.delete("k150")
    _ = store.commit()
    let found = try store.range(KeyRange(start: Array("k149".utf8), end: .below(Array("k250".utf8))), limit: 2)
    #expect(found.records.map(\.keyText) == ["k149", "k151"])
    #expect(found.count == 100)
    #expect(try store.range(.prefix("k2"), countOnly: true).count == 100)
    #expect(try store.range(KeyRange(start: Array("k399".utf8), end: .below(Array("k1".utf8)))).count == 0)
  }

  @Test("A key belongs to the lease of its newest put")
  func leases() {
    var store = Store()
    store.put("b", "1", lease: 7)
    store.put("a", "1", lease: 7)
    store.put("c", "1", lease: 8)
    #expect(store.keys(of: 7) == [Array("a".utf8), Array("b".utf8)])
    store.put("a", "2", lease: 8)
    store.delete("b")
    #expect(store.keys(of: 7) == [])
    #expect(store.keys(of: 8) == [Array("a".utf8), Array("c".utf8)])
    store.put("c", "2")
    #expect(store.keys(of: 8) == [Array("a".utf8)])
  }

  @Test("The hash of an empty store equals etcd 3.5's")
  func emptyHash() throws {
    #expect(try Store().hash() == 1_084_519_789)
  }

  @Test("A page of a past revision needn't visit the keys after it")
  func pastCount() throws {
    var store = Store()
    for number in 10..<30 { store.put("k\(number)", "1") }
    store.delete("k29")
    _ = store.commit()
    for key in ["k10", "k11", "k12"] { store.delete(key) }
    for key in ["k10", "k13", "k13", "k29", "k30", "k30", "k31", "other"] { store.put(key, "2") }
    store.delete("k31")
    _ = store.commit()
    let range = KeyRange(key: Array("k".utf8), rangeEnd: Array("l".utf8))
    #expect(store.countFromLaterWrites(range, at: 2) == 19)
    #expect(try store.range(range, at: 2, limit: 3).count == 19)
    #expect(try store.range(range, at: 2, limit: 3, countsRest: false).count == 3)
    #expect(store.countFromLaterWrites(range, at: 1) == nil)
  }
}
