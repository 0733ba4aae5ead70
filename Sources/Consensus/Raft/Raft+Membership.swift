import EtcdAPI

/// Applying entries, which may change the membership.
extension Raft {
  /// Applies a membership entry's change. Call ``applied(to:)`` once the state has applied the entry, too.
  ///
  /// - Returns: the new configuration. It stays as it was if this throws.
  public mutating func apply(_ change: RaftConfChangeV2) throws(MembershipError) -> RaftConfState {
    configuration = try configuration.applying(change)
    isApplyingMembershipChange = true
    updateProgress()
    if role == .leader {
      // Fewer voters may turn what is already replicated into a majority.
      advanceCommit()
      answerConfirmedReads()
    }
    if !configuration.voters.contains(transferee) { transferee = 0 }
    return confState
  }

  /// Reports that the state has applied the entries up to an index.
  public mutating func applied(to index: UInt64) {
    log.apply(to: index)
    isApplyingMembershipChange = false
    if hasDeferredTransfer { campaign(isTransfer: true) }
    // End the joint configuration as soon as the entry that began it is applied.
    if role == .leader, configuration.autoLeave, index >= pendingConfIndex {
      var entry = RaftEntry()
      entry.type = .entryConfChangeV2  // An empty change means "leave the joint configuration".
      append([entry])
    }
  }

  /// Discards log entries up to an applied one. A member that still needs them gets a snapshot.
  public mutating func compact(to index: UInt64) { log.compact(to: index) }
}
