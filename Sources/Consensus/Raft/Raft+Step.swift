import EtcdAPI

extension Raft {
  /// Handles a message from another member.
  public mutating func step(_ message: RaftMessage) {
    guard lostIndex == nil else { return }  // A member that has lost acknowledged entries must not take part.
    // Ignore responses from removed members, whose later term would otherwise make this member step down.
    if message.isResponse, position(of: message.from) == nil { return }
    if message.term > term {
      guard adoptTerm(for: message) else { return }
    } else if message.term < term, message.term != 0 {  // Forwarded proposals and reads have no term.
      return rejectStaleTerm(message)
    }
    switch message.type {
    case .msgVote, .msgPreVote: handle(voteRequest: message)
    case .msgVoteResp:
      if role == .candidate { countVote(of: message.from, isGranted: !message.reject) }
    case .msgPreVoteResp:
      if role == .preCandidate { countVote(of: message.from, isGranted: !message.reject) }

    case .msgApp: if followSender(of: message) { handle(append: message) }
    case .msgSnap: if followSender(of: message) { handle(snapshot: message) }
    case .msgHeartbeat: if followSender(of: message) { handle(heartbeat: message) }
    case .msgTimeoutNow:
      // Campaign without a pre-vote, because the leader knows that this member is up to date.
      if role == .follower, isPromotable { campaign(isTransfer: true) }

    case .msgAppResp: if role == .leader { handle(appendResponse: message) }
    case .msgHeartbeatResp: if role == .leader { handle(heartbeatResponse: message) }
    case .msgProp: handle(forwardedProposal: message)
    case .msgReadIndex: handle(readIndex: message)
    case .msgReadIndexResp: handle(readIndexResponse: message)
    case .msgTransferLeader: transferLeadership(to: message.from)
    default: break
    }
  }

  /// Handles a message whose term is later than this member's, usually by becoming a follower in that term.
  /// - Returns: whether to process the message.
  private mutating func adoptTerm(for message: RaftMessage) -> Bool {
    switch message.type {
    case .msgVote, .msgPreVote:
      // A member that hears from a leader ignores other candidates (thesis, 4.2.3), unless that leader asked for the
      // election.
      let isTransfer = message.context.elementsEqual(Self.transferContext)
      let hasLeader = settings.checksQuorum && leader != 0 && electionElapsed < settings.electionTicks
      if hasLeader && !isTransfer { return false }
      if message.type == .msgVote { becomeFollower(in: message.term) }
    case .msgPreVoteResp where !message.reject:
      // Keep the current term, because a granted pre-vote only echoes the term that this member proposed.
      break
    case .msgApp, .msgHeartbeat, .msgSnap: becomeFollower(in: message.term, leader: message.from)
    default: becomeFollower(in: message.term)
    }
    return true
  }

  /// Rejects a message of an earlier term. Responds only if the sender wouldn't learn of the current term otherwise.
  private mutating func rejectStaleTerm(_ message: RaftMessage) {
    switch message.type {
    case .msgApp, .msgHeartbeat:
      // With pre-votes or quorum checks, this member doesn't announce its higher term by campaigning. This response
      // makes a leader of an earlier term step down; without it, this member could never rejoin.
      if settings.checksQuorum || settings.hasPreVote { sendAfterWrite(.msgAppResp, to: message.from) }
    case .msgPreVote: sendAfterWrite(.msgPreVoteResp, to: message.from) { $0.reject = true }
    default: break
    }
  }

  /// Follows the sender of a message that only the current term's leader sends.
  /// - Returns: whether to process the message.
  private mutating func followSender(of message: RaftMessage) -> Bool {
    guard role != .leader else { return false }
    if role != .follower || leader != message.from { becomeFollower(in: term, leader: message.from) }
    electionElapsed = 0
    return true
  }

  // MARK: Time

  /// Advances time by one tick, which lasts a heartbeat interval or less.
  public mutating func tick() {
    guard lostIndex == nil else { return }
    electionElapsed += 1
    if role == .leader { return tickLeader() }
    if electionElapsed >= electionTimeout, isPromotable {
      electionElapsed = 0
      campaign()
    }
  }

  private mutating func tickLeader() {
    if electionElapsed >= settings.electionTicks {
      electionElapsed = 0
      if settings.checksQuorum { checkQuorum() }
      guard role == .leader else { return }
      // Abandon a leadership transfer that hasn't finished within an election timeout.
      transferee = 0
    }
    ticksSinceHeartbeat += 1
    if ticksSinceHeartbeat >= settings.heartbeatTicks {
      ticksSinceHeartbeat = 0
      broadcastHeartbeat()
    }
  }

  /// Steps down if no quorum was heard from for an election timeout. Another leader may exist by then, and this one
  /// can't commit.
  private mutating func checkQuorum() {
    if configuration.voters.result({ isActive($0) }) != .won { return becomeFollower(in: term) }
    for position in progress.indices { progress[position].isActive = false }
  }

  // MARK: Sending

  mutating func send(_ type: RaftMessageType, to: UInt64, _ fill: (inout RaftMessage) -> Void = { _ in }) {
    outgoing.messages.append(message(type, to: to, fill))
  }

  /// Sends a message once everything accepted so far is durable.
  mutating func sendAfterWrite(_ type: RaftMessageType, to: UInt64, _ fill: (inout RaftMessage) -> Void = { _ in }) {
    outgoing.messagesAfterWrite.append(message(type, to: to, fill))
  }

  private func message(_ type: RaftMessageType, to: UInt64, _ fill: (inout RaftMessage) -> Void) -> RaftMessage {
    var message = RaftMessage()
    message.type = type
    message.to = to
    message.from = id
    message.term = term
    fill(&message)
    return message
  }
}

extension RaftMessage {
  /// Whether the message answers an append, a heartbeat or a vote request.
  fileprivate var isResponse: Bool {
    switch type {
    case .msgAppResp, .msgHeartbeatResp, .msgVoteResp, .msgPreVoteResp: true
    default: false
    }
  }
}
