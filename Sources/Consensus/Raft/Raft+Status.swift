import EtcdAPI

/// Read-only views of a member's state.
extension Raft {
  public var confState: RaftConfState { configuration.confState }
  /// The voters' IDs in ascending order. In a joint configuration, this includes the outgoing voters.
  public var voters: [UInt64] { configuration.voters.ids }
  public var learners: [UInt64] { configuration.learners.sorted() }
  public var isLearner: Bool { configuration.learners.contains(id) }

  public var committed: UInt64 { log.committed }
  public var applied: UInt64 { log.applied }
  public var firstIndex: UInt64 { log.firstIndex }
  public var lastIndex: UInt64 { log.lastIndex }
  public var lastTerm: UInt64 { log.lastTerm }

  /// The last entry known to match on a member; nil if this member doesn't lead.
  public func match(of member: UInt64) -> UInt64? {
    guard role == .leader, let position = position(of: member) else { return nil }
    return progress[position].match
  }
  /// Whether a message came from a member since the last quorum check; false if this member doesn't lead.
  public func isActive(_ member: UInt64) -> Bool {
    guard role == .leader else { return false }
    if member == id { return true }
    guard let position = position(of: member) else { return false }
    return progress[position].isActive
  }

  /// This leader's knowledge of every member, including itself, by ascending ID; empty if this member doesn't lead.
  public var progressOfMembers: [MemberProgress] {
    guard role == .leader else { return [] }
    return progress.map {
      MemberProgress(
        id: $0.id, match: $0.match, next: $0.next, state: $0.publicState, isActive: $0.isActive || $0.id == id,
        isLearner: $0.isLearner, inflightCount: $0.inflight.count)
    }
  }

  /// The first entry that an active member still needs from this leader's log. Compacting it means sending that member
  /// a snapshot. Nil if no member needs any, or if this member doesn't lead.
  public var lowestNeededIndex: UInt64? {
    guard role == .leader else { return nil }
    return progress.compactMap { member in
      guard member.id != id, member.isActive else { return nil }
      if case .snapshot(let index) = member.state { return index + 1 }
      let canCatchUpFromLog = member.match < log.lastIndex && member.match + 1 >= log.firstIndex
      return canCatchUpFromLog ? member.match + 1 : nil
    }.min()
  }
}

/// A leader's knowledge of a member's log.
public struct MemberProgress: Sendable, Equatable {
  public enum State: String, Sendable {
    /// The leader searches for the last entry at which the logs match.
    case probe
    /// The leader sends entries without waiting for responses.
    case replicate
    /// The leader is sending a snapshot.
    case snapshot
  }

  public var id: UInt64
  /// The last entry known to match the leader's log and to be durable on the member.
  public var match: UInt64
  public var next: UInt64
  public var state: State
  /// Whether the member has sent a message since the last quorum check.
  public var isActive: Bool
  public var isLearner: Bool
  /// Messages sent and not yet answered.
  public var inflightCount: Int
}

extension Progress {
  fileprivate var publicState: MemberProgress.State {
    switch state {
    case .probe: .probe
    case .replicate: .replicate
    case .snapshot: .snapshot
    }
  }
}
