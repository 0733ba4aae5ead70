import EtcdAPI
import EtcdState
import Foundation
import TestSupport
import Testing

@testable import EtcdServer

/// Entries that only mixed clusters have, and the form of those that other releases must be able to read.
@Suite(.timeLimit(.minutes(5))) struct LogEntryTests {
  private func read(_ bytes: [UInt8]) throws -> AppliedEntry {
    var entry = RaftEntry()
    (entry.index, entry.term, entry.data) = (1, 1, Data(bytes))
    return try AppliedEntry(entry) { _ in [] }
  }

  @Test("etcd's request to expire keys of the v2 store changes nothing")
  func sync() throws {
    // As etcd 3.5 writes it: an ID, the method SYNC, and 13 empty fields.
    let bytes: [UInt8] = [
      0x08, 0x05, 0x12, 0x04, 0x53, 0x59, 0x4e, 0x43, 0x1a, 0x00, 0x22, 0x00, 0x28, 0x00, 0x32, 0x00, 0x38, 0x00, 0x48,
      0x00, 0x50, 0x00, 0x58, 0x00, 0x60, 0x00, 0x68, 0x00, 0x70, 0x00, 0x78, 0x01, 0x80, 0x01, 0x00,
    ]
    let entry = try read(bytes)
    #expect(entry.command == nil)
    #expect(entry.requestID == 5)
  }

  @Test("The announcement of a downgrade changes nothing")
  func downgrade() throws {
    let request = InternalRaftRequest.with { $0.downgradeInfoSet = .with { ($0.enabled, $0.ver) = (true, "3.4.0") } }
    let entry = try read(try request.serializedBytes())
    #expect(entry.command == nil)
    #expect(entry.announcesDowngrade)
  }

  /// The members' names and the cluster's version. etcd 3.4 reads them only as writes to the v2 store, and 3.7 no longer
  /// reads those.
  @Test(
    "Entries about the cluster have the form that all its members read",
    arguments: [("", 1, false), ("", 2, true), ("3.0.0", 2, true), ("3.4.0", 1, true), ("3.5.0", 2, false)])
  func form(version: String, memberCount: UInt64, isOld: Bool) throws {
    let stateMachine = try StateMachine(
      ClusterState(), at: LogPosition(), memberID: 1, isAlone: false, configuration: .inMemory,
      runtime: SystemRuntime(), metrics: NodeMetrics())
    var commands = (1...memberCount).map { id in
      LogCommand.membership(
        RaftConfChange(
          adding: .with {
            $0.id = id
            $0.peerUrls = ["http://10.0.0.\(id):2380"]
          }))
    }
    if !version.isEmpty { commands.append(.clusterVersion(.with { $0.ver = version })) }
    for command in commands { _ = stateMachine.apply([AppliedEntry(command: command)]) }

    func hasOldForm(_ command: LogCommand) throws -> Bool {
      let proposal = Proposal(id: 7, command: command, caller: .root) { _ in }
      let entry = try proposal.entry(in: stateMachine)
      #expect("\(try read(Array(entry.data)).command as Any)" == "\(command as LogCommand? as Any)")
      return V2Request(entry.data) != nil
    }
    #expect(try hasOldForm(NodeConfiguration.inMemory.attributes(of: 1)) == isOld)
    #expect(try hasOldForm(.clusterVersion(.with { $0.ver = "3.0.0" })))
    #expect(try !hasOldForm(.clusterVersion(.with { $0.ver = "3.5.0" })))
  }

  @Test("Old entries about the cluster are converted for members that can't read them")
  func conversion() throws {
    for command in [
      NodeConfiguration.inMemory.attributes(of: 1), LogCommand.clusterVersion(.with { $0.ver = "3.5.0" }),
    ] {
      let id: UInt64 = 0x1234 << 48 | 7
      let old = try command.entry(id: id, by: .root, mayHaveEtcd34: true)
      #expect(V2Request.convert(old, for: 0xabcd_1234) == nil, "its proposer waits for this form")
      let converted = try #require(V2Request.convert(old, for: 0x1234_abcd))
      #expect(V2Request(converted.data) == nil)
      let (before, after) = (try read(Array(old.data)), try read(Array(converted.data)))
      #expect("\(after.command as Any)" == "\(before.command as Any)")
      #expect(after.requestID == id)
      #expect(V2Request.convert(converted, for: 0x1234_abcd) == nil)
    }
  }

  @Test("An entry that etcd 3.4 can't read excludes that release")
  func exclusion() throws {
    let attributes = NodeConfiguration.inMemory.attributes(of: 1)
    let entry = try attributes.entry(id: 7, by: .root, mayHaveEtcd34: false)
    #expect(try read(Array(entry.data)).excludesEtcd34)
    #expect(try !read(Array(try attributes.entry(id: 7, by: .root, mayHaveEtcd34: true).data)).excludesEtcd34)
  }

  @Test("etcd 3.7 can read the log of a new node")
  func newNode() async throws {
    let folder = TemporaryFolder("etch-log")
    let configuration = NodeConfiguration(.folder(folder.path))
    try await EtcdNode.boot(configuration).close()
    let (storage, recovered) = try FolderStorage.open(folder.path, identity: configuration.identity)
    let entries = recovered.earlierEntries + recovered.entries
    #expect(entries.count >= 4)
    #expect(entries.allSatisfy { V2Request($0.data) == nil })
    try await awaitCallback { done in storage.close(with: nil) { done(()) } }
  }
}
