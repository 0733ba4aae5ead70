import DiskIO
import EtcdAPI
import EtcdState
import TestSupport
import Testing
import WAL

@testable import EtcdServer

/// Folders whose backend file has other members than their log. `Guides/hazards` has those that etcd really writes.
@Suite struct ClusterLogTests {
  private static func member(_ id: UInt64, isLearner: Bool = false) -> Member {
    .with { ($0.id, $0.peerUrls, $0.isLearner) = (id, ["http://10.0.0.\(id):2380"], isLearner) }
  }

  private static func membership(voters: [UInt64], learners: [UInt64] = []) -> Membership {
    Membership(
      members: voters.map { member($0) } + learners.map { member($0, isLearner: true) }, removed: [],
      clusterVersion: "3.5.0")
  }

  /// Opens a folder that has a snapshot with voters 1 and 2 at entry 10, and then each change in a segment of its own.
  ///
  /// - Parameter unapplied: the number of changes that the backend file lacks.
  private func recover(
    after changes: [RaftConfChange], backend: Membership, hasMarker: Bool = true, unapplied: Int = 0,
    hasLock: Bool = false
  ) throws -> RecoveredState {
    let (disk, identity) = (MemoryDisk(), LogMetadata.with { ($0.nodeID, $0.clusterID) = (1, 7) })
    let marker = SnapshotMarker(position: LogPosition(index: 10, term: 2), membership: Self.membership(voters: [1, 2]))
    let head = [
      LogRecord(.metadata, serialized(identity)), LogRecord(.state, serialized(RaftHardState.with { $0.term = 2 })),
      LogRecord(.snapshot, serialized(marker.logRecord)),
    ]
    let log = try LogWriter.create("/d/member/wal", on: disk, head, segmentSize: 8)
    for (index, change) in zip(UInt64(11)..., changes) {
      try log.append([RaftEntry(change, index: index, term: 2).logRecord], nextIndex: index)
    }
    log.close()
    try disk.createDirectory("/d/member/snap")
    if hasMarker { try disk.replace("/d/member/snap/\(marker.fileName)", with: marker.bytes) }
    var checkpoint = Checkpoint(
      state: ClusterState(), position: LogPosition(index: 10 + UInt64(changes.count - unapplied), term: 2))
    checkpoint.state.membership = backend
    _ = try checkpoint.write(to: disk.open("/d/member/snap/db", .create))
    if hasLock { try disk.replace(FolderStorage.lockPath("/d"), with: []) }
    return try FolderStorage.open("/d", on: disk, identity: identity).recovered
  }

  private func open(after changes: [RaftConfChange], backend: Membership, hasMarker: Bool) throws -> RaftConfState {
    try recover(after: changes, backend: backend, hasMarker: hasMarker).state.membership.confState
  }

  @Test("A promotion after a change of URLs counts unless the backend file shows that etcd refuses it")
  func promotionAfterUpdate() throws {
    var moved = Self.member(3, isLearner: true)
    moved.peerUrls = ["http://10.0.1.3:2380"]
    let changes = [
      .init(adding: Self.member(3, isLearner: true)), .init(updating: moved), RaftConfChange(promoting: 3),
    ]
    let (promoted, stale) = (Self.membership(voters: [1, 2, 3]), Self.membership(voters: [1, 2], learners: [3]))
    let current = Membership(members: [Self.member(1), Self.member(2), moved], removed: [], clusterVersion: "3.5.0")
    #expect(try open(after: changes, backend: promoted, hasMarker: true).voters == [1, 2, 3])
    #expect(try open(after: changes, backend: stale, hasMarker: true).learners == [3])

    func willPromote(_ backend: Membership, unapplied: Int = 1, hasLock: Bool = false) throws -> Bool {
      try recover(after: changes, backend: backend, unapplied: unapplied, hasLock: hasLock).entries.last?.type
        == .entryConfChange
    }
    #expect(try willPromote(current) && willPromote(stale, unapplied: 2) && willPromote(stale, hasLock: true))
    #expect(try !willPromote(stale) && !willPromote(promoted))
  }

  @Test(
    "The log decides who votes, also from older segments and without the snapshot's file", arguments: [true, false])
  func outdated(hasMarker: Bool) throws {
    // Two learners were allowed at once, and the third was refused.
    let additions = [3, 4, 5].map { RaftConfChange(adding: Self.member($0, isLearner: true)) }
    let found = try open(
      after: additions + [RaftConfChange(promoting: 3), RaftConfChange(removing: 2)],
      backend: Self.membership(voters: [1, 2, 9], learners: [3, 4]), hasMarker: hasMarker)
    #expect(found.voters == [1, 3] && found.learners == [4])
  }

  @Test("A folder is refused if a voter is unknown to all other sources")
  func conflict() throws {
    let backend = Self.membership(voters: [1])
    #expect(try open(after: [], backend: backend, hasMarker: true).voters == [1, 2])
    let error = try #require(throws: EtcdError.self) { try open(after: [], backend: backend, hasMarker: false) }
    #expect(error.cause == "the WAL in /d/member/wal lists member 2, but no URLs are stored for that member")
  }
}
