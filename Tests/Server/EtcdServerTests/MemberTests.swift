import EtcdAPI
import EtcdState
import Foundation
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

@Suite("The members in a data folder", .timeLimit(.minutes(3))) struct MemberTests {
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
    #expect(try await forced.allKeys() == ["last"])
  }

  @Test("A new name and new client URLs replace the stored ones only if the node publishes them")
  func publication() async throws {
    let folder = TemporaryFolder("etch-members")
    var configuration = NodeConfiguration(.folder(folder.file("d")))
    try await EtcdNode.boot(configuration).close()
    configuration.name = "other"
    configuration.clientURLs = ["http://10.0.0.1:1"]
    var node = try EtcdNode.boot(configuration)
    #expect(try await node.listedMembers().map(\.name) == ["default"])
    await node.close()
    configuration.publishesAttributes = true
    for _ in 0..<2 {
      node = try EtcdNode.boot(configuration)
      let member = try #require(try await node.listedMembers().first)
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
