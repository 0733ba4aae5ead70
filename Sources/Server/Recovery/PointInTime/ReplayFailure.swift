import EtcdAPI
import GoText

/// Why a WAL can't be replayed.
enum ReplayFailure: Error {
  /// The WAL lacks these entries.
  case gap(ClosedRange<UInt64>)
  case damaged(String)
  case unreadable(EtcdError)
  case tooLarge(limit: Int)
  case endsBeforeBackup(lastIndex: UInt64)
  case otherCluster(memberID: UInt64)
  case restored
  /// The replayed data differs from the member's database.
  case mismatch(String)
  /// The requested revision is outside of the span that the WAL covers.
  case beforeBackup(Int64)
  case afterEnd(Int64)

  var keepsEarlierRevisionsValid: Bool {
    switch self {
    case .gap, .damaged, .tooLarge: true
    default: false
    }
  }

  /// - Parameters:
  ///   - revisions: from the backup's revision to the last one that was replayed.
  ///   - hasBackup: false if the replay began with an empty store.
  func error(in path: String, after revisions: ClosedRange<Int64>, hasBackup: Bool) -> EtcdError {
    let (cause, remedy) = explanation(after: revisions, hasBackup: hasBackup)
    return EtcdError(.failedPrecondition, "cannot replay \(path)", cause: cause, remedy: remedy)
  }

  private func explanation(after revisions: ClosedRange<Int64>, hasBackup: Bool) -> (cause: String, remedy: String?) {
    let last = revisions.upperBound
    let hasProgress = last > revisions.lowerBound
    let useBackup = hasBackup ? "use a newer backup" : "add `--from-snapshot BACKUP`"
    let untilAdvice = hasProgress ? "; to open the history up to that point, add `--until \(last)`" : ""
    let otherSources = "\(useBackup), or try the data directory of another member\(untilAdvice)"
    switch self {
    case .gap(let entries) where hasProgress:
      return ("the WAL has a gap after revision \(last) (missing entries: \(entries.text))", otherSources)
    case .gap(let entries):
      let start = hasBackup ? "the backup at revision \(last)" : "the start of the cluster"
      return ("the WAL does not reach back to \(start) (missing entries: \(entries.text))", otherSources)
    case .damaged(let detail): return ("after revision \(last), \(detail)", otherSources)
    case .unreadable(let error): return (error.cause ?? error.message, error.remedy)
    case .tooLarge(let limit):
      return (
        "after revision \(last), the history needs more than \(sizeText(Int64(limit))), all that fits in memory",
        "\(useBackup), or copy the files to a machine with more memory\(untilAdvice)"
      )
    case .endsBeforeBackup(let lastIndex):
      return (
        "the WAL ends at entry \(lastIndex), before the backup was taken, or it belongs to a different cluster",
        "use an older backup of the same cluster, or a member that is up to date"
      )
    case .otherCluster(let memberID):
      return (
        "the WAL is from another or a restored cluster: member \(String(memberID, radix: 16)) is not in the backup",
        "use a backup and a data directory of the same cluster, with no restore between them"
      )
    case .restored where hasBackup:
      return (
        "the cluster was restored from a snapshot, and this backup cannot be matched to its WAL",
        "use a backup taken after the restore and the whole data directory, or a data directory from before the restore"
      )
    case .restored:
      return (
        "the cluster was restored from a snapshot, so its WAL lacks the keys from before the restore",
        "\(useBackup), with a backup taken after the restore"
      )
    case .mismatch(let detail):
      let ifCorrupt = "if the member's database is corrupt, try another member, or replay a copy of member/wal alone"
      guard hasBackup else { return (detail, ifCorrupt) }
      return (
        "\(detail), so the backup is probably from another cluster or from before a restore",
        "use a backup of this cluster taken after its last restore; \(ifCorrupt)"
      )
    case .beforeBackup(let revision):
      return (
        "the backup is at revision \(last), which is after revision \(revision)",
        "use an older backup, or omit --from-snapshot if the WAL reaches back to the start of the cluster"
      )
    case .afterEnd(let revision):
      return (
        "the committed entries of the WAL end at revision \(last), before revision \(revision)",
        "omit --until, or try the data directory of another member"
      )
    }
  }
}
