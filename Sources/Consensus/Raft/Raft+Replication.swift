import Essentials
import EtcdAPI

/// The leader's side of replication.
///
/// Events only update what the leader knows of each member. ``ready()`` then sends what the members lack, so that a
/// batch of events costs one message per member.
extension Raft {
  /// Sends every member the entries that it lacks, within its window.
  mutating func replicate() {
    transferLeadershipIfRemoved()
    if reads.needsHeartbeat { broadcastHeartbeat() }
    for position in progress.indices where progress[position].id != id {
      while sendNext(to: position) {}
    }
  }

  /// Sends the next entries to the member at `progress[position]`, or a snapshot if the log no longer holds them.
  /// - Returns: whether something was sent.
  private mutating func sendNext(to position: Int) -> Bool {
    let commit = log.committed
    // Send learners only committed entries. With more, a learner could have a longer log than any candidate after the
    // leader crashed, and refuse to vote right after being promoted. Elections would then stall, because an etcd
    // learner that hasn't heard of its promotion doesn't campaign itself.
    let end = progress[position].isLearner ? commit : log.lastIndex
    guard progress[position].needsMessage(lastIndex: end, committed: commit) else { return false }
    let previous = progress[position].next - 1
    guard let previousTerm = log.term(at: previous) else { return sendSnapshot(to: position) }
    let last = progress[position].canCarryEntries ? end : previous
    let entries = log.slice(from: previous + 1, through: last, byteLimit: settings.messageBytes)
    send(.msgApp, to: progress[position].id) {
      $0.index = previous
      $0.logTerm = previousTerm
      $0.entries = Array(entries)
      $0.commit = commit
    }
    progress[position].sent(entries.count, byteCount: entries.reduce(0) { $0 + $1.size }, commit: commit)
    return true
  }

  /// Sends a snapshot's metadata. The driver attaches the state, as of the last entry applied.
  private mutating func sendSnapshot(to position: Int) -> Bool {
    // Don't send a snapshot to a member that isn't responding, or while `confState` is ahead of the applied index.
    guard progress[position].isActive, !isApplyingMembershipChange else { return false }
    let index = log.applied
    guard let term = log.term(at: index), index > 0 else { return false }
    var metadata = RaftSnapshotMetadata()
    metadata.index = index
    metadata.term = term
    metadata.confState = confState
    send(.msgSnap, to: progress[position].id) { $0.snapshot.metadata = metadata }
    progress[position].becomeSnapshot(index)
    return true
  }

  /// Sends heartbeats, which also ask the members to confirm the leader for the waiting reads.
  mutating func broadcastHeartbeat() {
    let context = reads.beginRound().map { Data(readNumber: $0) } ?? Data()
    for position in progress.indices where progress[position].id != id {
      // Cap the commit index at `match`, because the member's later entries may conflict with the leader's.
      let commit = min(progress[position].match, log.committed)
      progress[position].sentCommit = max(progress[position].sentCommit, commit)
      send(.msgHeartbeat, to: progress[position].id) {
        $0.commit = commit
        $0.context = context
      }
    }
  }

  // MARK: Responses

  mutating func handle(appendResponse message: RaftMessage) {
    guard let position = position(of: message.from) else { return }
    progress[position].isActive = true
    if message.reject {
      // Use the hint's term to skip all entries that can't match. This takes one round trip per conflicting term
      // instead of one per entry (paper, 5.3). etcd 3.4 sends no term.
      let hint =
        message.logTerm > 0
        ? log.lastPossibleMatch(at: message.rejectHint, term: message.logTerm).index : message.rejectHint
      return progress[position].rejected(message.index, hint: hint)
    }
    guard progress[position].acknowledged(upTo: message.index, firstIndex: log.firstIndex) else { return }
    advanceCommit()
    if message.from == transferee { sendTimeoutNowIfCaughtUp() }
  }

  mutating func handle(heartbeatResponse message: RaftMessage) {
    guard let position = position(of: message.from) else { return }
    progress[position].isActive = true
    progress[position].allowProbe()
    // Repeat MsgTimeoutNow, which may have been lost or have arrived before the transferee could campaign.
    if message.from == transferee { sendTimeoutNowIfCaughtUp() }
    guard let number = message.context.readNumber, number > progress[position].confirmedRead else { return }
    progress[position].confirmedRead = number
    answerConfirmedReads()
  }

  /// Counts the leader's own durable entries towards the quorum, as if a follower had acknowledged them.
  mutating func acknowledgeOwnEntries() {
    guard let position = position(of: id) else { return }
    if progress[position].acknowledged(upTo: log.persisted, firstIndex: log.firstIndex) { advanceCommit() }
  }

  // MARK: Committing

  /// Commits up to the highest index that a quorum has, if that entry is of the current term (paper, 5.4.2).
  mutating func advanceCommit() {
    let index = configuration.voters.reachedByQuorum { match(of: $0) ?? 0 }
    guard index > log.committed, log.term(at: index) == term else { return }
    // Clamp at 0, because `uncommittedByteCount` doesn't include the entries of earlier leaders.
    for entryIndex in log.committed + 1...index where uncommittedByteCount > 0 {
      uncommittedByteCount = max(0, uncommittedByteCount - log[entryIndex].data.count)
    }
    log.commit(to: index)
    handleEarlyReads()
  }

  /// Whether this leader has committed an entry of its own term. Until then, its commit index may be outdated.
  var hasCommittedInTerm: Bool { log.term(at: log.committed) == term }

  // MARK: Reports from the transport

  /// Reports that a message couldn't be delivered. Later ones may be lost as well, so replication starts again at the
  /// last match.
  public mutating func reportUnreachable(_ member: UInt64) {
    guard role == .leader, let position = position(of: member), progress[position].state == .replicate else { return }
    progress[position].becomeProbe()
  }

  /// Reports the end of a snapshot's transfer.
  public mutating func reportSnapshot(to member: UInt64, isDelivered: Bool) {
    guard role == .leader, let position = position(of: member) else { return }
    progress[position].snapshotEnded(isDelivered: isDelivered)
  }
}
