/// The leader's knowledge of a member's log, which decides what to send next. The states are etcd/raft's:
///
///     probe       one message at a time, to find where the logs match
///     replicate   entries are sent without waiting for responses, within a window
///     snapshot    nothing is sent until the snapshot was delivered
struct Progress: Sendable {
  enum State: Sendable, Equatable {
    /// - Parameter isPaused: whether a probe was sent, and the leader waits for a response to it or to a heartbeat.
    case probe(isPaused: Bool)
    case replicate
    /// - Parameter index: the snapshot's last entry.
    case snapshot(index: UInt64)
  }

  let id: UInt64
  /// The last entry known to match the leader's log and to be durable on the member.
  private(set) var match: UInt64 = 0
  private(set) var next: UInt64
  private(set) var state = State.probe(isPaused: false)
  private(set) var inflight: Inflight
  var isLearner = false
  /// Whether the member has sent a message since the last quorum check.
  var isActive = false
  /// The number of the newest read for which the member has confirmed the leadership; see ``ReadQueue``.
  var confirmedRead: UInt64 = 0
  /// The highest commit index sent to the member, capped at the last entry that the member had or was sent.
  var sentCommit: UInt64 = 0
  /// Whether to send an empty append even if the window is full, to find out whether messages were lost.
  private var needsProbe = false

  init(_ id: UInt64, next: UInt64, window: Inflight) {
    self.id = id
    self.next = next
    self.inflight = window
  }

  // MARK: Sending

  /// Whether to send an append now: with entries, with a commit index that is new to the member, or as a probe.
  func needsMessage(lastIndex: UInt64, committed: UInt64) -> Bool {
    switch state {
    case .probe(let isPaused): return !isPaused
    case .replicate:
      if needsProbe { return true }
      if inflight.isFull { return false }
      return next <= lastIndex || min(committed, next - 1) > sentCommit
    case .snapshot: return false
    }
  }

  var canCarryEntries: Bool { state != .replicate || !inflight.isFull }

  /// Records that an append was sent with `count` entries, starting at `next`.
  mutating func sent(_ count: Int, byteCount: Int, commit: UInt64) {
    let last = next - 1 + UInt64(count)
    sentCommit = min(commit, last)
    needsProbe = false
    switch state {
    case .probe: state = .probe(isPaused: true)
    case .replicate where count > 0:
      next = last + 1
      inflight.add(last: last, byteCount: byteCount)
    case .replicate, .snapshot: break
    }
  }

  mutating func becomeSnapshot(_ index: UInt64) {
    reset(to: .snapshot(index: index))
    next = index + 1
    sentCommit = index
  }

  // MARK: Responses

  /// Records that the logs match up to an index.
  /// - Parameter firstIndex: where the leader's log begins.
  /// - Returns: whether that index is new.
  mutating func acknowledged(upTo index: UInt64, firstIndex: UInt64) -> Bool {
    inflight.free(upTo: index)
    let isNew = index > match
    if isNew {
      match = index
      next = max(next, index + 1)
    }
    switch state {
    // An index that isn't new ends probing only if it answers the current probe, which follows entry `next - 1`.
    // Members also answer messages of an earlier term, with index 0, and those responses say nothing about their logs.
    case .probe where isNew || index == next - 1: becomeReplicate()
    // Resume replication only if the leader's log still has the entry after the member's last one.
    case .snapshot where isNew && match + 1 >= firstIndex: becomeReplicate()
    case .probe, .replicate, .snapshot: break
    }
    return isNew
  }

  /// Records that the member's log doesn't match at `index`.
  /// - Parameter hint: the last index at which it may match.
  mutating func rejected(_ index: UInt64, hint: UInt64) {
    // Ignore a stale rejection: the member has since acknowledged that index.
    guard index > match else { return }
    switch state {
    case .replicate: becomeProbe()
    case .probe where index == next - 1:
      // Probe next at the hinted index, but before the rejected index, and not before `match`.
      next = max(min(index, hint + 1), match + 1)
      state = .probe(isPaused: false)
    case .probe, .snapshot: break
    }
  }

  /// Allows one append even if sending is paused or the window is full, in case earlier appends were lost.
  mutating func allowProbe() {
    switch state {
    case .probe: state = .probe(isPaused: false)
    case .replicate: needsProbe = match < next - 1
    case .snapshot: break
    }
  }

  // MARK: State changes

  /// Restarts the search for the last entry at which the logs match.
  mutating func becomeProbe() {
    reset(to: .probe(isPaused: false))
    next = match + 1
  }

  /// Records the end of a snapshot transfer. Appends pause until the member answers the snapshot or a heartbeat.
  mutating func snapshotEnded(isDelivered: Bool) {
    guard case .snapshot(let index) = state else { return }
    reset(to: .probe(isPaused: true))
    next = (isDelivered ? max(match, index) : match) + 1
  }

  private mutating func becomeReplicate() {
    reset(to: .replicate)
    next = match + 1
  }

  private mutating func reset(to state: State) {
    self.state = state
    needsProbe = false
    inflight.clear()
  }
}

/// The window of messages sent and not yet answered; etcd/raft's `Inflights`.
struct Inflight: Sendable {
  private struct Item: Sendable {
    var last: UInt64
    var byteCount: Int
  }

  private let messageLimit: Int
  private let byteLimit: Int
  /// Sent messages, oldest first. Items before `start` are answered, and are removed in bulk to limit copying.
  private var items: [Item] = []
  private var start = 0
  private var byteCount = 0

  init(messageLimit: Int, byteLimit: Int) {
    self.messageLimit = messageLimit
    self.byteLimit = byteLimit
  }

  var count: Int { items.count - start }
  var isFull: Bool { count >= messageLimit || byteCount >= byteLimit }

  mutating func add(last: UInt64, byteCount: Int) {
    items.append(Item(last: last, byteCount: byteCount))
    self.byteCount += byteCount
  }

  mutating func free(upTo index: UInt64) {
    while start < items.count, items[start].last <= index {
      byteCount -= items[start].byteCount
      start += 1
    }
    if start * 2 >= items.count {
      items.removeFirst(start)
      start = 0
    }
  }

  mutating func clear() {
    items.removeAll(keepingCapacity: true)
    start = 0
    byteCount = 0
  }
}
