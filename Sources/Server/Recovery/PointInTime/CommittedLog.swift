import EtcdAPI
import EtcdServer
import WAL

/// Streams the committed entries of a WAL. An entry stays in memory only until a later record marks it as committed.
struct CommittedLog {
  /// The index of the last entry that was delivered; initially `start`.
  private(set) var index: UInt64
  /// The entries after ``index``. A new leader may still replace them.
  private(set) var pending: [RaftEntry] = []
  /// The member that wrote the WAL.
  private(set) var memberID: UInt64?
  /// True if `snapshot restore` created the WAL. Only its first file shows this.
  private(set) var beginsWithRestore = false
  /// The term of the entry at index `start`, if the WAL has it.
  private(set) var termAtStart: UInt64?

  private let start: UInt64
  private var lastIndex: UInt64 = 0  // The last entry that was read, whether committed or not.
  private var commitIndex: UInt64 = 0
  private var lastSnapshot = LogSnapshot()
  /// The first damage since the last valid entry. The next valid entry clears it, unless a needed entry is missing.
  private var damage: LogError?

  /// - Parameter start: only entries after this index are delivered.
  init(after start: UInt64) {
    self.start = start
    index = start
  }

  /// Calls `body` with each committed entry, in order and without a gap.
  ///
  /// - Parameter appliedIndex: an entry that the member has applied, and that therefore counts as committed. The WAL of
  ///   an idle cluster may not mark its last write as committed, because etcd doesn't flush the WAL for a commit alone.
  mutating func read(
    _ directory: MemberDirectory, appliedIndex: UInt64, _ body: (RaftEntry) throws(ReplayFailure) -> Void
  ) throws(ReplayFailure) {
    try LogReader.scan(in: directory.walDirectory, on: directory.disk, from: start) {
      item throws(ReplayFailure) in
      switch item {
      case .record(let record, let path, let offset):
        let isValid = try add(record)
        if !isValid { recordDamage(.damaged(path: path, offset: offset, what: "not a valid record")) }
        if record.kind == .state { try deliverCommittedEntries(body) }
      case .damage(.disk(let error)): throw .unreadable(BackendFile.failure(error))
      case .damage(let error): recordDamage(error)
      case .tornEnd: break
      }
    }
    if let damage { throw .damaged("\(damage)") }
    if max(lastIndex, lastSnapshot.index) < start { throw .endsBeforeBackup(lastIndex: lastIndex) }
    if appliedIndex <= lastIndex { commitIndex = max(commitIndex, appliedIndex) }
    try deliverCommittedEntries(body)
    if commitIndex > index { throw .gap(index + 1...commitIndex) }
  }

  /// - Returns: false if the record is invalid.
  private mutating func add(_ record: LogRecord) throws(ReplayFailure) -> Bool {
    switch record.kind {
    case .metadata: memberID = record.decodedMetadata?.nodeID
    case .entry:
      guard let entry = record.decodedEntry else { return false }
      try add(entry)
    case .state:
      guard let state = record.decodedHardState else { return false }
      commitIndex = max(commitIndex, state.commit)
    case .snapshot:
      if let restoredIndex = record.restoredIndex {
        beginsWithRestore = true
        if restoredIndex > start { throw .restored }
      }
      if let snapshot = record.snapshot, snapshot.index > lastSnapshot.index { lastSnapshot = snapshot }
    case .checksum: break
    }
    return true
  }

  private mutating func add(_ entry: RaftEntry) throws(ReplayFailure) {
    lastIndex = entry.index
    if entry.index == start { termAtStart = entry.term }
    while let last = pending.last, last.index >= entry.index { pending.removeLast() }
    let previous = pending.last?.index ?? index
    if entry.index - 1 > previous {
      switch damage {
      // Report damage at offset 0 as a gap, because a missing file breaks the checksum at the start of the next one.
      case nil, .damaged(_, offset: 0, _): throw .gap(previous + 1...entry.index - 1)
      case let damage?: throw .damaged("\(damage)")
      }
    }
    damage = nil
    if entry.index > index { pending.append(entry) }
  }

  private mutating func recordDamage(_ error: LogError) {
    damage = damage ?? error
    // The unreadable records may have replaced the pending entries.
    pending = []
  }

  private mutating func deliverCommittedEntries(
    _ body: (RaftEntry) throws(ReplayFailure) -> Void
  ) throws(ReplayFailure) {
    guard commitIndex > index, let last = pending.last, commitIndex <= last.index else { return }
    // If a snapshot's term differs from the pending entry's, it came from the leader, and the entries are stale.
    if (index + 1...commitIndex).contains(lastSnapshot.index) {
      let termInLog = pending[Int(lastSnapshot.index - index - 1)].term
      if termInLog != lastSnapshot.term { throw .gap(index + 1...lastSnapshot.index) }
    }
    let count = Int(commitIndex - index)
    for entry in pending.prefix(count) { try body(entry) }
    pending.removeFirst(count)
    index = commitIndex
  }
}
