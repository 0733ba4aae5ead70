import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct EtcdNodeTests {
  @Test("A new node has the revision and members of a new etcd")
  func fresh() async throws {
    let node = try EtcdNode.boot()
    let status = try await node.status(StatusRequest(), at: EtcdNode.endpoint)
    #expect(status.header.clusterID == 14_841_639_068_965_178_418)
    #expect(status.header.memberID == 10_276_657_743_932_975_437)
    #expect(status.header.revision == 1)
    #expect(status.header.raftTerm == 2)
    #expect(status.raftIndex == 4)
    #expect(status.raftAppliedIndex == 4)
    #expect(status.leader == status.header.memberID)
    #expect(status.version == EtcdRelease.version)

    let members = try await node.memberList(MemberListRequest())
    #expect(members.header.revision == 0)
    #expect(members.members.map(\.name) == ["default"])
    #expect(members.members[0].peerUrls == ["http://localhost:2380"])
    #expect(members.members[0].clientUrls == ["http://localhost:2379"])
    await node.close()
  }

  @Test("A key can be read with its revisions and version")
  func putAndGet() async throws {
    let node = try EtcdNode.boot()
    let put = try await node.put(PutRequest("a", "1"))
    #expect(put.header.revision == 2)
    _ = try await node.put(PutRequest("a", "2"))
    let found = try await node.range(RangeRequest("a"))
    #expect(found.header.revision == 3)
    #expect(found.count == 1)
    #expect(found.kvs.map(\.value) == ["2".data])
    #expect(found.kvs[0].createRevision == 2)
    #expect(found.kvs[0].modRevision == 3)
    #expect(found.kvs[0].version == 2)
    await node.close()
    await #expect(throws: EtcdError.stopped) { try await node.range(RangeRequest("a")) }
  }

  @Test("A watch returns past events, then new ones")
  func watch() async throws {
    let node = try EtcdNode.boot()
    _ = try await node.put(PutRequest("a/1", "old"))
    var request = WatchCreateRequest(prefix: "a/", from: 2)
    request.prevKv = true
    let watch = try await node.watch(request)
    #expect(try await watch.responses.next()?.created == true)
    let history = try #require(try await watch.responses.next())
    #expect(history.events.map(\.kv.value) == ["old".data])

    try await withChildTasks { children in
      let next = children.start { try await watch.responses.next() }
      _ = try await node.put(PutRequest("b", "unseen"))
      _ = try await node.put(PutRequest("a/1", "new"))
      let live = try #require(try await next.value())
      #expect(live.header.revision == 4)
      #expect(live.events.map(\.kv.value) == ["new".data])
      #expect(live.events.map(\.prevKv.value) == ["old".data])

      try await watch.requestProgress()
      let progress = try #require(try await watch.responses.next())
      #expect(progress.events.isEmpty)
      #expect(progress.header.revision == 4)
      watch.cancel()
      #expect(try await watch.responses.next() == nil)
      await node.close()
    }
  }

  @Test("A waiting watch ends when its task is cancelled or the node closes")
  func watchEnds() async throws {
    let node = try EtcdNode.boot()
    let request = WatchCreateRequest(prefix: "a")
    let first = try await node.watch(request)
    _ = try await first.responses.next()
    let task = Task { try await first.responses.next() }
    task.cancel()
    await #expect(throws: EtcdError.self) { try await task.value }

    let second = try await node.watch(request)
    _ = try await second.responses.next()
    try await withChildTasks { children in
      let last = children.start { try await second.responses.next() }
      await node.close()
      let response = try await last.value()
      #expect(response == nil)
    }
  }

  @Test("A watch from a compacted revision ends with that reason")
  func compactedWatch() async throws {
    let node = try EtcdNode.boot()
    for value in ["1", "2", "3"] { _ = try await node.put(PutRequest("a", value)) }
    var compaction = CompactionRequest()
    compaction.revision = 4
    _ = try await node.compact(compaction)
    let watch = try await node.watch(WatchCreateRequest(prefix: "a", from: 2))
    _ = try await watch.responses.next()
    let last = try #require(try await watch.responses.next())
    #expect(last.canceled)
    #expect(last.compactRevision == 4)
    #expect(try await watch.responses.next() == nil)
    await node.close()
  }

  @Test("An expired lease deletes its keys in one revision")
  func leaseExpires() async throws {
    let node = try EtcdNode.boot()
    var grant = LeaseGrantRequest()
    grant.ttl = 1
    let lease = try await node.leaseGrant(grant)
    #expect(lease.ttl == 2)
    for key in ["x", "y"] { _ = try await node.put(PutRequest(key, "v", lease: lease.id)) }
    var request = WatchCreateRequest()
    request.key = Data([0])
    request.rangeEnd = Data([0])
    let watch = try await node.watch(request)
    _ = try await watch.responses.next()
    let gone = try #require(try await watch.responses.next())
    #expect(gone.events.map(\.type) == [.delete, .delete])
    #expect(gone.events.map(\.kv.key) == ["x".data, "y".data])
    #expect(gone.header.revision == 4)
    let leases = try await node.leaseLeases(LeaseLeasesRequest())
    #expect(leases.leases.isEmpty)
    await node.close()
  }
}
