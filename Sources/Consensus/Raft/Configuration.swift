import EtcdAPI

/// The voters and learners after the membership entries applied so far; etcd/raft's `tracker.Config`.
///
///     simple      incoming {1 2 3}   outgoing {}        learners {4}   learnersNext {}
///     joint       incoming {1 2 4}   outgoing {1 2 3}   learners {}    learnersNext {3}    3 will be a learner
struct Configuration: Sendable, Equatable {
  var voters = JointVoters()
  var learners: Set<UInt64> = []
  /// Voters of the outgoing half that become learners when the joint configuration ends.
  var learnersNext: Set<UInt64> = []
  /// Whether the leader ends the joint configuration by itself.
  var autoLeave = false

  init() {}

  init(_ state: RaftConfState) {
    voters = JointVoters(incoming: Voters(state.voters), outgoing: Voters(state.votersOutgoing))
    learners = Set(state.learners)
    learnersNext = Set(state.learnersNext)
    autoLeave = state.autoLeave
  }

  var confState: RaftConfState {
    var state = RaftConfState()
    state.voters = voters.incoming.ids
    state.votersOutgoing = voters.outgoing.ids
    state.learners = learners.sorted()
    state.learnersNext = learnersNext.sorted()
    state.autoLeave = autoLeave
    return state
  }

  var isJoint: Bool { voters.isJoint }

  /// All members that receive entries, ascending.
  var members: [UInt64] { (voters.ids + learners).sorted() }

  // MARK: Changing

  /// Returns the configuration that results from a membership change.
  func applying(_ change: RaftConfChangeV2) throws(MembershipError) -> Configuration {
    var next = self
    if change.leavesJoint {
      guard isJoint else { throw .notJoint }
      next.leaveJoint()
      return next
    }
    guard !isJoint else { throw .alreadyJoint }
    let entersJoint = change.transition != .auto || change.changes.count > 1
    if entersJoint {
      guard !voters.incoming.isEmpty else { throw .noVoters }
      next.voters.outgoing = voters.incoming
      next.autoLeave = change.transition != .jointExplicit
    }
    for single in change.changes { try next.apply(single) }
    guard !next.voters.incoming.isEmpty else { throw .noVoters }
    return next
  }

  private mutating func apply(_ change: RaftConfChangeSingle) throws(MembershipError) {
    let id = change.nodeID
    // Skip ID 0, with which etcd marks an entry that it refused to apply.
    guard id != 0 else { return }
    switch change.type {
    case .confChangeAddNode:
      learners.remove(id)
      learnersNext.remove(id)
      voters.incoming.insert(id)
    case .confChangeAddLearnerNode:
      voters.incoming.remove(id)
      if voters.outgoing.contains(id) { learnersNext.insert(id) } else { learners.insert(id) }
    case .confChangeRemoveNode:
      voters.incoming.remove(id)
      learners.remove(id)
      learnersNext.remove(id)
    case .confChangeUpdateNode: break
    case .UNRECOGNIZED: throw .unreadable
    }
  }

  private mutating func leaveJoint() {
    learners.formUnion(learnersNext)
    learnersNext = []
    voters.outgoing = Voters()
    autoLeave = false
  }
}

/// The reason why a membership change can't be applied.
public enum MembershipError: Error, Sendable, Equatable {
  /// The change would leave no voter.
  case noVoters
  /// The change modifies a joint configuration, which must end first.
  case alreadyJoint
  /// The change ends a joint configuration, but there is none.
  case notJoint
  /// The entry is damaged, or the change is of an unknown kind.
  case unreadable
}

extension RaftConfChangeV2 {
  /// Whether this change ends a joint configuration instead of changing members.
  var leavesJoint: Bool { transition == .auto && changes.isEmpty }

  /// Converts the older message, which changes one member.
  public init(_ change: RaftConfChange) {
    self.init()
    var single = RaftConfChangeSingle()
    single.type = change.type
    single.nodeID = change.nodeID
    changes = [single]
    context = change.context
  }

  /// Decodes a membership entry.
  public init(entry: RaftEntry) throws(MembershipError) {
    do {
      switch entry.type {
      case .entryConfChange: self.init(try RaftConfChange(serializedBytes: entry.data))
      case .entryConfChangeV2: self = try RaftConfChangeV2(serializedBytes: entry.data)
      case .entryNormal, .UNRECOGNIZED: throw MembershipError.unreadable
      }
    } catch {
      throw .unreadable
    }
  }
}
