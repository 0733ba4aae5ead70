import Essentials
import EtcdAPI

extension Raft {
  /// The context that marks a vote request as part of a leadership transfer, which the leader itself has asked for.
  static let transferContext = Array("CampaignTransfer".utf8)

  /// Starts an election without waiting for the timeout.
  public mutating func campaign() { campaign(isTransfer: false) }

  /// Starts an election, unless this member may not campaign or a committed membership change is still unapplied. Such
  /// a change could alter the set of voters.
  mutating func campaign(isTransfer: Bool) {
    guard role != .leader, isPromotable else { return }
    guard !log.hasUnappliedMembershipChange else {
      hasDeferredTransfer = isTransfer  // `applied(to:)` retries a transfer.
      return
    }
    if settings.hasPreVote && !isTransfer { becomePreCandidate() } else { becomeCandidate(isTransfer: isTransfer) }
  }

  /// Reports that a member's process seems to have ended: its connection closed, and a new one was refused. If that
  /// member is the leader, this follower campaigns after a short random delay instead of a whole election timeout. A
  /// false report is safe: the leader's next message makes this member follow it again.
  public mutating func suspectLeader(_ member: UInt64) {
    guard role == .follower, leader == member else { return }
    leader = 0
    electionElapsed = 0
    electionTimeout = 1 + Int(generator.next() % UInt64(max(1, settings.electionTicks / 2)))
  }

  /// Asks for votes in the next term without beginning that term.
  private mutating func becomePreCandidate() {
    let term = self.term
    reset(term)
    role = .preCandidate
    requestVotes(.msgPreVote, in: term + 1)
    countVote(of: id, isGranted: true)
  }

  private mutating func becomeCandidate(isTransfer: Bool) {
    reset(term + 1)
    role = .candidate
    vote = id
    pendingOwnVote = .unwritten
    requestVotes(.msgVote, in: term, context: isTransfer ? Data(Self.transferContext) : Data())
  }

  private mutating func requestVotes(_ type: RaftMessageType, in term: UInt64, context: Data = Data()) {
    for voter in configuration.voters.ids where voter != id {
      let (index, logTerm) = (log.lastIndex, log.lastTerm)
      send(type, to: voter) {
        $0.term = term
        $0.index = index
        $0.logTerm = logTerm
        $0.context = context
      }
    }
  }

  /// Answers a vote or pre-vote request (paper, 5.2 and 5.4.1).
  mutating func handle(voteRequest message: RaftMessage) {
    let isPreVote = message.type == .msgPreVote
    let canVote = vote == message.from || (vote == 0 && leader == 0) || (isPreVote && message.term > term)
    let isUpToDate = log.isUpToDate(lastIndex: message.index, lastTerm: message.logTerm)
    // Learners vote, too: the candidate may know of a promotion that this member hasn't applied yet, and need its vote.
    let isGranted = canVote && isUpToDate && !(isPreVote && winsTie(against: message))
    sendAfterWrite(isPreVote ? .msgPreVoteResp : .msgVoteResp, to: message.from) {
      if isGranted { $0.term = message.term }
      $0.reject = !isGranted
    }
    if isGranted && !isPreVote {
      electionElapsed = 0
      vote = message.from
    }
    // If this member's log is newer than the candidate's, it may be the only member that can win. Let it campaign even
    // if it considers itself a non-voter: the request shows that the candidate counts it as a voter. A member that
    // knows no voters at all can't campaign.
    mayCampaignAsNonvoter = !isUpToDate && !configuration.voters.isEmpty
  }

  /// Breaks a tie between two pre-candidates that started in the same tick with equal logs: the higher ID wins. Without
  /// this rule both could become candidates and split the vote.
  private func winsTie(against rival: RaftMessage) -> Bool {
    role == .preCandidate && electionElapsed == 0 && rival.from < id
      && rival.index == log.lastIndex && rival.logTerm == log.lastTerm
  }

  mutating func countVote(of voter: UInt64, isGranted: Bool) {
    if votes[voter] == nil { votes[voter] = isGranted }
    switch configuration.voters.result({ votes[$0] }) {
    case .pending: break
    case .lost: becomeFollower(in: term)
    case .won where role == .preCandidate: becomeCandidate(isTransfer: false)
    // Wait until this member's own vote is on disk. Otherwise it could crash, forget that vote and win the same term
    // again, with different entries at the same indices.
    case .won: if pendingOwnVote == nil { becomeLeader() }
    }
  }

  private mutating func becomeLeader() {
    reset(term)
    role = .leader
    leader = id
    // Block membership changes until the whole log is applied, because the log may hold an earlier leader's change.
    pendingConfIndex = log.lastIndex
    acknowledgeOwnEntries()
    // Append an empty entry, because committing older entries requires an entry of the current term (paper, 5.4.2).
    append([RaftEntry()])
  }
}
