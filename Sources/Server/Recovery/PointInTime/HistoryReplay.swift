import EtcdAPI
import EtcdServer
import EtcdState
import MVCC

/// Applies committed entries to a backup, keeps the history that their compactions removed, and checks the result
/// against the member's database.
///
///     backup               target revision              member's database        end of the WAL
///       |---- all history is kept ----|---- only to check the result ----|
///
/// Compactions are applied, because a transaction that reads a compacted revision must fail again. But their records
/// are not removed, so the compactions can be cancelled at the end.
struct HistoryReplay {
  private(set) var writers = RevisionWriters()
  /// Whether the member's database has confirmed the replay.
  private(set) var isVerified = false
  /// The last revision that was replayed successfully.
  private(set) var revision: Int64

  private var replay: LogReplay
  private let startRevision: Int64
  private let startCompaction: Int64
  private let targetRevision: Int64?  // The last revision wanted; nil to replay the whole WAL.
  private var stateAtTarget: ClusterState?
  private let database: DatabaseFingerprint?
  private let memoryLimit: Int

  /// What a revision needs in memory beyond its size in a database file.
  private static let bytesPerRevision = 100

  init(onto backup: Checkpoint, until targetRevision: Int64?, database: DatabaseFingerprint?, memoryLimit: Int) {
    replay = LogReplay(onto: backup)
    revision = backup.state.store.revision
    startRevision = revision
    startCompaction = backup.state.store.compactedRevision
    self.targetRevision = targetRevision
    self.database = database
    self.memoryLimit = memoryLimit
    if revision == targetRevision { stateAtTarget = backup.state }
  }

  var hasReachedTarget: Bool { stateAtTarget != nil }
  var membership: Membership { replay.state.membership }
  var notes: [String] { replay.notes }

  /// The result, with its whole history.
  var state: ClusterState {
    var state = stateAtTarget ?? replay.state
    state.cancelCompactions(after: startCompaction)
    return state
  }

  mutating func apply(_ entry: RaftEntry) throws(ReplayFailure) {
    let lastIndexToVerify = database?.index ?? 0
    if hasReachedTarget, entry.index > lastIndexToVerify { return }
    let applied = replay.apply(entry)
    guard replay.lost.isEmpty else { throw .damaged("WAL entry \(entry.index) cannot be read") }
    try verify(ifAt: entry.index)
    if hasReachedTarget { replay.sweep() }  // The result is saved, so compacted records can be freed.
    guard let applied, replay.state.store.revision > revision else { return }
    guard memoryInUse <= memoryLimit else { throw .tooLarge(limit: memoryLimit) }
    revision = replay.state.store.revision
    if hasReachedTarget { return }
    writers.add(applied, at: revision)
    if revision == targetRevision { stateAtTarget = replay.state }
  }

  /// If `index` is the last entry in the member's database, compares the replayed state with that database.
  mutating func verify(ifAt index: UInt64) throws(ReplayFailure) {
    guard let database, database.index == index else { return }
    let replayed = replay.state.store.revision
    // Also accept `revision`, from before this entry: etcd 3.5.0 to 3.5.2 can save an entry's index before its write.
    guard (revision...replayed).contains(database.revision) else {
      throw .mismatch("the replay is at revision \(replayed) where the member's database is at \(database.revision)")
    }
    try verifyRecords()
    isVerified = true
  }

  /// Compares the records replayed so far with the database: the only possible check if the WAL ends too early.
  mutating func verifyRecords() throws(ReplayFailure) {
    guard let database, !isVerified else { return }
    let newestCompared = try database.compare(with: replay.state.store, erasedRevision: erasedRevision)
    isVerified = newestCompared > startRevision  // Only a record that came from the WAL confirms the replay.
  }

  /// The last compaction whose records may have been removed from the replayed store.
  private var erasedRevision: Int64 { max(startCompaction, replay.state.store.sweptRevision) }

  /// An estimate in bytes.
  private var memoryInUse: Int {
    let revisionCount = Int(replay.state.store.revision - max(startRevision, erasedRevision))
    let currentBytes = replay.state.store.byteCount + revisionCount * Self.bytesPerRevision
    // `stateAtTarget` shares its records with the current state until compacted records are removed.
    guard erasedRevision > startCompaction, let stateAtTarget else { return currentBytes }
    return currentBytes + stateAtTarget.store.byteCount
  }
}
