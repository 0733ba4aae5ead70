import EtcdAPI

/// The follower's side of replication.
extension Raft {
  mutating func handle(append message: RaftMessage) {
    guard message.index >= log.committed else {
      // Committed entries always match the leader's, so tell the leader to continue after them.
      return acknowledge(upTo: log.committed, to: message.from)
    }
    if let lastMatch = log.append(message.entries, after: message.index, term: message.logTerm) {
      // The leader expects no response if it only announces a commit. Should the message have been a probe, the leader
      // repeats it after the next heartbeat, and the commit index is then no longer new.
      let onlyAnnouncesCommit = message.entries.isEmpty && message.commit == lastMatch && lastMatch > log.committed
      log.commit(to: min(message.commit, lastMatch))
      if !onlyAnnouncesCommit { acknowledge(upTo: lastMatch, to: message.from) }
    } else {
      let hint = log.lastPossibleMatch(at: message.index, term: message.logTerm)
      sendAfterWrite(.msgAppResp, to: message.from) {
        $0.reject = true
        $0.index = message.index
        $0.rejectHint = hint.index
        $0.logTerm = hint.term ?? 0
      }
    }
  }

  /// Tells the leader that the logs match up to an index. Consecutive acknowledgements are merged into one.
  private mutating func acknowledge(upTo index: UInt64, to leader: UInt64) {
    if let last = outgoing.messagesAfterWrite.indices.last,
      outgoing.messagesAfterWrite[last].isAcknowledgement(to: leader, in: term)
    {
      outgoing.messagesAfterWrite[last].index = max(outgoing.messagesAfterWrite[last].index, index)
    } else {
      sendAfterWrite(.msgAppResp, to: leader) { $0.index = index }
    }
  }

  mutating func handle(heartbeat message: RaftMessage) {
    // A heartbeat's commit index never exceeds what this member acknowledged, so a shorter log has lost entries.
    guard message.commit <= log.lastIndex else {
      lostIndex = message.commit
      return
    }
    log.commit(to: message.commit)
    // Respond without waiting for the disk, which would delay reads. The response says nothing about the log.
    send(.msgHeartbeatResp, to: message.from) { $0.context = message.context }
  }

  mutating func handle(snapshot message: RaftMessage) {
    restore(message.snapshot)
    acknowledge(upTo: log.committed, to: message.from)
  }

  /// Replaces the log by a snapshot, unless the log already has the snapshot's last entry, or the snapshot's
  /// configuration lacks this member.
  private mutating func restore(_ snapshot: RaftSnapshot) {
    let metadata = snapshot.metadata
    guard metadata.index > log.committed else { return }
    guard log.term(at: metadata.index) != metadata.term else { return log.commit(to: metadata.index) }
    let configuration = Configuration(metadata.confState)
    guard configuration.members.contains(id) else { return }
    log.restore(metadata)
    outgoing.snapshot = snapshot
    self.configuration = configuration
    updateProgress()
  }
}

extension RaftMessage {
  fileprivate func isAcknowledgement(to leader: UInt64, in term: UInt64) -> Bool {
    type == .msgAppResp && !reject && to == leader && self.term == term
  }
}
