import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import EmbeddedCluster
@testable import EtcdServer

@Suite("An embedded cluster", .timeLimit(.minutes(3))) struct EmbeddedClusterTests {
  private func put(_ value: String, on cluster: EmbeddedCluster) async throws {
    _ = try await cluster.put(PutRequest("k", value))
  }

  private func value(on cluster: EmbeddedCluster) async throws -> String? {
    try await cluster.range(RangeRequest("k")).values.first
  }

  /// Repeats a membership change until it is accepted: etcd requires members that are started and connected for a while.
  private func untilSteady<Result>(_ change: () async throws -> Result) async throws -> Result {
    var result: Result?
    try await eventually(every: .milliseconds(100), orElse: "the membership change is still refused") {
      do {
        result = try await change()
        return true
      } catch let error as EtcdError
        where [EtcdError.unhealthy, .memberNotEnoughStarted].contains(where: { $0.message == error.message })
      {
        return false
      }
    }
    return try #require(result)
  }

  /// Waits until the timeline contains an event.
  private func event(
    _ cluster: EmbeddedCluster, _ isWanted: (LabEvent.Kind) -> Bool
  ) async throws {
    try await eventually { cluster.timeline.contains { isWanted($0.kind) } }
  }

  @Test("A killed node is freed")
  func freed() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    try await put("1", on: cluster)
    let leader = try #require(cluster.quorum.leader)
    weak let killed = try cluster.running(leader).node
    let last = try #require(killed?.raftStatus.lastIndex)
    for member in cluster.members where member.name != leader { try await cluster.perform(.pause(member.name)) }
    // This request waits for a quorum, and keeps the node in memory.
    killed?.put(PutRequest("k"), by: .root) { _ in }
    try await eventually { killed.map { $0.raftStatus.lastIndex > last } ?? true }
    try await cluster.perform(.kill(leader))
    try await eventually { killed == nil }
    await cluster.close()
  }

  @Test("A proposal for one term fails in any other, and isn't forwarded")
  func ownTerm() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    try await put("1", on: cluster)
    let leader = try #require(cluster.quorum.leader)
    for name in cluster.members.map(\.name) {
      let node = try cluster.running(name).node
      func refusal(in term: UInt64) async throws -> EtcdError? {
        try await awaitCallback { done in
          node.propose(.leaseRevoke(.with { $0.id = 7 }), by: .root, leadingIn: term) { result in
            if case .failure(let error) = result {
              done(error)
            } else {
              done(nil)
            }
          }
        }
      }
      let term = node.raftStatus.term
      #expect(try await refusal(in: term) == (name == leader ? .leaseNotFound : .leaderChanged))
      #expect(try await refusal(in: term - 1) == .leaderChanged)
    }
    await cluster.close()
  }

  @Test("Acknowledged writes survive the death of each leader")
  func killedLeaders() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    for round in 1...5 {
      try await put("\(round)", on: cluster)
      let leader = try #require(cluster.quorum.leader)
      try await cluster.perform(.kill(leader))
      #expect(try await value(on: cluster) == "\(round)")
      try await cluster.perform(.start(leader))
    }
    let leaders = cluster.timeline.filter { if case .leads = $0.kind { true } else { false } }
    #expect(leaders.count >= 5)
    await cluster.close()
  }

  @Test("A watch gets every event once, while nodes are killed, paused and cut off")
  func watches() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 5))
    let watch = try await cluster.watch(.with { $0.key = "k".data })
    #expect(try await watch.responses.next()?.created == true)
    let count = 12
    let seen = Task {
      var values: [String] = []
      while values.count < 2 * count, let response = try await watch.responses.next() {
        values += response.events.map { String(decoding: $0.kv.value, as: UTF8.self) }
      }
      return values
    }
    for round in 0..<count {
      try await put("\(round)", on: cluster)
      let leader = try #require(cluster.quorum.leader)
      switch round % 3 {
      case 0:
        try await cluster.perform(.kill(leader))
        try await put("\(round)", on: cluster)
        try await cluster.perform(.start(leader))
      case 1:
        try await cluster.perform(.pause(leader))
        try await put("\(round)", on: cluster)
        try await cluster.perform(.resume(leader))
      default:
        try await cluster.perform(.partition([[leader]]))
        try await put("\(round)", on: cluster)
        try await cluster.perform(.heal)
      }
    }
    let expected = (0..<count).flatMap { ["\($0)", "\($0)"] }
    #expect(try await seen.value == expected)
    watch.cancel()
    await cluster.close()
  }

  @Test("An error reports that a write may have been applied if the node was killed during the call")
  func ambiguousWrites() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    try await put("1", on: cluster)
    let leader = try #require(cluster.quorum.leader)
    let process = try cluster.running(leader)
    // Wait for the entries of the start: three members joined and published, one leads, and the cluster version is set.
    let settled = 3 + 3 + 1 + 1 + 1
    try await eventually { process.node.raftStatus.committed >= settled }
    // The leader no longer receives acknowledgements, so it can't commit the write.
    for other in cluster.endpoints where other != leader {
      cluster.network.setFaults { $0.dropRates[.init(from: other, to: leader)] = 1 }
    }
    let write = Task { try await put("2", on: cluster) }
    try await eventually { process.node.raftStatus.lastIndex != process.node.raftStatus.committed }
    try await cluster.perform(.kill(leader))
    let error = await #expect(throws: EtcdError.self) { try await write.value }
    #expect(error?.cause == "\(leader) was killed")
    #expect(error?.remedy == "the request may still have been applied; check before retrying")
    await cluster.close()
  }

  @Test("A cluster grows from one node, and shrinks again")
  func membership() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 1))
    try await put("1", on: cluster)
    for name in ["node-2", "other"] {
      let added = try await untilSteady {
        try await cluster.memberAdd(.with { $0.peerUrls = ["http://\(name):2380"] })
      }
      cluster.name(added.member.id, name)
      try await eventually { cluster.members.last?.condition == .unstarted }
      try await cluster.perform(.start(name))
      try await put(name, on: cluster)
    }
    #expect(cluster.endpoints == ["node-1", "node-2", "other"])
    #expect(cluster.quorum.voterCount == 3)

    // Remove the first node, which may be the leader.
    let initialMember = try #require(cluster.members.first { $0.name == "node-1" })
    _ = try await untilSteady { try await cluster.memberRemove(.with { $0.id = initialMember.id }) }
    try await event(cluster) { $0 == .removed("node-1") }
    #expect(cluster.endpoints == ["node-2", "other"])
    #expect(try await value(on: cluster) == "other")
    await cluster.close()
  }

  @Test("A member that was removed while cut off learns of it when the network is healed")
  func removedInAbsence() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    try await put("1", on: cluster)
    let absent = try #require(cluster.members.first { $0.name != cluster.quorum.leader })
    try await cluster.perform(.partition([[absent.name]]))
    _ = try await untilSteady { try await cluster.memberRemove(.with { $0.id = absent.id }) }
    // The node that reports the members may apply the removal later than the node that answered.
    try await eventually { cluster.members.first { $0.id == absent.id }?.condition == .removed }
    try await eventually { cluster.quorum.voterCount == 2 }
    try await cluster.perform(.heal)
    try await event(cluster) { $0 == .removed(absent.name) }
    #expect(!cluster.endpoints.contains(absent.name))
    await cluster.close()
  }

  @Test("A cluster in a folder has the same nodes after a restart")
  func folders() async throws {
    let folder = TemporaryFolder()
    let path = folder.file("demo")
    #expect(try !EmbeddedCluster.isCluster(at: path))
    let first = try await EmbeddedCluster.boot(.init(nodeCount: 3, folder: path))
    try await put("kept", on: first)
    await #expect(throws: EtcdError.self) { try await EmbeddedCluster.boot(.init(nodeCount: 3, folder: path)) }
    await first.close()

    #expect(try EmbeddedCluster.isCluster(at: path))
    let second = try await EmbeddedCluster.boot(.init(nodeCount: 5, folder: path))
    #expect(second.nodeCount == 3)
    #expect(try await value(on: second) == "kept")
    await second.close()

    try FileManager.default.createDirectory(atPath: folder.file("single/member"), withIntermediateDirectories: true)
    let error = await #expect(throws: EtcdError.self) {
      try await EmbeddedCluster.boot(.init(nodeCount: 3, folder: folder.file("single")))
    }
    #expect(error?.message == "\(folder.file("single")) is the data directory of a single node, not of a cluster")
  }

  @Test("A node that has lost its data starts only if it is the sole member", arguments: [1, 3])
  func lostData(nodeCount: Int) async throws {
    let folder = TemporaryFolder()
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: nodeCount, folder: folder.file("d")))
    try await put("kept", on: cluster)
    try await cluster.perform(.stop("node-1"))
    try FileManager.default.moveItem(atPath: folder.file("d/node-1"), toPath: folder.file("aside"))
    if nodeCount > 1 {
      let error = await #expect(throws: EtcdError.self) { try await cluster.perform(.start("node-1")) }
      #expect(error?.commands.map(\.text) == ["member replace node-1"])
      // This fails if the refused start has left a directory.
      try FileManager.default.moveItem(atPath: folder.file("aside"), toPath: folder.file("d/node-1"))
    }
    try await cluster.perform(.start("node-1"))
    #expect(cluster.members.first?.condition == .up)
    await cluster.close()
  }

  @Test("A call to a node that can't answer fails at once, and suggests a command")
  func refusals() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    try await put("1", on: cluster)
    let leader = try #require(cluster.quorum.leader)
    let others = cluster.endpoints.filter { $0 != leader }
    try await cluster.perform(.partition([[others[0]]]))
    try await cluster.perform(.pause(others[1]))
    func refusal(at endpoint: String) async -> String? {
      do throws(EtcdError) {
        _ = try await cluster.range(RangeRequest("k"), at: endpoint)
        return nil
      } catch {
        return error.commands.first?.text ?? error.remedy
      }
    }
    #expect(await refusal(at: others[1]) == "lab resume \(others[1])")
    #expect(await refusal(at: others[0]) == "lab heal")
    try await cluster.perform(.resume(others[1]))
    #expect(await refusal(at: others[0]) == "lab heal")
    #expect(try await cluster.status(StatusRequest(), at: others[0]).header.memberID != 0)
    #expect(await refusal(at: "node-9") == "use one of these endpoints: node-1, node-2, node-3")
    await cluster.close()
  }
}
