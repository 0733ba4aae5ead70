import DiskIO
import EtcdAPI
import EtcdState
import Foundation
import TestSupport
import Testing
import WAL

@testable import EtcdServer
@testable import Recovery
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct BackupTests {
  private let disk = MemoryDisk()
  private let segment = "/d/member/wal/0000000000000000-0000000000000000.wal"

  /// Writes a folder that has only a log. Entry N puts the Nth of the commands.
  private func writeLog(_ commands: [LogCommand], commit: UInt64, term: UInt64 = 2, in folder: String = "/d") throws {
    var records = [
      LogRecord(.metadata, serialized(LogMetadata.with { $0.nodeID = 1 })), FolderStorage.emptySnapshotRecord,
    ]
    for (offset, command) in commands.enumerated() {
      var entry = try command.entry(id: 1, by: .anonymous, mayHaveEtcd34: false)
      (entry.index, entry.term) = (UInt64(offset + 1), term)
      records.append(entry.logRecord)
    }
    records.append(LogRecord(.state, serialized(RaftHardState.with { ($0.term, $0.commit) = (term, commit) })))
    try LogWriter.create("\(folder)/member/wal", on: disk, records, segmentSize: 16 << 10).close()
  }

  private func change(_ text: String, in path: String, to bytes: [UInt8]) throws {
    let offset = try #require(disk.read(path).firstRange(of: Array(text.utf8))).lowerBound
    try disk.open(path, .update).write(bytes, at: offset)
  }

  private func keys(_ backup: Backup) throws -> [String] {
    try backup.state.range(RangeRequest("\0", "\0")).kvs.map { String(decoding: $0.key, as: UTF8.self) }
  }

  private func put(_ key: String, _ value: String = "1") -> LogCommand { .put(PutRequest(key, value)) }

  @Test("Entries that aren't known to be committed are applied, and the revision before them stays readable")
  func uncommitted() throws {
    try writeLog([put("a"), put("b"), put("c"), .compaction(.with { $0.revision = 4 })], commit: 1)
    let backup = try Backup("/d", on: disk)
    #expect(try keys(backup) == ["a", "b", "c"])
    #expect(
      backup.notes.contains { $0.hasPrefix("applied 3 entries") && $0.contains("revision 2 has") }, "\(backup.notes)")
    #expect(backup.state.store.compactedRevision < 2)
  }

  @Test("After a lost entry, a transaction doesn't take a branch that it never took")
  func afterGap() throws {
    let create = TxnRequest.with {
      $0.compare = [.with { ($0.key, $0.target, $0.createRevision) = ("lock".data, .create, 0) }]
      $0.success = [.with { $0.requestPut = PutRequest("lock", "loser") }]
    }
    try writeLog([put("a"), put("lock", "winner"), .txn(create), put("z")], commit: 4)
    try change("winner", in: segment, to: [0x57])
    #expect(throws: EtcdError.self) { try Backup("/d", on: disk) }
    let backup = try Backup("/d", on: disk, salvages: true)
    #expect(try keys(backup) == ["a", "z"])
    #expect(backup.notes.contains("entries missing from the WAL: 2"), "\(backup.notes)")
    #expect(backup.notes.contains { $0.hasSuffix("1 key: \"lock\"") }, "\(backup.notes)")
  }

  @Test("A sector of zeros with records behind it is damage, not the end of the log")
  func zeros() throws {
    try writeLog([put("a"), put("b", "start" + String(repeating: "x", count: 2000)), put("c")], commit: 3)
    try change("start", in: segment, to: Array(repeating: 0, count: 1024))
    #expect(throws: EtcdError.self) { try Backup("/d", on: disk) }
    #expect(try keys(Backup("/d", on: disk, salvages: true)) == ["a", "c"])
  }

  @Test("The log of a restored member doesn't stand in for its database")
  func restored() async throws {
    try writeLog([put("old")], commit: 1)
    try Backup("/d", on: disk).restore(into: "/r", on: disk)
    let node = try FolderNode.boot(on: disk, "/r")
    try await FolderNode.put("new", "1", on: node)
    await node.closeWithCluster()
    #expect(try keys(Backup("/r", on: disk)) == ["new", "old"])
    try disk.remove("/r/member/snap/db")
    #expect(throws: EtcdError.self) { try Backup("/r", on: disk) }
    let refusal = #expect(throws: EtcdError.self) { try FolderNode.boot(on: disk, "/r") }
    #expect(refusal?.code == .dataLoss && refusal?.cause?.contains("restored from a snapshot") == true)
    #expect(try keys(Backup("/r", on: disk, salvages: true)) == ["new"])
  }

  @Test("A backup's lease stands still until it is renewed")
  func leases() async throws {
    let grants = [1, 2].map { id in LogCommand.leaseGrant(.with { ($0.id, $0.ttl) = (id, 2) }) }
    try writeLog(grants + [.put(PutRequest("a", "1", lease: 1)), .put(PutRequest("b", "1", lease: 2))], commit: 4)
    let node = try EtcdNode.boot(copying: Backup("/d", on: disk))
    let watch = try await node.watch(.with { ($0.key, $0.rangeEnd) = ("a".data, "c".data) })
    _ = try await watch.responses.next()
    #expect(try await node.leaseKeepAlive(.with { $0.id = 2 }).ttl == 2)
    #expect(try await watch.responses.next()?.events.map(\.kv.key) == ["b".data])
    #expect(try await node.leaseTimeToLive(.with { $0.id = 1 }).ttl == 2)
    #expect(try await node.leaseLeases(LeaseLeasesRequest()).leases.map(\.id) == [1])
    await node.close()
  }

  @Test("An embedded cluster is read from its newest WAL, which needn't be the longest", arguments: 0..<3)
  func embeddedCluster(first: Int) throws {
    let nodes = (0..<3).map { "/d/node-\((first + $0) % 3)" }
    try writeLog([put("a"), put("b")], commit: 2, term: 3, in: nodes[0])
    try writeLog([put("a")], commit: 1, term: 3, in: nodes[1])
    try writeLog([put("a"), put("x"), put("y")], commit: 1, in: nodes[2])
    let refusal = #expect(throws: EtcdError.self) { try Backup("/d", on: disk) }
    #expect(refusal?.remedy == "try /d/node-0, /d/node-1, /d/node-2")
    try disk.replace("/d/nodes", with: Array("node-0\nnode-1\nnode-2\n".utf8))
    let backup = try Backup("/d", on: disk)
    #expect(try keys(backup) == ["a", "b"])
    #expect(backup.notes.first?.hasPrefix("read \(nodes[0]):") == true)
  }

  @Test("A database file is outdated only while the WAL beside it has later writes")
  func newerWAL() async throws {
    var directory: String? { Backup.directoryWithNewerWAL(than: "/d/member/snap/db", on: disk) }
    var node = try FolderNode.boot(on: disk, "/d", runtime: SteppedRuntime())
    try await FolderNode.put("a", "1", on: node)
    #expect(directory == "/d")
    await node.close()
    #expect(directory == nil)
    node = try FolderNode.boot(on: disk, "/d", runtime: SteppedRuntime())
    _ = try await node.alarm(AlarmRequest())
    node.propose(node.configuration.attributes(of: node.memberID), by: .root) { _ in }
    #expect(directory == nil)
    _ = try await node.leaseGrant(.with { $0.ttl = 60 })
    #expect(directory == "/d")
    try disk.remove(segment)
    #expect(directory == nil)
  }
}
