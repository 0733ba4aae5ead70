import EtcdAPI
import Foundation
import Recovery
import TestSupport
import Testing

@testable import EmbeddedCluster
@testable import EtcdServer

@Suite("A standalone node that grows into a cluster", .timeLimit(.minutes(3))) struct GrowingNodeTests {
  private let standalone: EtcdNode
  private let node: GrowingNode

  init() throws {
    standalone = try EtcdNode.boot()
    node = GrowingNode(standalone)
  }

  /// - Parameter meanwhile: runs after the data has been copied, and before the cluster takes over.
  private func grow(meanwhile: () async throws -> Void = {}) async throws {
    _ = try await node.grow { standalone in
      let backup = try Backup(of: standalone)
      try await meanwhile()
      var configuration = EmbeddedCluster.Configuration(nodeCount: 1)
      configuration.initialMembers = [standalone.initialMember]
      configuration.restore = { _, members, folder, disk throws(EtcdError) in
        try backup.restore(into: folder, on: disk, of: members)
      }
      return try await EmbeddedCluster.boot(configuration)
    }
  }

  private func openWatch(from revision: Int64 = 0) async throws -> WatchStream {
    let watch = try await node.watch(WatchCreateRequest(prefix: "/w/", from: revision))
    try #require(try await watch.next().created)
    return watch
  }

  private func values(of watch: WatchStream, through last: String) async throws -> [String] {
    var values: [String] = []
    while values.last != last {
      let response = try await watch.next()
      try #require(!response.created)
      values += response.values
    }
    return values
  }

  @Test("Writes during the move are applied once, and watched once")
  func concurrentWrites() async throws {
    let watch = try await openWatch()
    let written = (1...300).map(String.init)
    let writer = Task { for value in written { _ = try await node.put(PutRequest("/w/k", value)) } }
    try await withChildTasks { children in
      let seen = children.start { try await values(of: watch, through: "last") }
      try await eventually(every: .milliseconds(1)) { standalone.revision > 1 }
      try await grow()
      try await writer.value
      let revision = try await node.put(PutRequest("/w/k", "last")).header.revision
      #expect(try await seen.value() == written + ["last"])
      #expect(revision == 302)
      await node.close()
    }
  }

  @Test("A write waits for the move, whether that succeeds or fails", arguments: [true, false])
  func waitingWrite(succeeds: Bool) async throws {
    let watch = try await openWatch()
    var writer: Task<PutResponse, any Error>?
    let grown: Void? = try? await grow {
      writer = Task { try await node.put(PutRequest("/w/k", "1")) }
      await #expect(throws: EtcdError.stopped) { try await standalone.put(PutRequest("/w/k", "direct")) }
      if !succeeds { throw EtcdError.cancelled }
    }
    #expect((grown != nil) == succeeds)
    #expect(node.endpoints == [succeeds ? "default" : "embedded"])
    #expect(try await writer?.value.header.revision == 2)
    #expect(try await values(of: watch, through: "1") == ["1"])
    await node.close()
  }

  @Test("A lease doesn't expire between the copy and the switch")
  func expiry() async throws {
    let lease = try await node.leaseGrant(.with { $0.ttl = 2 }).id
    _ = try await node.put(PutRequest("/w/k", "1", lease: lease))
    let watch = try await openWatch()
    try await grow {
      try await eventually { try await standalone.leaseTimeToLive(.with { $0.id = lease }).ttl < 0 }
    }
    _ = try await node.put(PutRequest("/w/other", "2"))
    // A second deletion, or none, would mean that the histories of the node and the cluster differ.
    var events: [Event] = []
    while events.count < 2 { events += try await watch.next().events }
    #expect(events.map(\.kv.modRevision) == [3, 4])
    #expect(events.count { $0.type == .delete } == 1 && standalone.revision == 2)
    await node.close()
  }

  @Test("A lease keeps the time that it had left")
  func leaseTime() async throws {
    let lease = try await node.leaseGrant(.with { $0.ttl = 600 }).id
    func remaining() async throws -> Int64 { try await node.leaseTimeToLive(.with { $0.id = lease }).ttl }
    try await eventually { try await remaining() < 599 }
    try await grow()
    #expect(try await (1..<599).contains(remaining()))
    await node.close()
  }

  @Test("A lease can be renewed during the copy, and the cluster knows of it")
  func renewalDuringCopy() async throws {
    let lease = try await node.leaseGrant(.with { $0.ttl = 600 }).id
    func remaining() async throws -> Int64 { try await node.leaseTimeToLive(.with { $0.id = lease }).ttl }
    try await grow {
      try await eventually { try await remaining() < 599 }
      #expect(try await standalone.leaseKeepAlive(.with { $0.id = lease }).ttl == 600)
    }
    let inherited = try await remaining()
    let original = standalone.stateMachine.timeToLive(.with { $0.id = lease })?.0.ttl
    #expect(try inherited >= #require(original))
    await node.close()
  }

  @Test("A renewal doesn't revive a lease that has expired during the copy", arguments: [true, false])
  func lateRenewal(succeeds: Bool) async throws {
    let lease = try await node.leaseGrant(.with { $0.ttl = 2 }).id
    _ = try await node.put(PutRequest("/w/k", "1", lease: lease))
    var renewal: Task<LeaseKeepAliveResponse, any Error>?
    try? await grow {
      try await eventually { try await standalone.leaseTimeToLive(.with { $0.id = lease }).ttl < 0 }
      renewal = Task { try await node.leaseKeepAlive(.with { $0.id = lease }) }
      if !succeeds { throw EtcdError.cancelled }
    }
    #expect(try await renewal?.value.ttl == 0)
    #expect(try await node.range(RangeRequest("/w/k")).count == 0)
    await node.close()
  }

  @Test("Watches that are quiet, unread or ahead continue in spite of a compaction")
  func compaction() async throws {
    let (unread, ahead) = (try await openWatch(), try await openWatch(from: 7))
    _ = try await node.put(PutRequest("/w/k", "at 2"))
    let quiet = try await openWatch()
    for _ in 3...5 { _ = try await node.put(PutRequest("/other")) }
    _ = try await node.compact(.with { $0.revision = 5 })
    try await grow()
    for revision in 6...7 { _ = try await node.put(PutRequest("/w/k", "at \(revision)")) }
    #expect(try await values(of: unread, through: "at 7") == ["at 2", "at 6", "at 7"])
    #expect(try await values(of: quiet, through: "at 7") == ["at 6", "at 7"])
    #expect(try await values(of: ahead, through: "at 7") == ["at 7"])
    await node.close()
  }

  @Test("A watch whose reader is slow loses nothing to a compaction after the move")
  func laterCompaction() async throws {
    let unread = try await openWatch()
    _ = try await node.put(PutRequest("/w/k", "at 2"))
    try await grow()
    for revision in 3...5 { _ = try await node.put(PutRequest("/w/k", "at \(revision)")) }
    _ = try await node.compact(.with { $0.revision = 5 })
    #expect(try await values(of: unread, through: "at 5") == ["at 2", "at 3", "at 4", "at 5"])
    await node.close()
  }

  @Test("A watch that has ended stays ended, and one that has moved still reports progress")
  func endedWatches() async throws {
    for _ in 2...3 { _ = try await node.put(PutRequest("/w/k")) }
    _ = try await node.compact(.with { $0.revision = 3 })
    let (cancelled, compacted, open) = (try await openWatch(), try await openWatch(from: 2), try await openWatch())
    cancelled.cancel()
    try await grow()
    _ = try await node.put(PutRequest("/w/k", "1"))
    #expect(try await cancelled.responses.next() == nil)
    #expect(try await compacted.responses.next()?.compactRevision == 3)
    #expect(try await compacted.responses.next() == nil)
    #expect(try await values(of: open, through: "1") == ["1"])
    try await open.requestProgress()
    #expect(try await open.next().header.revision == 4)
    await node.close()
  }

  @Test("Calls fail after the node is closed")
  func closed() async throws {
    await node.close()
    await #expect(throws: EtcdError.stopped) { try await node.put(PutRequest("k")) }
  }
}
