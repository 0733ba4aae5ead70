import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct WatchTests {
  private func watchAll(_ node: EtcdNode, _ change: (inout WatchCreateRequest) -> Void) async throws -> WatchStream {
    var request = WatchCreateRequest()
    request.key = Data([0])
    request.rangeEnd = Data([0])
    change(&request)
    let watch = try await node.watch(request)
    #expect(try await watch.responses.next()?.created == true)
    return watch
  }

  @Test("A slow reader gets all events in order")
  func slowReader() async throws {
    let node = try EtcdNode.boot()
    let watch = try await watchAll(node) { _ in }
    for number in 0..<5000 { _ = try await node.put(PutRequest("k", "\(number)")) }
    var seen: [String] = []
    while seen.count < 5000 {
      let response = try #require(try await watch.responses.next())
      seen += response.values
    }
    let written = (0..<5000).map { "\($0)" }
    #expect(seen == written)
    // Once the reader has caught up, it gets new events again.
    _ = try await node.put(PutRequest("k", "last"))
    let last = try #require(try await watch.responses.next())
    #expect(last.events.map(\.kv.value) == ["last".data])
    #expect(last.header.revision == 5002)
    await node.close()
  }

  @Test("A large revision is split into fragments only if the client asked for them")
  func fragments() async throws {
    let node = try EtcdNode.boot()
    let cut = try await watchAll(node) { $0.fragment = true }
    let whole = try await watchAll(node) { _ in }
    let large = String(repeating: "v", count: 1_000_000)
    for key in ["a", "b", "c"] {
      _ = try await node.put(PutRequest(key, large))
    }
    // This deletion has three large previous values in one revision.
    let deleting = try await watchAll(node) {
      $0.fragment = true; $0.prevKv = true
    }
    _ = try await node.deleteRange(DeleteRangeRequest("a", "d"))

    for _ in 0..<3 { #expect(try await cut.responses.next()?.fragment == false) }
    for _ in 0..<3 { #expect(try await whole.responses.next()?.events.count == 1) }
    #expect(try await whole.responses.next()?.events.count == 3)

    var parts: [WatchResponse] = []
    repeat { parts.append(try #require(try await deleting.responses.next())) } while parts.last!.fragment
    #expect(parts.count == 2)
    #expect(parts.flatMap(\.events).map(\.kv.key) == ["a", "b", "c"].map(\.data))
    #expect(parts.flatMap(\.events).allSatisfy { $0.prevKv.value == large.data })
    await node.close()
  }

  @Test("Filters leave out puts or deletions")
  func filters() async throws {
    let node = try EtcdNode.boot()
    let puts = try await watchAll(node) { $0.filters = [.nodelete] }
    let deletes = try await watchAll(node) { $0.filters = [.noput] }
    _ = try await node.put(PutRequest("a", "1"))
    _ = try await node.deleteRange(DeleteRangeRequest("a"))
    _ = try await node.put(PutRequest("a", "2"))
    #expect(try await puts.responses.next()?.header.revision == 2)
    #expect(try await puts.responses.next()?.header.revision == 4)
    #expect(try await deletes.responses.next()?.header.revision == 3)
    await node.close()
  }

  @Test("A watch without events gets progress notifications if it asked for them")
  func progressNotify() async throws {
    var configuration = NodeConfiguration.inMemory
    configuration.progressNotifyInterval = .milliseconds(20)
    let node = try EtcdNode.boot(configuration)
    var request = WatchCreateRequest(prefix: "a")
    request.progressNotify = true
    let watch = try await node.watch(request)
    _ = try await watch.responses.next()
    _ = try await node.put(PutRequest("b", "unseen"))
    for _ in 0..<2 {
      let progress = try #require(try await watch.responses.next())
      #expect(progress.events.isEmpty)
      #expect(progress.header.revision <= 2)
    }
    await node.close()
  }

  @Test("A watch from a negative revision is refused, because such events are gone")
  func negativeStart() async throws {
    let node = try EtcdNode.boot()
    await #expect(throws: EtcdError.compacted) { try await node.watch(WatchCreateRequest(prefix: "a", from: -5)) }
    await node.close()
  }

  @Test("A watch of an empty range is refused")
  func emptyRange() async throws {
    let node = try EtcdNode.boot()
    var request = WatchCreateRequest()
    request.key = "b".data
    request.rangeEnd = "a".data
    await #expect {
      try await node.watch(request)
    } throws: {
      ($0 as! EtcdError).message == "mvcc: watcher range is empty"
    }
    await node.close()
  }

  @Test("Each of several watchers gets the events of concurrent writers once, in order")
  func concurrency() async throws {
    let node = try EtcdNode.boot()
    let watches = try await withThrowingTaskGroup(of: WatchStream.self) { group in
      for _ in 0..<4 { group.addTask { try await watchAll(node) { _ in } } }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    try await withThrowingTaskGroup(of: Void.self) { group in
      for writer in 0..<4 {
        group.addTask {
          for number in 0..<500 { _ = try await node.put(PutRequest("w\(writer)", "\(number)")) }
        }
      }
      for watch in watches {
        group.addTask {
          var revisions: [Int64] = []
          while revisions.count < 2000 {
            revisions += try #require(try await watch.responses.next()).events.map(\.kv.modRevision)
          }
          #expect(revisions == Array(2...2001))
        }
      }
      try await group.waitForAll()
    }
    await node.close()
  }

  @Test("A large revision is left to another thread, and comes before later events and progress", arguments: [0, 2])
  func largeRevision(startRevision: Int64) async throws {
    var configuration = NodeConfiguration.inMemory
    configuration.maxTxnOps = 1100
    let node = try EtcdNode.boot(configuration)
    func open() throws -> NodeWatch {
      try node.openWatch(WatchCreateRequest(prefix: "k", from: startRevision), id: 0, by: .root)
    }
    let early = startRevision == 0 ? try open() : nil
    _ = try await node.txn(TxnRequest((0..<1100).map { .put("k\($0)") }))
    let watch = try early ?? open()
    #expect(try await watch.next()?.created == true)
    guard case .behind = watch.poll() else { throw EtcdError(.internal, "the caller's thread has read the events") }
    #expect(node.revisionDelivered(to: [watch]) == nil)
    try await awaitCallback { done in watch.replay { done(()) } }
    _ = try await node.put(PutRequest("k", "last"))
    #expect(try await watch.next()?.events.count == 1100)
    #expect(try await watch.next()?.values == ["last"])
    #expect(node.revisionDelivered(to: [watch]) == 3)
    await node.close()
  }
}
