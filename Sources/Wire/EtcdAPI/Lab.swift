/// An embedded cluster for experiments: its state, and actions on its members and network. Members are identified by
/// name.
///
///     shell --perform(.kill("node-2"))--> lab ==> nodes and the network between them
///           <---------- events ----------
public protocol Lab: Sendable {
  /// The leader, and whether a quorum is reachable. Cheap to read.
  var quorum: LabQuorum { get }
  /// All members, running or not, sorted by name.
  var members: [LabMember] { get }
  /// The current faults of the network and the disks, each as the action that causes it.
  var faults: [LabAction] { get }
  /// The events so far, oldest first, as far back as they are kept.
  var timeline: [LabEvent] { get }

  /// Performs an action. Throws if it has no effect or is impossible.
  func perform(_ action: LabAction) async throws(EtcdError)
  /// Names a member that was added but not started. Until a member starts and publishes its name, etcd has none for it.
  func name(_ member: UInt64, _ name: String)
  /// Sets the observer of future events, except commits, which are too frequent. Events arrive in order, on any thread.
  /// The observer must not block or call the lab.
  func observe(_ observer: @escaping @Sendable (LabEvent) -> Void)
}

public enum LabAction: Sendable, Hashable {
  /// Shuts down a node, like SIGTERM.
  case stop(String)
  /// Kills a node, like SIGKILL. Acknowledged writes are kept.
  case kill(String)
  /// Starts a node that was stopped or has been added.
  case start(String)
  /// Suspends a node, like SIGSTOP: its connections stay open, but it doesn't respond.
  case pause(String)
  case resume(String)

  /// Splits the network into groups that can't reach each other. Nodes not named form another group.
  case partition([[String]])
  /// Delays all messages from one node to another; zero removes the delay.
  case delay(Duration, from: String, to: String)
  /// Drops a fraction of the messages from one node to another, from 0 to 1.
  case drop(Double, from: String, to: String)
  /// Makes each fsync of a node take this much longer; zero removes the delay.
  case slowDisk(String, by: Duration)
  /// Removes all faults of the network and the disks.
  case heal
}

/// Whether a cluster has a quorum.
public struct LabQuorum: Sendable, Equatable {
  /// The leader, if it has a quorum; nil if there is none.
  public var leader: String?
  public var voterCount: Int
  /// The number of voters that run and can reach the leader; without a leader, the size of the largest connected group.
  public var reachableCount: Int

  public var neededCount: Int { voterCount / 2 + 1 }
  public var isReached: Bool { reachableCount >= neededCount }

  public init(leader: String? = nil, voterCount: Int, reachableCount: Int) {
    self.leader = leader
    self.voterCount = voterCount
    self.reachableCount = reachableCount
  }
}

extension LabQuorum: CustomStringConvertible {
  public var description: String {
    let need = neededCount == 1 ? "1 is needed" : "\(neededCount) are needed"
    return "\(reachableCount) of \(voterCount) members are up and connected, \(need)"
  }
}

public struct LabMember: Sendable, Equatable {
  public enum Condition: String, Sendable {
    case up, paused, stopped
    /// Added to the cluster but never started.
    case unstarted
    /// Removed from the cluster but still running. It stops when it learns about its removal.
    case removed
  }

  public enum Role: String, Sendable {
    case leader, follower, candidate, learner
    /// The member is in Raft's pre-vote phase.
    case preCandidate = "pre-candidate"
  }

  /// A node's view of itself.
  public struct RaftStatus: Sendable, Equatable {
    public var role: Role
    public var term: UInt64
    /// The index of the last entry in the log, the last committed, and the last applied.
    public var lastIndex: UInt64
    public var committed: UInt64
    public var applied: UInt64

    public init(role: Role, term: UInt64, lastIndex: UInt64, committed: UInt64, applied: UInt64) {
      self.role = role
      self.term = term
      self.lastIndex = lastIndex
      self.committed = committed
      self.applied = applied
    }
  }

  /// The leader's view of a member's log.
  public struct Progress: Sendable, Equatable {
    /// The last entry known to match the leader's log.
    public var match: UInt64
    /// The replication state: `probe`, `replicate` or `snapshot`.
    public var state: String

    public init(match: UInt64, state: String) {
      self.match = match
      self.state = state
    }
  }

  /// Empty for a member that was added by another client and not started.
  public var name: String
  public var id: UInt64
  public var condition: Condition
  /// Nil if the node isn't running.
  public var raftStatus: RaftStatus?
  /// Nil if there is no leader.
  public var progress: Progress?

  public init(
    name: String, id: UInt64, condition: Condition, raftStatus: RaftStatus? = nil, progress: Progress? = nil
  ) {
    self.name = name
    self.id = id
    self.condition = condition
    self.raftStatus = raftStatus
    self.progress = progress
  }
}

public struct LabEvent: Sendable, Equatable {
  public enum Kind: Sendable, Equatable {
    case done(LabAction)
    /// A node started an election.
    case campaigns(String, term: UInt64)
    case leads(String, term: UInt64)
    /// The leader committed these entries. Consecutive commits without another event in between are merged.
    case commits(ClosedRange<UInt64>)
    case quorumLost(LabQuorum)
    /// A node was removed from the cluster and has stopped.
    case removed(String)
    /// A node stopped because of an error.
    case failed(String, reason: String)
  }

  /// Time since the cluster started.
  public var time: Duration
  public var kind: Kind

  public init(time: Duration, kind: Kind) {
    self.time = time
    self.kind = kind
  }
}
