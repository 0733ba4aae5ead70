import EtcdAPI
import Logging
import Platform
import Replication

/// The settings of a node. The defaults are etcd's.
public struct NodeConfiguration: Sendable {
  public enum Durability: Sendable {
    /// All data is lost when the process ends.
    case inMemory
    /// Acknowledged writes are synced to this directory.
    case folder(String)
  }

  public var durability: Durability
  public var name = "default"
  public var peerURLs = ["http://localhost:2380"]
  public var clientURLs = ["http://localhost:2379"]
  public var clusterToken = "etcd-cluster"
  public var bootstrap = ClusterBootstrap.alone
  /// The largest number of learners: etcd's `--max-learners`. It must be equal on all members.
  public var maxLearners = 1
  /// Whether to refuse membership changes that would cost the quorum: etcd's `--strict-reconfig-check`.
  public var checksReconfiguration = true
  /// The log's directory; nil for `member/wal` in the data directory.
  public var walFolder: String?
  /// Whether to publish a changed name or client URLs at a start, as etcd does. If false, only a new member publishes.
  public var publishesAttributes = false
  /// Whether the node runs inside the shell.
  var isEmbedded = false
  /// Whether to remove all other members from the cluster: etcd's `--force-new-cluster`.
  public var forcesNewCluster = false
  /// Whether keys in etcd's v2 store may be lost. Otherwise the node refuses a directory or a cluster that has any.
  public var dropsV2Keys = false
  /// The original cluster's members, if the node was loaded from a backup. The node's snapshots list these members.
  var originalMembers: [Member] = []

  // MARK: Timing

  /// etcd's `--heartbeat-interval`, which is also Raft's tick, and `--election-timeout`. Together they determine the
  /// shortest TTL of a lease; see ``minimumLeaseTimeToLive``.
  public var heartbeatInterval = Duration.milliseconds(100)
  public var electionTimeout = Duration.milliseconds(1000)
  /// Whether a candidate first asks if it would win the election: etcd's `--pre-vote`.
  public var hasPreVote = true
  /// The time without events after which a watch gets a progress response, if it asked for them.
  public var progressNotifyInterval = Duration.seconds(600)

  /// A request that takes longer than this to apply is logged with a warning.
  public var warningApplyDuration = Duration.milliseconds(100)

  /// How often the leader compares its data with that of the other members; nil: never.
  public var corruptCheckInterval: Duration?
  /// How often the leader compares the hashes of compacted history with those of the other members; nil: never.
  public var compactionHashInterval: Duration?

  /// Whether leases run out. If false, each keeps its full TTL.
  public var expiresLeases = true
  /// How often the leader writes into the log how long leases have left; nil: never.
  public var leaseCheckpointInterval: Duration?

  // MARK: Limits

  /// The largest size of the database in bytes. 0 means ``defaultQuotaBackendBytes``, a negative number means no limit.
  public var quotaBackendBytes: Int64 = 0
  /// The memory for this node's keys and log, in bytes. It limits writes only if ``quotaBackendBytes`` is 0.
  public var memoryBytes: Int {
    get { memoryShare ?? SizeLimit.store.bytes }
    set { memoryShare = newValue }
  }
  /// Nil for all the memory, which a short script never needs to look up.
  private(set) var memoryShare: Int?
  /// Decides whether a response or a watch's events fit in memory.
  var responseMemory: @Sendable () -> MemoryBudget = { .process }
  /// The largest size of a request in the log, in bytes.
  public var maxRequestBytes = 1_572_864
  /// The largest number of operations in a transaction, with its nested ones.
  public var maxTxnOps = 128
  public var autoCompaction = AutoCompaction.off
  /// The bytes of log entries in one message to another member, as in etcd. A single larger entry is still sent.
  public var entriesPerMessageSize = 1 << 20
  /// The number of log entries after which the backend file is written again; nil for no limit.
  public var snapshotCount: Int?
  public var retention = FileRetention()

  // MARK: Users

  /// etcd's `--auth-token`: `simple`, or `jwt,pub-key=…,priv-key=…,sign-method=…,ttl=…`.
  public var authToken = "simple"
  /// etcd's `--auth-token-ttl`: how long an unused token of kind `simple` remains valid.
  public var authTokenTimeToLive = Duration.seconds(300)
  /// The cost of hashing a password: the binary logarithm of the number of rounds.
  public var bcryptCost = 10

  /// Logs nothing by default.
  public var logger = silentLogger
  public static let silentLogger = Logger(label: "etch.node") { _ in SwiftLogNoOpLogHandler() }

  public init(_ durability: Durability = .inMemory) { self.durability = durability }

  public static let inMemory = NodeConfiguration(.inMemory)

  /// The version of a cluster in which all members run this release.
  static let clusterVersion = "\(EtcdRelease.api).0"
  /// The newest version of a cluster that this node can join.
  public static let newestClusterVersion = MinorVersion("3.7")!
  public static let defaultQuotaBackendBytes: Int64 = 2 << 30
}

/// The rule for compacting history automatically.
public enum AutoCompaction: Sendable, Equatable {
  case off
  /// Keeps the history of this duration.
  case periodic(Duration)
  /// Keeps this many revisions.
  case revision(Int64)
}

extension NodeConfiguration {
  /// How long a request may wait for agreement. As in etcd, that includes time for the disk and for two elections.
  var requestTimeout: Duration { .seconds(5) + electionTimeout * 2 }

  var logRetention: LogRetention { LogRetention(memory: memoryBytes) }

  /// The shortest time to live of a lease in seconds. By etcd's rule, it is one and a half election timeouts, so that
  /// leases outlive an election.
  var minimumLeaseTimeToLive: Int64 {
    let electionTicks = Int64(electionTimeout / heartbeatInterval)
    let shortest = heartbeatInterval * (3 * electionTicks / 2)
    return shortest.components.seconds + (shortest.components.attoseconds > 0 ? 1 : 0)  // Round up to whole seconds.
  }
}

extension NodeConfiguration {
  /// These settings for a node that runs inside the shell.
  ///
  /// - Parameter clientURLs: where the node listens. Clients that follow the member list go there too.
  public func embedded(in folder: String?, clientURLs: [String]) -> NodeConfiguration {
    var configuration = self
    configuration.durability = folder.map(Durability.folder) ?? .inMemory
    configuration.isEmbedded = true
    if !clientURLs.isEmpty {
      configuration.clientURLs = clientURLs
      configuration.publishesAttributes = true
    }
    return configuration
  }
}
