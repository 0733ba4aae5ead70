import DiskIO
import EtcdAPI
import EtcdState
import Foundation
import TestSupport
import Testing
import WAL

@testable import EtcdServer
@testable import Recovery

@Suite(.timeLimit(.minutes(5))) struct PointInTimeRecoveryTests {
  private let disk = MemoryDisk()
  private let wal = "/d/member/wal"
  private let database = "/d/member/snap/db"

  private func puts(_ keys: String, _ value: String = "1") -> [LogCommand] {
    keys.map { .put(PutRequest(String($0), value)) }
  }

  private func compaction(_ revision: Int64) -> LogCommand { .compaction(.with { $0.revision = revision }) }

  private func entries(
    _ commands: [LogCommand], from first: UInt64 = 1, term: UInt64 = 2, by caller: Caller = .anonymous
  ) throws -> [LogRecord] {
    try zip(first..., commands).map { index, command in
      var entry = try command.entry(id: 1, by: caller, mayHaveEtcd34: false)
      entry.index = index
      entry.term = term
      return entry.logRecord
    }
  }

  private func commit(_ index: UInt64) -> [LogRecord] {
    [LogRecord(.state, serialized(RaftHardState.with { $0.commit = index }))]
  }

  @discardableResult
  private func writeLog(_ records: [LogRecord]..., segmentSize: Int = 16 << 10) throws -> LogWriter {
    let head = [
      LogRecord(.metadata, serialized(LogMetadata.with { $0.nodeID = 1 })), FolderStorage.emptySnapshotRecord,
    ]
    return try LogWriter.create(wal, on: disk, head + records.joined(), segmentSize: segmentSize)
  }

  /// Writes the database of a member that has applied the commands.
  private func writeDatabase(_ commands: [LogCommand], to path: String, memberID: UInt64 = 1) throws {
    var state = ClusterState()
    state.membership = Membership(members: [.with { $0.id = memberID }], removed: [], clusterVersion: "")
    for command in commands { _ = state.apply(command, by: .anonymous) }
    _ = state.sweep(visiting: .max)
    try disk.createDirectory(MemoryDisk.folder(of: path))
    let position = LogPosition(index: UInt64(commands.count), term: 2)
    _ = try Checkpoint(state: state, position: position).write(to: disk.open(path, .create))
  }

  private func replay(onto backup: String? = nil, until: Int64? = nil, memoryLimit: Int = .max) throws -> Backup {
    var recovery = try PointInTimeRecovery(replaying: "/d", on: disk, until: until)
    recovery.memoryLimit = memoryLimit
    if let backup { try recovery.loadBackup(backup, on: disk) }
    return try recovery.run().data
  }

  private func keys(_ backup: Backup, at revision: Int64 = 0) throws -> String {
    let found = try backup.state.range(RangeRequest("\0", "\0", revision: revision))
    return String(decoding: found.kvs.flatMap(\.key), as: UTF8.self)
  }

  private func expectRefusal(
    _ texts: String..., sourceLocation: SourceLocation = #_sourceLocation, of body: () throws -> Backup
  ) {
    let error = #expect(throws: EtcdError.self, sourceLocation: sourceLocation) { try body() }
    let explanation = "\(error?.cause ?? "") \(error?.remedy ?? "")"
    for text in texts { #expect(explanation.contains(text), sourceLocation: sourceLocation) }
  }

  @Test("A replay keeps the members of a cluster that allows several learners")
  func learners() throws {
    let additions = (1...3).map { (id: UInt64) in
      RaftConfChange(
        adding: .with {
          $0.id = id
          $0.peerUrls = ["http://m\(id):2380"]
          $0.isLearner = id > 1
        })
    }
    let changes = additions + [RaftConfChange(promoting: 2), RaftConfChange(promoting: 3)]
    try writeLog(zip(1..., changes).map { RaftEntry($1, index: $0, term: 1).logRecord }, commit(5))
    #expect(try replay().state.membership.confState.voters.sorted() == [1, 2, 3])
  }

  @Test("Overwritten and uncommitted entries are skipped, unless the database shows that they were committed")
  func onlyCommitted() throws {
    try writeLog(entries(puts("axy")), commit(1), entries(puts("bcd"), from: 2, term: 3), commit(2))
    #expect(try keys(replay()) == "ab")
    #expect(try replay().notes.contains { $0.hasPrefix("skipped 2 entries") })
    try writeDatabase(puts("abc"), to: database)
    #expect(try keys(replay()) == "abc")
  }

  @Test("Compacted revisions are readable, but a transaction that failed on one fails again")
  func compactions() throws {
    let read = RequestOp.with { $0.requestRange = RangeRequest("a", revision: 2) }
    let commands = puts("aab") + [compaction(4), .txn(TxnRequest([read, .put("x")]))] + puts("cc") + [compaction(6)]
    try writeLog(entries(commands), commit(8))
    try writeDatabase(commands, to: database)
    #expect(try keys(replay()) == "abc")
    #expect(try keys(replay(), at: 2) == "a")
    #expect(try keys(replay(until: 5), at: 2) == "a")
    #expect(try replay(until: 5).notes == ["replayed 4 revisions into a copy, which covers revisions 1 to 5"])
  }

  @Test("The last revision must lie between the backup and the end of the WAL")
  func lastRevision() throws {
    try writeLog(entries(puts("abc")), commit(3))
    try writeDatabase(puts("ab"), to: "/b/db")
    #expect(try keys(replay(onto: "/b/db", until: 3)) == "ab")
    expectRefusal("backup is at revision 3") { try replay(onto: "/b/db", until: 2) }
    expectRefusal("end at revision 4") { try replay(onto: "/b/db", until: 5) }
    try writeDatabase(puts("abcd"), to: "/b/db")
    expectRefusal("before the backup was taken") { try replay(onto: "/b/db") }
  }

  @Test("A missing WAL file is a gap, not damage")
  func missingFiles() throws {
    let commands = puts("abcde", String(repeating: "x", count: 20_000))
    let writer = try writeLog()
    for (index, entry) in zip(UInt64(1)..., try entries(commands)) {
      try writer.append([entry] + commit(index), nextIndex: index + 1)
    }
    let files = try disk.list(wal).filter { $0.hasSuffix(".wal") }
    try disk.remove("\(wal)/\(files[2])")
    expectRefusal("gap after revision 3", "`--until 3`") { try replay() }
    #expect(try keys(replay(until: 3)) == "ab")
    for file in files[..<2] { try disk.remove("\(wal)/\(file)") }
    expectRefusal("start of the cluster", "1 to 3", "--from-snapshot") { try replay() }
    try writeDatabase(Array(commands[..<2]), to: "/b/db")
    expectRefusal("does not reach back to the backup at revision 3") { try replay(onto: "/b/db") }
    try writeDatabase(Array(commands[..<3]), to: "/b/db")
    #expect(try keys(replay(onto: "/b/db")) == "abcde")
    #expect(try replay(onto: "/b/db").notes.contains { $0.hasPrefix("warning: cannot verify") })
    try writeDatabase(Array(commands[..<3]), to: "/b/db", memberID: 2)
    expectRefusal("member 1 is not in the backup") { try replay(onto: "/b/db") }
  }

  @Test("Entries that a snapshot from the leader has replaced are not applied")
  func receivedSnapshot() throws {
    let snapshot = LogSnapshot.with {
      $0.index = 3
      $0.term = 3
    }
    try writeLog(entries(puts("axyz")), commit(1), [LogRecord(.snapshot, serialized(snapshot))], commit(3))
    expectRefusal("gap after revision 2", "2 to 3") { try replay() }
  }

  @Test("Damage matters only between the backup and the last revision")
  func damagedLog() throws {
    let commands = puts("a") + puts("b", "target") + puts("cd")
    let records = try entries(commands)
    try writeLog([records[0]], commit(1), Array(records[1...]), commit(4))
    let path = "\(wal)/0000000000000000-0000000000000000.wal"
    let offset = try #require(disk.read(path).firstRange(of: Array("target".utf8))).lowerBound
    try disk.open(path, .update).write([0x58], at: offset)
    expectRefusal("is damaged", "`--until 2`") { try replay() }
    #expect(try keys(replay(until: 2)) == "a")
    try writeDatabase(Array(commands[..<3]), to: "/b/db")
    #expect(try keys(replay(onto: "/b/db")) == "abcd")
  }

  @Test("A backup with the same IDs and revision but other data is refused", arguments: [0, 1, 2, 4])
  func otherData(entriesInDatabase: Int) throws {
    try writeLog(entries(puts("abcd")), commit(4))
    if entriesInDatabase > 0 { try writeDatabase(Array(puts("abcd")[..<entriesInDatabase]), to: database) }
    try writeDatabase(puts("a") + puts("b", "other"), to: "/b/db")
    expectRefusal("revision 3 differs") { try replay(onto: "/b/db") }
    expectRefusal("revision 3 differs") { try replay(onto: "/b/db", until: 4) }
    try writeDatabase(puts("ab"), to: "/b/db")
    #expect(try replay(onto: "/b/db").notes.count == 1)
  }

  @Test("A history that is too large is refused, and the suggested --until works")
  func tooLarge() throws {
    let commands = puts("abcde", String(repeating: "x", count: 1000))
    try writeLog(entries(commands), commit(5))
    try writeDatabase(commands, to: database)
    expectRefusal("memory", "`--until 4`") { try replay(memoryLimit: 4000) }
    #expect(try keys(replay(until: 4, memoryLimit: 4000)) == "abc")
  }

  @Test("Each revision has the writer of its entry, but root isn't blamed for an expired lease")
  func writers() throws {
    let grant = LogCommand.leaseGrant(.with { $0.id = 1 })
    try writeLog(
      entries([grant, .put(PutRequest("a", lease: 1))] + puts("b"), by: .user(name: "alice", authRevision: 1)),
      entries(puts("c"), from: 4),
      entries([.leaseRevoke(.with { $0.id = 1 })] + puts("d"), from: 5, by: .user(name: "root", authRevision: 1)),
      commit(6))
    let writers = try PointInTimeRecovery(replaying: "/d", on: disk, until: nil).run().writers
    #expect((1...7).map(writers.writer) == [nil, "alice", "alice", nil, nil, "root", nil])
  }

  @Test("Records that are appended during the read are not mistaken for damage")
  func appendedDuringRead() throws {
    let writer = try writeLog(entries(puts("a")), commit(1), segmentSize: 4 << 20)
    let large = try entries(puts("bcd", String(repeating: "x", count: 600_000)), from: 2)
    var log = CommittedLog(after: 0)
    try log.read(MemberDirectory(withWAL: "/d", on: disk), appliedIndex: 0) { _ in
      for record in large { #expect(throws: Never.self) { try writer.append([record], nextIndex: 5) } }
    }
    #expect(log.index == 1)
  }
}
