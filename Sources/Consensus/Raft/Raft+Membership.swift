import EtcdAPI

/// Applying entries, which may change the membership.
extension Raft {
  /// Applies a membership entry's change. Call ``applied(to:)`` once the state has applied the entry, too.
  ///
  /// - Returns: the new configuration. If this method throws, the configuration is unchanged.
  public mutating func apply(_ change: RaftConfChangeV2) throws(MembershipError) -> RaftConfState {
    configuration = try configuration.applying(change)
    isApplyingMembershipChange = true
    updateProgress()
    if role == .leader {
      // With fewer voters, the responses received so far may already form a majority.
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

  /// Discards the log up to `index`, which must be applied. A member that still needs those entries gets a snapshot.
  public mutating func compact(to index: UInt64) { log.compact(to: index) }
}
