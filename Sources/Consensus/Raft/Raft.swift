import EtcdAPI

/// The Raft consensus algorithm, for one member of a cluster.
///
///     tick, step, propose, read …      -> [ Raft ] ->  ready(): what to write, send, apply and answer, in that order
///     persisted(ticket), applied(to:)  ->
///
/// `Raft` is a pure value without clock, disk or network; its random timeouts come from a seed. A driver feeds it
/// events and carries out each ``Ready``. `Replica`, in the module Replication, is the driver for nodes, the fault lab
/// and the simulation.
///
/// "Paper" means Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm"; "thesis" means Ongaro,
/// "Consensus: Bridging Theory and Practice".
///
/// ## The protocol
///
/// - Election: a follower that hears from no leader for an election timeout becomes a pre-candidate and asks the voters
///   whether they would elect it. With a majority it becomes a candidate, begins a new term and asks for their votes.
///   With a majority of those it becomes the leader of that term.
/// - Replication: the leader appends proposals to its log and sends them to the followers. An entry that a majority of
///   the voters has on disk is committed, and every member applies committed entries in log order.
/// - Reads: the leader records its commit index, confirms by a round of heartbeats that it still leads, and lets the
///   read be answered from a state that has applied that index.
/// - Membership: a configuration change is a log entry that takes effect when it is applied. Several changes in one
///   entry pass through a joint configuration, in which the old and the new voters each need a majority.
///
/// ## The files
///
///     Raft+Step, Raft+Election            terms, timeouts and votes             etcd/raft: raft.go
///     Raft+Replication, Progress          what the leader sends to each member  tracker/
///     Raft+Following, RaftLog             the follower's side; the log          log.go
///     Raft+Reading                        linearizable reads                    read_only.go
///     Configuration, Quorum               voters, learners and majorities       confchange/, quorum/
///     Raft+Proposing, Raft+Membership     proposals and configuration changes
///     Raft+Transfer                       handing leadership over
///     Ready                               the output
///
/// ## Compared with the paper and etcd/raft
///
/// Messages and their fields are etcd/raft's, so etch and etcd can be members of one cluster. Both add pre-votes
/// (thesis, 9.6), quorum checks (6.2), learners (4.2.1), leadership transfer (3.10) and read indices (6.4) to the
/// paper. Unlike etcd/raft, an event only updates what the leader knows of each member; ``ready()`` then builds the
/// messages, so that a batch of events costs one message per member.
///
/// These rules are in neither the paper nor etcd/raft:
///
/// - A heartbeat's commit index beyond a member's own log means that the member lost entries it had acknowledged: its
///   disk was emptied or replaced. It stops taking part (``lostIndex``), because its vote could elect a leader without
///   committed entries. etcd's members panic.
/// - Learners receive only committed entries. With more, a learner that is promoted while the leader crashes could hold
///   a longer log than any voter and refuse every candidate.
/// - A member that considers itself a non-voter may campaign once a candidate with an older log has asked for its vote
///   (`mayCampaignAsNonvoter`). It may not know yet that it was promoted, and be the only one that can win.
/// - A removed leader keeps leading until a voter takes over (`transferLeadershipIfRemoved`). In a cluster of two, the
///   other member may not know of the removal yet, and couldn't win an election alone.
/// - Of two pre-candidates with equal logs the higher ID wins (`winsTie`). Otherwise each could vote for itself, and
///   neither win.
/// - An invalid configuration change is refused when it is proposed. After the commit, a refusal would be too late.
public struct Raft: Sendable {
  public enum Role: Sendable, Equatable {
    case follower
    /// Asks whether it would be elected before it disrupts the cluster with a new term (thesis, 9.6).
    case preCandidate
    case candidate
    case leader
  }

  public let id: UInt64
  public let settings: Settings

  public internal(set) var role = Role.follower
  public internal(set) var term: UInt64
  /// The candidate that got this member's vote in `term`; 0 if it has not voted.
  public internal(set) var vote: UInt64
  /// The leader of `term`; 0 while unknown.
  public internal(set) var leader: UInt64 = 0
  /// Set to the leader's commit index if this member has lost entries that it acknowledged, because its disk was
  /// emptied or replaced. The member then ignores all messages, since its vote could elect a leader that lacks
  /// committed entries. It must be removed and added as a new member.
  public internal(set) var lostIndex: UInt64?

  var log: RaftLog
  var configuration: Configuration
  /// Whether a membership entry is being applied: the configuration is then ahead of the state.
  var isApplyingMembershipChange = false
  /// The replication progress of every member, including this one, by ascending ID. Only a leader uses it.
  var progress: [Progress] = []
  var votes: [UInt64: Bool] = [:]
  /// Set until this member's vote for itself is durable; only then does it count.
  var pendingOwnVote: OwnVote?
  /// Whether this member may campaign although its own configuration doesn't list it as a voter. Set when a candidate
  /// with an older log asks for its vote.
  var mayCampaignAsNonvoter = false
  /// Whether the leader asked this member to take over while it was still applying a membership change.
  var hasDeferredTransfer = false

  var electionElapsed = 0
  var ticksSinceHeartbeat = 0
  /// Ticks without a leader before this member campaigns. Random, drawn again in every term.
  var electionTimeout = 0
  var generator: SplitMix64

  /// The index of the last membership entry proposed. No other change may be proposed until that entry is applied.
  var pendingConfIndex: UInt64 = 0
  /// The member that leadership is being transferred to; 0 for none.
  public internal(set) var transferee: UInt64 = 0
  /// Bytes proposed and not yet committed.
  var uncommittedByteCount = 0
  var reads = ReadQueue()

  var outgoing = Outgoing()

  /// - Parameters:
  ///   - hardState: the hard state that was last written to disk.
  ///   - snapshot: the index and term of the last compacted entry, and the members as of `applied`. Empty for a member
  ///     that joins an existing cluster, which can't campaign before it has applied its own addition.
  ///   - entries: the log after that snapshot, all of it on disk.
  ///   - applied: the last entry applied; nil for the snapshot's index. Later committed entries are handed out again.
  public init(
    id: UInt64, settings: Settings = Settings(), hardState: RaftHardState = RaftHardState(),
    snapshot: RaftSnapshotMetadata = RaftSnapshotMetadata(), entries: [RaftEntry] = [], applied: UInt64? = nil,
    seed: UInt64
  ) {
    precondition(id != 0, "0 is not a member ID")
    precondition(
      settings.checksQuorum || !settings.readsByLease, "reads by lease need checksQuorum, or the lease never ends")
    precondition(
      settings.electionTicks > settings.heartbeatTicks, "the election timeout must exceed the heartbeat interval")
    self.id = id
    self.settings = settings
    term = hardState.term
    vote = hardState.vote
    log = RaftLog(
      snapshotIndex: snapshot.index, snapshotTerm: snapshot.term, entries: entries, committed: hardState.commit,
      applied: applied ?? snapshot.index)
    configuration = Configuration(snapshot.confState)
    generator = SplitMix64(seed: seed)
    outgoing.hardState = hardState
    becomeFollower(in: term)
    updateProgress()
  }

  // MARK: Roles

  /// Whether this member may campaign. It must be a voter or have `mayCampaignAsNonvoter` set, must not be installing a
  /// snapshot, which leaves its log incomplete, and must not have lost entries.
  var isPromotable: Bool {
    (configuration.voters.contains(id) || mayCampaignAsNonvoter) && outgoing.snapshot == nil && lostIndex == nil
  }

  mutating func becomeFollower(in term: UInt64, leader: UInt64 = 0) {
    reset(term)
    role = .follower
    self.leader = leader
  }

  mutating func reset(_ term: UInt64) {
    if term != self.term {
      self.term = term
      vote = 0
    }
    leader = 0
    electionElapsed = 0
    ticksSinceHeartbeat = 0
    electionTimeout = settings.electionTicks + Int(generator.next() % UInt64(settings.electionTicks))
    transferee = 0
    votes = [:]
    pendingOwnVote = nil
    mayCampaignAsNonvoter = false
    hasDeferredTransfer = false
    pendingConfIndex = 0
    uncommittedByteCount = 0
    reads = ReadQueue()
    for position in progress.indices { progress[position] = newProgress(of: progress[position].id) }
  }

  private func newProgress(of member: UInt64) -> Progress {
    var new = Progress(
      member, next: log.lastIndex + 1,
      window: Inflight(messageLimit: settings.inflightMessages, byteLimit: settings.inflightBytes))
    new.isLearner = configuration.learners.contains(member)
    return new
  }

  /// Keeps one `Progress` for each member of the configuration.
  mutating func updateProgress() {
    progress = configuration.members.map { member in
      guard var known = position(of: member).map({ progress[$0] }) else {
        var new = newProgress(of: member)
        // Treat a new member as active, so that adding it can't cost the leader its quorum at once.
        new.isActive = true
        return new
      }
      known.isLearner = configuration.learners.contains(member)
      return known
    }
  }

  func position(of member: UInt64) -> Int? { progress.firstIndex { $0.id == member } }
}

extension Raft {
  /// Limits and timeouts. The defaults match etcd's where etcd has the same setting.
  public struct Settings: Sendable {
    /// Minimum election timeout; the actual one is random, up to twice as long.
    public var electionTicks = 10
    public var heartbeatTicks = 1
    /// The maximum size of the entries in one message. A single larger entry is still sent.
    public var messageBytes = 1 << 20
    /// The maximum number of unanswered messages to one member.
    public var inflightMessages = 512
    public var inflightBytes = 64 << 20
    /// Proposals are refused beyond this number of uncommitted bytes.
    public var uncommittedBytes = 1 << 30
    /// The maximum size of the entries that are returned for applying at once.
    public var appliedBytes = 64 << 20
    public var hasPreVote = true
    /// Whether a leader steps down when it hasn't heard from a quorum for an election timeout.
    public var checksQuorum = true
    /// Whether a leader answers reads without asking a quorum whether it still leads (thesis, 6.4.1). That saves a
    /// round trip, but reads may be stale if clocks drift apart by an election timeout, after a leadership transfer,
    /// and after ``suspectLeader(_:)``. etcd leaves it off, as our nodes do. Needs ``checksQuorum``.
    public var readsByLease = false

    public init() {}
  }
}

/// The progress of a candidate's vote for itself on its way to the disk.
enum OwnVote: Sendable {
  case unwritten
  case writing(ticket: UInt64)
}

/// Steele, Lea and Flood's SplitMix64: small, fast, and the same on every platform for the same seed.
struct SplitMix64: RandomNumberGenerator, Sendable {
  private var state: UInt64

  init(seed: UInt64) { state = seed }

  mutating func next() -> UInt64 {
    state &+= 0x9e37_79b9_7f4a_7c15
    var z = state
    z = (z ^ (z >> 30)) &* 0xbf58_476d_1ce4_e5b9
    z = (z ^ (z >> 27)) &* 0x94d0_49bb_1331_11eb
    return z ^ (z >> 31)
  }
}
