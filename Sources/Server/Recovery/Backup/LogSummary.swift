import DiskIO
import EtcdAPI
import EtcdServer
import EtcdState
import WAL

/// How far a WAL reaches. Damaged records are skipped.
struct LogSummary {
  /// The last entry, or a later snapshot from the leader.
  private(set) var end = LogPosition()
  /// The last entry that may have changed the data. Membership changes don't count, since a restore discards them.
  private(set) var lastChangeIndex: UInt64 = 0

  /// - Parameter index: only entries after this index count for `lastChangeIndex`.
  init(of walDirectory: String, on disk: any Disk, after index: UInt64 = 0) throws(EtcdError) {
    try LogReader.scan(in: walDirectory, on: disk, from: index) { item throws(EtcdError) in
      if case .damage(.disk(let error)) = item { throw BackendFile.failure(error) }
      guard case .record(let record, _, _) = item else { return }
      if record.kind == .entry, let entry = record.decodedEntry {
        end = LogPosition(index: entry.index, term: entry.term)
        if entry.index > index, entry.mayChangeState, !entry.isAboutMembers { lastChangeIndex = entry.index }
      } else if let snapshot = record.snapshot, (snapshot.term, snapshot.index) > (end.term, end.index) {
        end = LogPosition(index: snapshot.index, term: snapshot.term)
      }
    }
  }
}

extension RaftEntry {
  /// Whether the entry changes members or the cluster version. These entries must not count as changes: etcd 3.4 logs
  /// one at every start without advancing its database's position, so a current database would look outdated.
  fileprivate var isAboutMembers: Bool {
    if isEmptyOrDataRequest { return false }  // Avoids decoding the most common entries.
    switch try? AppliedEntry(self, hashingPasswordsWith: { _ in [] }).command {  // Passwords don't matter here.
    case .membership?, .memberAttributes?, .clusterVersion?: return true
    default: return false
    }
  }
}
