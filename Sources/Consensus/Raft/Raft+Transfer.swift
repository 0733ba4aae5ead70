import EtcdAPI

extension Raft {
  /// Transfers leadership to a voter (thesis, 3.10): sends it the missing entries, then asks it to campaign at once.
  /// Proposals are refused meanwhile. The transfer is abandoned after an election timeout, and passing the leader's own
  /// ID cancels it. A follower forwards the request.
  public mutating func transferLeadership(to member: UInt64) {
    guard role == .leader else {
      // Put the future leader's ID into the `from` field, where etcd expects it.
      if leader != 0 { send(.msgTransferLeader, to: leader) { $0.from = member } }
      return
    }
    guard member != id else {
      transferee = 0
      return
    }
    guard member != transferee, configuration.voters.contains(member) else { return }
    transferee = member
    electionElapsed = 0
    sendTimeoutNowIfCaughtUp()
    // Probe for missing entries before the next heartbeat, because the transfer must end within an election timeout.
    if let position = position(of: member) { progress[position].allowProbe() }
  }

  /// Tells the transferee to campaign once it has the whole log.
  mutating func sendTimeoutNowIfCaughtUp() {
    if transferee != 0, match(of: transferee) == log.lastIndex { send(.msgTimeoutNow, to: transferee) }
  }

  /// Starts a transfer to the most up-to-date voter if this leader is no longer a voter. The leader can't simply step
  /// down, because it may be the only member that knows of its removal.
  mutating func transferLeadershipIfRemoved() {
    guard transferee == 0, !configuration.voters.contains(id) else { return }
    let successor = configuration.voters.ids.max { (match(of: $0) ?? 0) < (match(of: $1) ?? 0) }
    if let successor { transferLeadership(to: successor) }
  }
}
