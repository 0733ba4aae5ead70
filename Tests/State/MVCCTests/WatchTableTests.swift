import MVCC
import Testing

@Suite struct WatchTableTests {
  @Test func `A watch from a future revision waits for it, even if the store is replaced meanwhile`() throws {
    var store = Store()
    var table = WatchTable()
    let id = table.open(WatchTable.Interest(range: .all, startRevision: 5), at: store.revision)
    store.put("a", "2")
    _ = store.commit()
    table.markAllUnsynced(at: store.revision)
    store.put("a", "3")
    _ = store.commit()
    #expect(table.take(id, from: store).map { _ in true } == nil)
    #expect(!table.isReady(id, at: store.revision), "the watch would be polled in a loop")

    for value in ["4", "5"] {
      store.put("a", value)
      _ = table.publish(store.commit(), at: store.revision)
    }
    guard case .events(let batch, revision: 5)? = table.take(id, from: store) else {
      Issue.record("the watch received nothing")
      return
    }
    #expect(batch.events.map(\.record.valueText) == ["5"])
  }

  @Test func `Watches of many overlapping ranges read a large revision from the store, and miss nothing`() {
    var store = Store()
    var table = WatchTable()
    let ids = (0..<3).map { table.open(.init(range: KeyRange(key: Array("a\($0)".utf8), rangeEnd: [0])), at: 1) }
    let unrelated = table.open(.init(range: KeyRange(key: Array("a".utf8))), at: 1)
    store.put("b", "")
    _ = table.publish(store.commit(), at: 2)
    for number in 0..<1000 { store.put("b\(number)", "") }
    let changes = store.commit()
    let matches = table.matches(of: changes, at: 3) { 100 }
    #expect(table.publish(changes, at: 3, prepared: matches) == ids && table.queuedEventCount == ids.count)
    #expect(table.isCurrent(unrelated, at: 3))
    for id in ids {
      var counts: [Int] = []
      while case .events(let batch, _)? = table.take(id, from: store) { counts.append(batch.events.count) }
      #expect(counts == [1, 1000])
    }
  }

  @Test(
    "Only a watch that asks for it, and is behind, gets several small revisions in one message",
    arguments: [
      (true, 3, 1, [1, 1, 1]), (true, 5, 1, [5]), (false, 5, 1, [1, 1, 1, 1, 1]), (true, 5, 12_000, [2, 1, 1, 1]),
    ])
  func joining(joins: Bool, count: Int, size: Int, expected: [Int]) {
    var store = Store()
    var table = WatchTable()
    var interest = WatchTable.Interest(range: .all)
    interest.batchesRevisions = joins
    let id = table.open(interest, at: store.revision)
    for _ in 0..<count {
      store.put("a", String(repeating: "v", count: size))
      _ = table.publish(store.commit(), at: store.revision)
    }
    var counts: [Int] = []
    var revisions: [UInt8] = []
    while case .events(let batch, let revision)? = table.take(id, from: store) {
      #expect(revision == batch.events.last?.record.modRevision)
      counts.append(batch.events.count)
      revisions += batch.encoded { $0.map { UInt8($0.record.modRevision) } }
    }
    #expect(counts == expected)
    let written: [UInt8] = (0..<count).map { UInt8($0 + 2) }
    #expect(revisions == written)
    #expect(table.isCurrent(id, at: store.revision))
  }

  @Test func `The ID of a closed watch never names the watch that takes its place`() {
    var table = WatchTable()
    let closed = table.open(WatchTable.Interest(range: .all), at: 1)
    table.close(closed)
    let open = table.open(WatchTable.Interest(range: .all), at: 1)
    table.close(closed)
    table.requestProgress(closed)
    #expect(table.count == 1)
    #expect(table.isCurrent(open, at: 1) && !table.isReady(open, at: 1))
    #expect(table.open(WatchTable.Interest(range: .all), at: 1) != open)
  }

  @Test func `A watch gets no progress before its start`() throws {
    var store = Store()
    var table = WatchTable()
    let id = table.open(WatchTable.Interest(range: .all, startRevision: 4), at: store.revision)
    func progress() -> Int64? {
      if case .progress(let revision)? = table.take(id, from: store) { revision } else { nil }
    }
    table.requestProgress(id)
    #expect(progress() == nil)
    #expect(!table.isReady(id, at: store.revision), "the watch would be polled in a loop")
    #expect(!table.isCurrent(id, at: store.revision))

    for value in ["2", "3"] {
      store.put("a", value)
      _ = table.publish(store.commit(), at: store.revision)
    }
    #expect(table.isCurrent(id, at: store.revision))
    #expect(progress() == 3)
  }

  @Test func `Large events that a client doesn't read stay in the store, and it still gets them all`() throws {
    var store = Store()
    var table = WatchTable()
    let id = table.open(WatchTable.Interest(range: .all), at: store.revision)
    let values = (0..<8).map { "\($0)" + String(repeating: "v", count: 1_000_000) }
    for value in values {
      store.put("a", value)
      _ = table.publish(store.commit(), at: store.revision)
    }
    #expect(table.queuedEventCount < 6)
    var received: [String] = []
    while case .events(let batch, _)? = table.take(id, from: store) { received += batch.events.map(\.record.valueText) }
    #expect(received == values)
  }

  @Test("Watches may open and close between matching a revision and publishing it", arguments: [false, true])
  func preparedMatches(opensAnother: Bool) {
    var store = Store()
    var table = WatchTable()
    var ids = (0..<2).map { _ in table.open(WatchTable.Interest(range: .all), at: 1) }
    for key in ["a", "b"] { store.put(key, "1") }
    let changes = store.commit()
    let matches = table.matches(of: changes, at: 2)
    if opensAnother { ids.append(table.open(WatchTable.Interest(range: .all), at: 1)) }
    table.close(ids.removeFirst())
    #expect(table.publish(changes, at: 2, prepared: matches) == ids)
    for id in ids {
      guard case .events(let batch, _)? = table.take(id, from: store) else { return #expect(Bool(false), "no events") }
      #expect(batch.events.count == 2 && table.isCurrent(id, at: 2))
    }
  }

  @Test("Equal watches share the events of a large write, even if another write follows at once")
  func sharedBatches() {
    var store = Store()
    var table = WatchTable()
    let ids = (0..<10).map { table.open(WatchTable.Interest(range: .all, wantsPrevious: $0 < 5), at: 1) }
    for size in [3_000_000, 1] {
      for key in ["a", "b"] { store.put(key, String(repeating: "v", count: size)) }
      _ = table.publish(store.commit(), at: store.revision)
    }
    var batches: [EventBatch] = []
    for case .events(let batch, _)? in ids.map({ table.takeQueued($0) }) { batches.append(batch) }
    #expect(batches.count == 10 && Set(batches.map(ObjectIdentifier.init)).count == 2)
    #expect(Set(batches.flatMap { $0.fragments(of: 1 << 20) }.map(ObjectIdentifier.init)).count == 4)
  }
}
