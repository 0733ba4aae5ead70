import DiskIO
import EtcdAPI
import EtcdServer
import EtcdState
import WAL

/// How far a WAL reaches. Damaged records are skipped.
struct LogSummary {
  /// The last entry, or a later snapshot from the leader.
  private(set) var end = LogPosition()
  /// The last entry that may have changed what a restore keeps.
  private(set) var lastChangeIndex: UInt64 = 0

  /// - Parameter index: changes up to this entry are ignored.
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
  /// Whether the entry changes members or the cluster version. etcd 3.4 writes such an entry at every start, without
  /// advancing the position of its database.
  fileprivate var isAboutMembers: Bool {
    if isAboutKeys { return false }
    switch try? AppliedEntry(self, hashingPasswordsWith: { _ in [] }).command {
    case .membership?, .memberAttributes?, .clusterVersion?: return true
    default: return false
    }
  }
}
