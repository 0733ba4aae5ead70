import DiskIO
import EtcdAPI
import EtcdServer
import EtcdState
import Platform

/// Replays a member's WAL onto a backup, without compactions. It takes no lock and writes nothing, so the member may
/// be running.
public struct PointInTimeRecovery {
  /// The memory that the replayed history may use, in bytes.
  var memoryLimit = SizeLimit.remaining().bytes
  private let directory: MemberDirectory
  private let targetRevision: Int64?
  private var backup: Checkpoint?

  /// - Parameters:
  ///   - path: a data directory, or a directory of WAL files.
  ///   - targetRevision: where to stop; nil for the last committed entry.
  public init(replaying path: String, on disk: any Disk = PosixDisk(), until targetRevision: Int64?) throws(EtcdError) {
    directory = try MemberDirectory(withWAL: path, on: disk)
    self.targetRevision = targetRevision
  }

  /// Starts from a snapshot, a database file or the database of a data directory, instead of from an empty store.
  public mutating func loadBackup(_ path: String, on disk: any Disk) throws(EtcdError) {
    do throws(EtcdError) {
      if let directory = try MemberDirectory(path, on: disk) {
        backup = try directory.backendFile()?.checkpoint()
      } else {
        let file = try BackendFile(path, on: disk)
        backup = try file.hasDigest() ? file.uncheckedCheckpoint() : file.checkpoint()
      }
    } catch  where error.code == .dataLoss {
      throw EtcdError(
        .dataLoss, Backup.failure(path), cause: error.cause ?? error.message,
        remedy: "use another backup, or omit --from-snapshot if the WAL reaches back to the start of the cluster")
    }
  }

  public func run() throws(EtcdError) -> (data: Backup, writers: RevisionWriters) {
    // Read the database before the WAL, so that the WAL has all of the database's entries even if the member runs.
    let fingerprintResult = Result(catching: databaseFingerprint)
    let database = try? fingerprintResult.get()
    var log = CommittedLog(after: start.position.index)
    var history = HistoryReplay(onto: start, until: targetRevision, database: database, memoryLimit: memoryLimit)
    do throws(ReplayFailure) {
      try replay(&log, into: &history, appliedIndex: database?.index ?? 0)
      if !history.isVerified { try checkSameCluster(of: log, history, database) }
      if let targetRevision, !history.hasReachedTarget { throw .afterEnd(targetRevision) }
    } catch {
      throw rootCause(of: error, log, history, database).error(
        in: directory.path, after: start.state.store.revision...history.revision, hasBackup: backup != nil)
    }
    let state = history.state
    var notes = [spanNote(of: state)] + history.notes
    if targetRevision == nil, !log.pending.isEmpty {
      let entries = counted(log.pending.count, "entry", "entries")
      notes.append(
        """
        skipped \(entries) at the end of the WAL that may not have been committed. A running member records commits \
        after a delay, so if a recent write is missing, try again
        """)
    }
    if targetRevision == nil, let database, database.revision > state.store.revision {
      notes.append("warning: the WAL ends before the member's database, which is at revision \(database.revision)")
    }
    if backup != nil, !history.isVerified { notes.append(Self.unverifiedWarning(fingerprintResult)) }
    return (Backup(state: state, notes: notes), history.writers)
  }

  private var start: Checkpoint { backup ?? .empty }

  private func replay(
    _ log: inout CommittedLog, into history: inout HistoryReplay, appliedIndex: UInt64
  ) throws(ReplayFailure) {
    if let targetRevision, targetRevision < history.revision { throw .beforeBackup(targetRevision) }
    try history.verify(ifAt: log.index)
    do throws(ReplayFailure) {
      try log.read(directory, appliedIndex: appliedIndex) { entry throws(ReplayFailure) in try history.apply(entry) }
    } catch {
      // Ignore a failure that only affects revisions after the requested one.
      guard error.keepsEarlierRevisionsValid, history.hasReachedTarget else { throw error }
    }
    try history.verifyRecords()
  }

  // MARK: Whether the backup and the WAL belong together

  /// The fingerprint of the member's data at or after the backup's position; nil if there is no such data.
  private func databaseFingerprint() throws(EtcdError) -> DatabaseFingerprint? {
    let file = try directory.backendFile()
    let index = start.position.index
    if let fingerprint = try file.map(DatabaseFingerprint.init), fingerprint.index >= index { return fingerprint }
    guard backup != nil else { return nil }
    // etch writes its database with a delay, so the file can be older than the backup. Catch up by replaying the WAL.
    let checkpoint = try file?.checkpoint() ?? .empty
    var replay = LogReplay(onto: checkpoint)
    var log = CommittedLog(after: checkpoint.position.index)
    // A failure after the backup's entry doesn't matter here, and the main replay reports it.
    try? log.read(directory, appliedIndex: index) { entry in
      guard entry.index <= index else { return }
      replay.apply(entry)
      replay.sweep()
    }
    guard log.index >= index, replay.lost.isEmpty else { return nil }
    // A running member may have written a newer database since the first read, so take the later position.
    let position = checkpoint.position.index > index ? checkpoint.position : start.position
    return DatabaseFingerprint(Checkpoint(state: replay.state, position: position))
  }

  /// The weaker checks that remain if the database can't confirm the replay.
  private func checkSameCluster(
    of log: CommittedLog, _ history: HistoryReplay, _ database: DatabaseFingerprint?
  ) throws(ReplayFailure) {
    guard let backup else { return }
    if log.beginsWithRestore { throw .restored }
    if let id = foreignMember(of: log, history, database) { throw .otherCluster(memberID: id) }
    // Skip the comparison if the backup's term is 0, because etcd 3.4 stores no term in its database.
    if let term = log.termAtStart, backup.position.term != 0, term != backup.position.term {
      throw .mismatch("the backup's last entry has term \(backup.position.term), but term \(term) in the WAL")
    }
  }

  /// Replaces `failure` with `.restored` or `.otherCluster` if that is the real cause. A WAL from a restored or
  /// different cluster usually fails with a gap or a mismatch before `checkSameCluster` can run.
  private func rootCause(
    of failure: ReplayFailure, _ log: CommittedLog, _ history: HistoryReplay, _ database: DatabaseFingerprint?
  ) -> ReplayFailure {
    guard backup != nil, !history.isVerified else { return failure }
    switch failure {
    case .mismatch, .endsBeforeBackup: if log.beginsWithRestore { return .restored }
    // After a gap, blame another cluster only if there is a database to check, since the WAL's member may be unknown
    // just because it joined during the gap.
    case .gap where database != nil: break
    default: return failure
    }
    return foreignMember(of: log, history, database).map(ReplayFailure.otherCluster) ?? failure
  }

  /// The ID of the member that wrote the WAL, if nothing connects that member with the backup's cluster.
  private func foreignMember(of log: CommittedLog, _ history: HistoryReplay, _ database: DatabaseFingerprint?)
    -> UInt64?
  {
    guard let id = log.memberID, !history.membership.knows(id) else { return nil }
    guard let database else { return id }
    let hasCommonMember = start.state.membership.members.contains { database.membership.knows($0.id) }
    return hasCommonMember ? nil : id
  }

  // MARK: Notes

  private func spanNote(of state: ClusterState) -> String {
    let count = counted(Int(state.store.revision - start.state.store.revision), "revision")
    let oldest = max(1, state.store.compactedRevision)
    return "replayed \(count) into a copy, which covers revisions \(oldest) to \(state.store.revision)"
  }

  private static func unverifiedWarning(_ fingerprint: Result<DatabaseFingerprint?, EtcdError>) -> String {
    let reason =
      switch fingerprint {
      case .failure(let error): error.cause ?? error.message
      case .success(nil): "the member's database is missing or too old"
      case .success: "the member's database has none of the replayed revisions"
      }
    return "warning: cannot verify that the backup and the WAL belong together: \(reason)"
  }
}
