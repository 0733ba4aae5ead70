import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@Suite("Telling whether the history went back", .timeLimit(.minutes(2)))
struct HistoryMarkTests {
  private func node(with writes: [(key: String, value: String)]) async throws -> EtcdNode {
    let node = try EtcdNode.boot()
    for write in writes { _ = try await node.put(PutRequest(write.key, write.value)) }
    return node
  }

  /// The mark of a watch that has seen every write.
  private func mark(on node: EtcdNode, through revision: Int64) async throws -> HistoryMark {
    let watch = try await node.watch(WatchCreateRequest(prefix: "/", from: 2))
    defer { watch.cancel() }
    var mark = HistoryMark()
    while true {
      let response = try await watch.next()
      mark.record(response)
      if response.events.last?.kv.modRevision == revision { return mark }
    }
  }

  @Test("A history that parts from the one seen is noticed, and one that continues it never is")
  func random() async throws {
    var generator = SeededGenerator(seed: TestSeed.make())
    func writes(_ counts: ClosedRange<Int>, of value: String) -> [(key: String, value: String)] {
      (0..<Int.random(in: counts, using: &generator)).map { _ in ("/\(Int.random(in: 0..<3, using: &generator))", value)
      }
    }
    for _ in 0..<TestTier.count(everyday: 40, merge: 150) {
      let seen = writes(1...8, of: "old")
      let keptCount = min(Int.random(in: 0...12, using: &generator), seen.count)
      let original = try await node(with: seen)
      let later = try await node(with: seen.prefix(keptCount) + writes(0...12, of: "new"))
      let isContinued = keptCount == seen.count
      if isContinued, Bool.random(using: &generator) {
        let revision = try await later.range(RangeRequest("/")).header.revision
        _ = try await later.compact(.with { $0.revision = revision })
      }
      let mark = try await mark(on: original, through: Int64(seen.count + 1))
      let change = try await mark.compare(with: later, reading: "/".data, isThorough: true).change
      #expect((change == nil) == isContinued, "\(keptCount) of \(seen.count) writes were kept")
      await original.close()
      await later.close()
    }
  }

  @Test(
    "A watch without events notices a cluster that was refilled differently",
    arguments: [
      (old: "a=1 b=1", new: "a=1 b=1 c=1", isSame: true), ("a=1 b=1", "a=2 b=2 c=2", false),
      ("a=1 b=1", "b=1 a=1 c=1", false),
      ("x=1 x=1", "a=1 x=1 x=1", false), ("x=1 x=1", "x=2 x=2 a=1", true), ("a=1 b=1", "x=1 b=1 a=1", false),
    ])
  func refilled(old: String, new: String, isSame: Bool) async throws {
    // `x` is outside the watched prefix.
    func node(_ writes: String) async throws -> EtcdNode {
      try await self.node(
        with: writes.split(separator: " ").map { ($0.first == "x" ? "x" : "/\($0.first!)", String($0)) })
    }
    var mark = HistoryMark()
    mark.record(try await HistoryMark.Sample(of: WatchCreateRequest(prefix: "/"), on: try await node(old)))
    let change = try await mark.compare(with: try await node(new), reading: "/".data, isThorough: true).change
    #expect((change == nil) == isSame)
  }

  @Test("Another cluster ID counts, but a header without one is no evidence")
  func clusterID() {
    func header(_ id: UInt64, at revision: Int64) -> ResponseHeader {
      .with {
        $0.clusterID = id
        $0.revision = revision
      }
    }
    var mark = HistoryMark()
    mark.record(header(1, at: 10))
    mark.record(header(0, at: 99))
    #expect(mark.suggestsLostHistory(in: header(2, at: 50)))
    #expect(mark.suggestsLostHistory(in: header(1, at: 9)))
    #expect(!mark.suggestsLostHistory(in: header(1, at: 10)))
    #expect(!mark.suggestsLostHistory(in: header(0, at: 1)))
  }
}
