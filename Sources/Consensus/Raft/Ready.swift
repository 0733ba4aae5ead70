import EtcdAPI

/// The work that follows from the events so far, to be carried out in the order of the fields:
///
///     install snapshot, send messages | write snapshot, entries, hardState | send messagesAfterWrite | apply | answer
///                                      `---- then persisted(ticket) ----'                             `- applied(to:)
///
/// The driver may handle further events while a write is in progress, as long as writes become durable in the order of
/// their tickets (sequence numbers). `messagesAfterWrite` keep that order too: if a `Ready` has no write of its own,
/// they must still wait for all earlier writes.
public struct Ready: Sendable {
  /// A snapshot that replaces the state and the log.
  public var snapshot: RaftSnapshot?
  /// Messages that can be sent at once, because they don't depend on a pending write.
  public var messages: [RaftMessage] = []
  /// Entries for the log. The first may replace entries written before.
  public var entries: [RaftEntry] = []
  /// Term, vote and commit index if one of them changed. Write it after the entries, because its commit index may
  /// include them.
  public var hardState: RaftHardState?
  /// Whether entries, term or vote must reach the disk. A new commit index alone can wait for the next write.
  public var needsSync = false
  /// The number of this write, for ``Raft/persisted(_:)``; nil if there is nothing to write.
  public var ticket: UInt64?
  /// Votes and acknowledgements, which may be sent only once the write is durable; etcd/raft's `msgsAfterAppend`.
  public var messagesAfterWrite: [RaftMessage] = []
  /// Entries to apply. They are committed, and durable on this member.
  public var committed: [RaftEntry] = []
  /// Reads that may be answered once the state has applied their index.
  public var reads: [ReadState] = []
}

/// Collects what the next ``Ready`` contains.
struct Outgoing: Sendable {
  var messages: [RaftMessage] = []
  var messagesAfterWrite: [RaftMessage] = []
  var snapshot: RaftSnapshot?
  var reads: [ReadState] = []
  /// The hard state as of the previous `Ready`.
  var hardState = RaftHardState()
  var lastTicket: UInt64 = 0
}

extension Raft {
  /// The hard state for the next write. Its commit index never decreases, even if ``commitsAlone`` has put it ahead.
  private var hardState: RaftHardState {
    var state = RaftHardState()
    state.term = term
    state.vote = vote
    state.commit = commitsAlone ? log.lastIndex : max(log.committed, outgoing.hardState.commit)
    return state
  }

  /// Whether this leader is the only voter, with no membership change pending. Its entries are then committed as soon
  /// as they are durable, so one write can store both the entries and the new commit index.
  public var commitsAlone: Bool {
    role == .leader && pendingConfIndex <= log.applied && configuration.voters.isOnly(id)
  }

  /// Takes the work to do; nil if there is none.
  public mutating func ready() -> Ready? {
    if role == .leader { replicate() }
    var ready = Ready()
    ready.snapshot = outgoing.snapshot
    ready.messages = outgoing.messages
    ready.entries = Array(log.unwritten)
    let hardState = hardState
    if hardState != outgoing.hardState {
      ready.hardState = hardState
      ready.needsSync = term != outgoing.hardState.term || vote != outgoing.hardState.vote
    }
    ready.needsSync = ready.needsSync || !ready.entries.isEmpty || ready.snapshot != nil
    if ready.needsSync || ready.hardState != nil {
      outgoing.lastTicket += 1
      ready.ticket = outgoing.lastTicket
      log.beginWrite(outgoing.lastTicket)
      if case .unwritten? = pendingOwnVote { pendingOwnVote = .writing(ticket: outgoing.lastTicket) }
    }
    ready.messagesAfterWrite = outgoing.messagesAfterWrite
    ready.committed = Array(log.takeNextCommitted(byteLimit: settings.appliedBytes))
    ready.reads = outgoing.reads

    outgoing.messages = []
    outgoing.messagesAfterWrite = []
    outgoing.snapshot = nil
    outgoing.reads = []
    outgoing.hardState = hardState
    return ready.isEmpty ? nil : ready
  }

  /// Reports that a write, and all before it, is durable.
  public mutating func persisted(_ ticket: UInt64) {
    log.endWrite(ticket)
    if case .writing(let needed)? = pendingOwnVote, needed <= ticket {
      pendingOwnVote = nil
      countVote(of: id, isGranted: true)
    }
    if role == .leader { acknowledgeOwnEntries() }
  }
}

extension Ready {
  fileprivate var isEmpty: Bool {
    snapshot == nil && messages.isEmpty && ticket == nil && messagesAfterWrite.isEmpty && committed.isEmpty
      && reads.isEmpty
  }
}
