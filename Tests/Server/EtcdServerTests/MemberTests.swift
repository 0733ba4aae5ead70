import EtcdAPI
import EtcdState
import Foundation
import TestSupport
import Testing

@testable import EtcdServer

@Suite("The members in a data folder", .timeLimit(.minutes(3))) struct MemberTests {
  private func members(of node: EtcdNode) async throws -> [Member] {
    try await node.memberList(MemberListRequest()).members
  }

  private func keys(of node: EtcdNode) async throws -> [String] {
    try await node.range(RangeRequest("\0", "\0")).kvs.map { String(decoding: $0.key, as: UTF8.self) }
  }

  @Test(
    "With --force-new-cluster, one member of an etcd cluster continues alone, with all acknowledged writes",
    .needsEtcd35)
  func forcedAlone() async throws {
    let cluster = try await RealEtcd.startCluster(of: 2)
    for number in 0..<30 { #expect(try await cluster[0].etcdctl("put", "k\(10 + number)", "v").status == 0) }
    // A linearizable read succeeds once the member has caught up.
    #expect(try await cluster[1].etcdctl("get", "k39").text == "k39\nv\n")
    for member in cluster { member.stop() }

    var configuration = NodeConfiguration(.folder(cluster[1].dataDirectory))
    #expect { try EtcdNode.boot(configuration) } throws: { error in
      (error as? EtcdError)?.message.contains("a cluster of several members") == true
    }
    configuration.forcesNewCluster = true
    let node = try EtcdNode.boot(configuration)
    #expect(try await keys(of: node) == (10..<40).map { "k\($0)" })
    let alone = try await members(of: node)
    #expect(alone.map(\.name) == ["node-b"])
    #expect(alone[0].peerUrls == [cluster[1].peerURL])
    await node.close()

    configuration.forcesNewCluster = false
    let again = try EtcdNode.boot(configuration)
    #expect(try await members(of: again) == alone)
    #expect(try await keys(of: again).count == 30)
    await again.close()
  }

  @Test("A follower that is forced to be alone after a crash keeps the last write before a pause")
  func forcedAfterCrash() async throws {
    let disk = SimulatedDisk()
    var configuration = NodeConfiguration(.folder("/data"))
    configuration.bootstrap = .together([
      InitialMember(name: configuration.name, peerURLs: configuration.peerURLs),
      InitialMember(name: "leader", peerURLs: ["http://leader:2380"]),
    ])
    let node = try EtcdNode.boot(
      configuration, in: NodeEnvironment(runtime: SteppedRuntime(), disk: disk, connect: { _, _ in RecordingLinks() }))
    let leader = try #require(node.stateMachine.membership.members.first { $0.id != node.memberID })

    // The log begins with one entry for each member. The commit index comes after the write, with a heartbeat.
    var put = try LogCommand.put(PutRequest("last", "1")).entry(id: 1, by: .anonymous, mayHaveEtcd34: false)
    (put.index, put.term) = (3, 2)
    var append = RaftMessage.with { ($0.from, $0.to, $0.term) = (leader.id, node.memberID, 2) }
    var heartbeat = append
    (append.type, append.index, append.logTerm, append.entries) = (.msgApp, 2, 1, [put])
    (heartbeat.type, heartbeat.commit) = (.msgHeartbeat, 3)
    for message in [append, heartbeat] { node.receive([message]) }
    for _ in 0..<2 { node.replicator?.tick() }

    disk.killProcess()
    configuration.forcesNewCluster = true
    let forced = try EtcdNode.boot(configuration, in: NodeEnvironment(runtime: SteppedRuntime(), disk: disk))
    #expect(try await keys(of: forced) == ["last"])
  }

  @Test("A new name and new client URLs replace the stored ones only if the node publishes them")
  func publication() async throws {
    let folder = TemporaryFolder("etch-members")
    var configuration = NodeConfiguration(.folder(folder.file("d")))
    try await EtcdNode.boot(configuration).close()
    configuration.name = "other"
    configuration.clientURLs = ["http://10.0.0.1:1"]
    var node = try EtcdNode.boot(configuration)
    #expect(try await members(of: node).map(\.name) == ["default"])
    await node.close()
    configuration.publishesAttributes = true
    for _ in 0..<2 {
      node = try EtcdNode.boot(configuration)
      let member = try #require(try await members(of: node).first)
      #expect(member.name == "other")
      #expect(member.clientUrls == ["http://10.0.0.1:1"])
      await node.close()
    }
  }

  @Test("A log in the data folder isn't ignored when --wal-dir names another folder")
  func misplacedLog() async throws {
    let folder = TemporaryFolder("etch-members")
    var configuration = NodeConfiguration(.folder(folder.file("d")))
    try await EtcdNode.boot(configuration).close()
    configuration.walFolder = folder.file("w")
    #expect { try EtcdNode.boot(configuration) } throws: { error in
      (error as? EtcdError)?.remedy?.contains("move the WAL files to") == true
    }
    try FileManager.default.moveItem(atPath: folder.file("d/member/wal"), toPath: folder.file("w"))
    try await EtcdNode.boot(configuration).close()
  }
}
