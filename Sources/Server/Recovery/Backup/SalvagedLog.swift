import EtcdAPI
import EtcdServer
import WAL

/// The entries that can be verified in a damaged log.
struct SalvagedLog {
  /// Ascending, perhaps with gaps.
  private(set) var entries: [RaftEntry] = []
  private(set) var commit: UInt64 = 0
  /// True if the keys from before the first entry came from a snapshot.
  private(set) var beginsWithRestore = false
  /// True if no entry follows the last damage.
  private(set) var endsInDamage = false
  private var isDamaged = false

  init(_ folder: MemberDirectory) throws(EtcdError) {
    try LogReader.forEachFind(in: folder.walDirectory, on: folder.disk) { find throws(EtcdError) in
      switch find {
      case .record(let record, _, _): add(record)
      case .damage(.disk(let error)) where error.reason != .deviceFailed: throw BackendFile.failure(error)
      case .damage: (isDamaged, endsInDamage) = (true, true)
      case .tornEnd: endsInDamage = true
      }
    }
  }

  /// Whether the state at an entry, and after it, follows from the log alone.
  func hasEverything(upTo index: UInt64) -> Bool {
    !isDamaged && !beginsWithRestore && entries.last?.index == UInt64(entries.count)
      && max(index, commit) <= entries.count
  }

  /// The checksum doesn't cover a record's kind, so the contents must fit it.
  private mutating func add(_ record: LogRecord) {
    switch record.kind {
    case .entry:
      guard let entry = record.decodedEntry, entry.type == .entryNormal || !entry.data.isEmpty
      else { return (isDamaged, endsInDamage) = (true, true) }
      // An entry of another term replaces the rest of the log. One of the same term is a block that was written twice.
      if term(at: entry.index) == entry.term { return }
      removeEntries(after: entry.index - 1)
      entries.append(entry)
      endsInDamage = false
    case .state:
      guard let state = record.decodedHardState, state.term > 0
      else { return (isDamaged, endsInDamage) = (true, true) }
      commit = max(commit, state.commit)
    case .snapshot:
      if record.restoredIndex != nil { beginsWithRestore = true }
      // A snapshot from the leader replaces all that wasn't committed.
      if let snapshot = record.snapshot, snapshot.index > commit, term(at: snapshot.index) != snapshot.term {
        removeEntries(after: commit)
      }
    case .metadata, .checksum: break
    }
  }

  private func term(at index: UInt64) -> UInt64? {
    entries.last { $0.index <= index }.flatMap { $0.index == index ? $0.term : nil }
  }

  private mutating func removeEntries(after index: UInt64) {
    while let last = entries.last, last.index > index { entries.removeLast() }
  }
}
