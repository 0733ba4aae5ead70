import Raft

/// A member's view of its cluster at one moment.
public struct RaftStatus: Sendable, Equatable {
  public var role: Raft.Role
  /// Whether the member receives the log but has no vote.
  public var isLearner: Bool
  public var term: UInt64
  /// The member that leads in `term`; 0 while none is known.
  public var leader: UInt64
  /// The index of the last committed entry.
  public var committed: UInt64
  /// The index of the last entry that this member has applied.
  public var applied: UInt64
  /// The index of the last entry in this member's log.
  public var lastIndex: UInt64
  /// Whether this member leads and is the only voter.
  public var commitsAlone: Bool
  /// The replication progress of each member. Empty unless this member leads.
  public var progress: [MemberProgress]
  /// Whether the leader's process has ended less than an election timeout ago.
  var hasJustLostLeader = false

  /// Whether to refuse calls that require a leader. etcd would not yet have noticed a leader that has just ended, so
  /// its clients expect the other members to accept their calls meanwhile.
  public var lacksLeader: Bool { leader == 0 && !hasJustLostLeader }
}

extension RaftStatus {
  init(_ raft: Raft) {
    self.init(
      role: raft.role, isLearner: raft.isLearner, term: raft.term, leader: raft.leader, committed: raft.committed,
      applied: raft.applied, lastIndex: raft.lastIndex, commitsAlone: raft.commitsAlone,
      progress: raft.progressOfMembers)
  }
}
