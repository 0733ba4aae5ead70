import EtcdAPI
import EtcdServer
import Platform
import WAL

/// The entries that can be verified in a damaged log.
struct SalvagedLog {
  /// Ascending, perhaps with gaps.
  private(set) var entries: [RaftEntry] = []
  private(set) var commit: UInt64 = 0
  /// True if `snapshot restore` created the log, which therefore lacks the writes of the restored keys.
  private(set) var beginsWithRestore = false
  /// True if no entry follows the last damage.
  private(set) var endsInDamage = false
  private var isDamaged = false
  private var memoryByteCount = 0

  init(_ folder: MemberDirectory) throws(EtcdError) {
    let limit = SizeLimit.remaining()
    try LogReader.scan(in: folder.walDirectory, on: folder.disk) { item throws(EtcdError) in
      // Leave as much again for the records that the entries create.
      if 2 * memoryByteCount > limit.bytes { throw .tooLarge("the WAL in \(folder.walDirectory)", for: limit) }
      switch item {
      case .record(let record, _, _): add(record)
      case .damage(.disk(let error)) where error.reason != .deviceFailed: throw BackendFile.failure(error)
      case .damage: recordDamage()
      case .tornEnd: endsInDamage = true
      }
    }
  }

  /// Whether the log is intact and has every entry from 1 through both `index` and the commit index.
  func hasEverything(upTo index: UInt64) -> Bool {
    let isContiguousFromStart = entries.last?.index == UInt64(entries.count)
    return !isDamaged && !beginsWithRestore && isContiguousFromStart && max(index, commit) <= entries.count
  }

  private mutating func recordDamage() {
    isDamaged = true
    endsInDamage = true
  }

  /// Adds a record. A payload that doesn't match the record's kind is damage, since no checksum covers the kind.
  private mutating func add(_ record: LogRecord) {
    switch record.kind {
    case .entry:
      guard let entry = record.decodedEntry else { return recordDamage() }
      if entry.type != .entryNormal, entry.data.isEmpty { return recordDamage() }  // A membership change has data.
      // Skip a duplicate with the same index and term. An entry with another term replaces the rest of the log.
      if term(at: entry.index) == entry.term { return }
      removeEntries(after: entry.index - 1)
      entries.append(entry)
      memoryByteCount += entry.memoryByteCount
      endsInDamage = false
    case .state:
      guard let state = record.decodedHardState, state.term > 0 else { return recordDamage() }
      commit = max(commit, state.commit)
    case .snapshot:
      if record.restoredIndex != nil { beginsWithRestore = true }
      // A snapshot that matches no entry of this log came from the leader, and replaces the uncommitted entries.
      if let snapshot = record.snapshot, snapshot.index > commit, term(at: snapshot.index) != snapshot.term {
        removeEntries(after: commit)
      }
    case .metadata, .checksum: break
    }
  }

  private func term(at index: UInt64) -> UInt64? {
    guard let entry = entries.last(where: { $0.index <= index }), entry.index == index else { return nil }
    return entry.term
  }

  private mutating func removeEntries(after index: UInt64) {
    while let last = entries.last, last.index > index { entries.removeLast() }
  }
}
