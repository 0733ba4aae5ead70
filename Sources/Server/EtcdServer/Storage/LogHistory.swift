import EtcdAPI
import Platform
import Replication
import WAL

/// Recovers from the log's records what a node needs: the entries after a checkpoint, the last hard state, and the IDs
/// of member and cluster.
///
/// In etcd's format, the checksum doesn't cover a record's kind, so an entry could be read as a hard state, or the
/// reverse. To detect that, this type checks for unknown fields, gaps, and terms or commit indices that decrease.
package struct LogHistory {
  /// The position of the checkpoint. If it has no term, the log provides it.
  private(set) var position: LogPosition
  package private(set) var entries: [RaftEntry] = []
  /// The last entries up to the checkpoint that are still in the log, without a gap. They are kept so that, after a
  /// restart, a member that lags behind can catch up without a snapshot.
  private(set) var earlierEntries: [RaftEntry] = []
  private var bytesSinceTrim = 0  // What `earlierEntries` has gained since it was last trimmed.
  package private(set) var hardState = RaftHardState()
  private(set) var identity: LogMetadata?
  private(set) var byteCount = 0  // The encoded size of the entries read after the checkpoint.
  /// Whether the records begin with those of a restore, whose keys were never in the log.
  private(set) var beginsWithRestore = false
  private let folder: String
  private let limit: SizeLimit
  /// The memory that further entries may take. Once it is negative, entries are skipped, and ``finish()`` throws.
  private var room: Int
  private let copyCount: Int
  private var lastIndex: UInt64?  // The index of the last entry read, or of a later snapshot.
  /// The term of the checkpoint's last entry in the log.
  private var termAtPosition: UInt64?
  /// The last snapshot that the log has a record of.
  private var snapshot = LogSnapshot()

  /// - Parameters:
  ///   - limit: the memory for the entries, of which `usedBytes` are taken.
  ///   - copyCount: 2 if the caller keeps the entries beside all records that they create.
  package init(
    after position: LogPosition, folder: String, limit: SizeLimit = .storedData, usedBytes: Int = 0, copyCount: Int = 1
  ) {
    self.position = position
    self.folder = folder
    self.limit = limit
    self.copyCount = copyCount
    room = limit.bytes - usedBytes
  }

  /// - Returns: the record's entry, if it is one.
  @discardableResult
  package mutating func add(_ record: LogRecord) throws(InvalidRecord) -> RaftEntry? {
    switch record.kind {
    case .metadata:
      guard let metadata = record.decodedMetadata else { throw InvalidRecord("the member's metadata is invalid") }
      identity = metadata
    case .entry:
      guard let entry = record.decodedEntry else { throw InvalidRecord("not an entry") }
      try add(entry, size: record.payload.count)
      return entry
    case .state: try addState(record)
    case .snapshot:
      guard let snapshot = try? LogSnapshot(serializedBytes: Array(record.payload)) else {
        throw InvalidRecord("not a snapshot's place")
      }
      // Ignore empty snapshots. Every log starts with one, and a checksum record with a flipped bit can look the same.
      if snapshot.index == 0 { break }
      if snapshot.index >= self.snapshot.index { self.snapshot = snapshot }
      // If the checkpoint's snapshot has another term than the log's entry at that index, it came from the leader, and
      // invalidates all entries read so far.
      if snapshot.index == position.index, snapshot.term != termAtPosition {
        forgetEntries()
        earlierEntries = []
      }
      // Allow the next entry to follow the snapshot, which may stand for entries that this log never had.
      if let last = lastIndex { lastIndex = max(last, snapshot.index) }
    case .checksum: break
    }
    return nil
  }

  /// Call this after the last record. Trims `earlierEntries`, and checks the log against the checkpoint and hard state.
  package mutating func finish() throws(EtcdError) {
    if room < 0 { throw .tooLarge("the WAL in \(folder)", for: limit) }
    let end = max(lastIndex ?? 0, snapshot.index)
    guard position.index <= end else {
      throw damaged("the WAL ends at entry \(end), but the database contains entries up to \(position.index)")
    }
    // Keep the earlier entries only if they reach the checkpoint, and only the newest within the retention limits.
    if earlierEntries.last?.index != position.index { earlierEntries = [] }
    trimEarlierEntries()
    // A checkpoint contains only committed entries, even if the log doesn't say so yet.
    hardState.commit = max(hardState.commit, position.index)
    guard hardState.commit <= max(end, position.index) else {
      throw damaged("the WAL ends at entry \(end), but entries up to \(hardState.commit) were committed")
    }
    // A committed snapshot can be newer than the checkpoint, because etcd commits a received snapshot before its file
    // is in place. Accept that only if the log itself has the entries up to the snapshot.
    if position.index < snapshot.index, snapshot.index <= hardState.commit {
      let offset = snapshot.index - position.index - 1
      guard offset < UInt64(entries.count), entries[Int(offset)].term == snapshot.term else {
        throw damaged("the WAL continues from a snapshot at entry \(snapshot.index), but that snapshot is missing")
      }
    }
    if let last = entries.last, last.term > hardState.term {
      throw damaged(
        "entry \(last.index) has term \(last.term), but the member's last recorded term is \(hardState.term)")
    }
  }

  /// Empties the entries at `indices`, which etcd refused, so that neither this member nor a lagging one applies them.
  mutating func cancel(_ indices: Set<UInt64>) {
    guard !indices.isEmpty else { return }
    func cancelled(_ entry: RaftEntry) -> RaftEntry {
      indices.contains(entry.index) ? .with { ($0.index, $0.term) = (entry.index, entry.term) } : entry
    }
    (entries, earlierEntries) = (entries.map(cancelled), earlierEntries.map(cancelled))
  }

  private mutating func add(_ entry: RaftEntry, size: Int) throws(InvalidRecord) {
    if room < 0 { return }
    // A new leader may overwrite entries that were never committed, but never skip any.
    if let lastIndex, entry.index - 1 > lastIndex {
      throw InvalidRecord("entry \(entry.index) follows entry \(lastIndex)")
    }
    lastIndex = entry.index
    if entry.index == position.index {
      termAtPosition = entry.term
      if position.term == 0 { position.term = entry.term }
    }
    guard entry.index > position.index else {
      // Drop the later entries read so far, because rewriting an index truncates the log after it.
      forgetEntries()
      return appendEarlierEntry(entry)
    }
    // Check the distance before converting it to Int, because a damaged log can contain any index.
    let distance = entry.index - position.index - 1
    guard distance <= UInt64(entries.count) else {
      throw InvalidRecord(
        "entries are missing between the checkpoint (entry \(position.index)) and entry \(entry.index)")
    }
    let offset = Int(distance)
    if offset < entries.count { entries.removeSubrange(offset...) }
    if let last = entries.last, entry.term < last.term {
      throw InvalidRecord(
        "entry \(entry.index) has term \(entry.term), but the previous entry has the later term \(last.term)")
    }
    entries.append(entry)
    byteCount += size
    room -= copyCount * entry.memoryByteCount
  }

  private mutating func appendEarlierEntry(_ entry: RaftEntry) {
    if let first = earlierEntries.first, let last = earlierEntries.last {
      let isContiguous = entry.index > first.index && entry.index <= last.index + 1
      // Drop the entries that this one overwrites, or all of them after a gap.
      earlierEntries.removeLast(isContiguous ? Int(last.index + 1 - entry.index) : earlierEntries.count)
    }
    earlierEntries.append(entry)
    // Trim in batches, because each removal from the front moves all remaining entries.
    bytesSinceTrim += entry.data.count
    if earlierEntries.count > 2 * LogRetention.entryCount || bytesSinceTrim > retainedBytes { trimEarlierEntries() }
  }

  private var retainedBytes: Int { LogRetention(memory: limit.bytes).byteCount }

  private mutating func trimEarlierEntries() {
    var earlierBytes = 0
    var keptCount = 0
    for entry in earlierEntries.suffix(LogRetention.entryCount).reversed() {
      earlierBytes += entry.data.count
      if earlierBytes > retainedBytes { break }
      keptCount += 1
    }
    earlierEntries.removeFirst(earlierEntries.count - keptCount)
    bytesSinceTrim = 0
  }

  private mutating func forgetEntries() {
    entries = []
    byteCount = 0
  }

  private mutating func addState(_ record: LogRecord) throws(InvalidRecord) {
    guard let state = record.decodedHardState else { throw InvalidRecord("not a hard state") }
    guard state.term >= hardState.term, state.commit >= hardState.commit else {
      throw InvalidRecord(
        "the Raft state went backward, from term \(hardState.term) and commit index \(hardState.commit) "
          + "to term \(state.term) and commit index \(state.commit)")
    }
    hardState = state
    // Only a restore records a vote in term 1. A new cluster holds its first election in term 2.
    if state.term == 1, state.vote != 0 { beginsWithRestore = true }
  }

  private func damaged(_ what: String) -> EtcdError {
    EtcdError(
      .dataLoss, "cannot recover from the log in \(folder)", cause: what, remedy: SharedAdvice.damagedDataDirectory)
  }
}

extension RaftEntry {
  /// The approximate memory of the entry in an array.
  package var memoryByteCount: Int { 160 + data.count }
}
