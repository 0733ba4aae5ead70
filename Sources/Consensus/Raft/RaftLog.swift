import EtcdAPI

/// The log after the last snapshot, all of it in memory.
///
///     snapshot           entries
///     index, term   first ............................. last
///                     applied <= committed
///                                    persisted <= writing <= last
///
/// The entries up to `persisted` are durable, and those up to `writing` are being written. The disk's content after
/// `persisted` is undefined.
struct RaftLog: Sendable {
  /// The last entry that was compacted, and its term; both 0 if there is none.
  private(set) var snapshotIndex: UInt64
  private(set) var snapshotTerm: UInt64
  /// The entries. The first `clearedCount` are emptied by compaction, and removed in bulk later to limit copying.
  private var entries: [RaftEntry] = []
  private var clearedCount = 0

  private(set) var committed: UInt64
  private(set) var applied: UInt64
  /// The last entry handed out to be applied.
  private var applying: UInt64
  private(set) var persisted: UInt64
  private(set) var writing: UInt64
  /// Writes in progress, oldest first.
  private var writes: [Write] = []

  /// A write in progress. `last` is the last entry that it makes durable, and is lowered if the log is truncated.
  private struct Write: Sendable {
    var ticket: UInt64
    var last: UInt64
  }

  /// - Parameters:
  ///   - entries: those after the snapshot, without a gap, all on disk.
  ///   - applied: the last entry in the state, at least the snapshot's.
  init(snapshotIndex: UInt64 = 0, snapshotTerm: UInt64 = 0, entries: [RaftEntry], committed: UInt64, applied: UInt64) {
    precondition(entries.first.map { $0.index == snapshotIndex + 1 } ?? true, "the log has a gap after its snapshot")
    self.snapshotIndex = snapshotIndex
    self.snapshotTerm = snapshotTerm
    self.entries = entries
    // Applied entries are committed, even if the commit index wasn't written before a crash.
    self.committed = max(committed, applied)
    self.applied = applied
    self.applying = applied
    self.persisted = entries.last?.index ?? snapshotIndex
    self.writing = self.persisted
    precondition(self.committed <= lastIndex, "the log has lost entries that were committed")
    precondition(snapshotIndex <= applied, "the state lacks entries that were compacted")
  }

  var firstIndex: UInt64 { snapshotIndex + 1 }
  var lastIndex: UInt64 { snapshotIndex + UInt64(entries.count - clearedCount) }
  var lastTerm: UInt64 { entries.count > clearedCount ? entries[entries.count - 1].term : snapshotTerm }

  // MARK: Reading

  /// The term of an entry; nil if it was compacted or doesn't exist yet.
  func term(at index: UInt64) -> UInt64? {
    if index == snapshotIndex { return snapshotTerm }
    guard index > snapshotIndex, index <= lastIndex else { return nil }
    return self[index].term
  }

  subscript(index: UInt64) -> RaftEntry { entries[position(of: index)] }
  private func position(of index: UInt64) -> Int { clearedCount + Int(index - firstIndex) }

  /// Entries in a range of indices, cut to a number of bytes. The first entry is always included.
  func slice(from first: UInt64, through last: UInt64, byteLimit: Int) -> ArraySlice<RaftEntry> {
    guard first <= last else { return [] }
    precondition(first >= firstIndex && last <= lastIndex)
    let start = position(of: first)
    let limit = position(of: last) + 1
    var end = start + 1
    var bytes = entries[start].size
    while end < limit {
      bytes += entries[end].size
      if bytes > byteLimit { break }
      end += 1
    }
    return entries[start..<end]
  }

  /// Whether a log that ends at the given index and term is at least as up-to-date as this log (paper, 5.4.1).
  func isUpToDate(lastIndex: UInt64, lastTerm: UInt64) -> Bool {
    (lastTerm, lastIndex) >= (self.lastTerm, self.lastIndex)
  }

  /// Finds the last entry at or before `index` whose term is at most `term`. No later entry can match a log that has
  /// `term` at `index`. This is etcd/raft's `findConflictByTerm`.
  /// - Returns: the index and its term; no term if it was compacted.
  func lastPossibleMatch(at index: UInt64, term: UInt64) -> (index: UInt64, term: UInt64?) {
    var index = min(index, lastIndex)
    while let own = self.term(at: index) {
      if own <= term { return (index, own) }
      index -= 1
    }
    return (index, nil)
  }

  // MARK: Writing

  /// Appends a leader's own entries and sets their index and term.
  mutating func append(_ new: [RaftEntry], term: UInt64) {
    var index = lastIndex
    for var entry in new {
      index += 1
      entry.index = index
      entry.term = term
      entries.append(entry)
    }
  }

  /// Appends entries from the leader, replacing those that conflict.
  ///
  /// - Returns: the last index that now matches the leader's log; nil if the entry at `index` doesn't have `term`.
  mutating func append(_ new: [RaftEntry], after index: UInt64, term: UInt64) -> UInt64? {
    guard self.term(at: index) == term else { return nil }
    let end = index + UInt64(new.count)
    if let conflict = new.firstIndex(where: { self.term(at: $0.index) != $0.term }) {
      precondition(new[conflict].index > committed, "entry \(new[conflict].index) is committed and cannot be replaced")
      truncate(after: new[conflict].index - 1)
      entries.append(contentsOf: new[conflict...])
    }
    return end
  }

  private mutating func truncate(after last: UInt64) {
    guard last < lastIndex else { return }
    entries.removeLast(Int(lastIndex - last))
    persisted = min(persisted, last)
    writing = min(writing, last)
    for index in writes.indices { writes[index].last = min(writes[index].last, last) }
  }

  mutating func commit(to index: UInt64) {
    guard index > committed else { return }
    precondition(index <= lastIndex, "entry \(index) is committed elsewhere, but the log ends at \(lastIndex)")
    committed = index
  }

  // MARK: The disk

  /// Entries not yet handed to a write.
  var unwritten: ArraySlice<RaftEntry> { entries[position(of: writing + 1)...] }

  mutating func beginWrite(_ ticket: UInt64) {
    writing = lastIndex
    writes.append(Write(ticket: ticket, last: lastIndex))
  }

  /// Records that a write and all earlier writes are durable.
  mutating func endWrite(_ ticket: UInt64) {
    while let write = writes.first, write.ticket <= ticket {
      persisted = max(persisted, write.last)
      writes.removeFirst()
    }
  }

  // MARK: Applying

  /// Hands out committed entries to apply, each once. Entries that aren't durable here wait: the state must not get
  /// ahead of its own log.
  mutating func takeNextCommitted(byteLimit: Int) -> ArraySlice<RaftEntry> {
    let last = min(committed, persisted)
    guard applying < last else { return [] }
    let next = slice(from: applying + 1, through: last, byteLimit: byteLimit)
    applying += UInt64(next.count)
    return next
  }

  /// Records that the state has applied an entry. An index from before the latest snapshot has no effect.
  mutating func apply(to index: UInt64) {
    precondition(index <= applying, "entry \(index) was never handed out to be applied")
    applied = max(applied, index)
  }

  var hasUnappliedMembershipChange: Bool {
    applied < committed
      && slice(from: applied + 1, through: committed, byteLimit: .max).contains { $0.type != .entryNormal }
  }

  // MARK: Snapshots

  /// Discards the entries up to `index`, which must have been applied.
  mutating func compact(to index: UInt64) {
    guard index > snapshotIndex else { return }
    precondition(index <= applied)
    snapshotTerm = self[index].term
    let end = position(of: index) + 1
    for position in clearedCount..<end { entries[position] = RaftEntry() }
    clearedCount = end
    snapshotIndex = index
    if clearedCount * 2 >= entries.count {
      entries.removeFirst(clearedCount)
      clearedCount = 0
    }
  }

  /// Replaces the log by a snapshot, which must become durable before later entries.
  mutating func restore(_ metadata: RaftSnapshotMetadata) {
    entries = []
    clearedCount = 0
    snapshotIndex = metadata.index
    snapshotTerm = metadata.term
    committed = metadata.index
    applied = metadata.index
    applying = metadata.index
    persisted = metadata.index
    writing = metadata.index
    writes = []
  }
}

extension RaftEntry {
  /// The size that counts towards byte limits: the entry's data, plus an estimate for its other fields.
  var size: Int { data.count + 16 }
}
