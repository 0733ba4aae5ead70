import EtcdAPI
import EtcdState
import Logging
import MVCC
import Platform
import Replication

/// Limits the size of the database by etcd's rule (server/etcdserver/quota.go).
///
/// A write goes into the log only if the database stays smaller than the limit. The first write that is refused raises
/// the NOSPACE alarm. While the alarm is raised, every command that adds data is refused.
///
/// The size is that of the backend file that a checkpoint would write now (``StateMachine/Core/databaseSize``). It
/// shrinks when compacted revisions are removed, and the file never has unused pages. So it is enough to compact the
/// history and disarm the alarm; etcd also needs a defragmentation.
struct Quota: Sendable {
  /// In bytes; nil if there is none.
  let limit: Int64?
  private let hasExplicitLimit: Bool
  private let memoryShare: Int?
  private let hasLog: Bool
  private let isEmbedded: Bool

  /// The memory that deleting a key takes until the next compaction, apart from a copy of the key. It is also
  /// enough to replay the deletion at a restart.
  private static let bytesPerDeletion = 280
  /// The memory of a lease in the tables of grants and deadlines, while they grow and a checkpoint holds a copy.
  private static let bytesPerLease = 512
  /// The memory for writing a checkpoint, and for reading a WAL file at a restart. It doesn't shrink with the store.
  private static let bytesForFiles = 40 << 20

  init(_ configuration: NodeConfiguration) {
    limit = configuration.quotaLimit
    isEmbedded = configuration.isEmbedded
    hasExplicitLimit = configuration.quotaBackendBytes != 0
    memoryShare = configuration.memoryShare
    hasLog = if case .folder = configuration.durability { true } else { false }
  }

  /// The memory that the keys and their history may take, in bytes; `Int.max` if the user has set a quota. Unlike
  /// ``limit``, it raises no alarm, so writes work again as soon as a compaction has freed memory.
  var memoryLimit: Int {
    if hasExplicitLimit { return .max }
    let memory = memoryShare ?? SizeLimit.store.bytes
    // A node with a log also keeps up to two chunks of its entries in memory.
    return hasLog ? memory - 2 * LogRetention(memory: memory).byteCount - min(Self.bytesForFiles, memory / 3) : memory
  }

  /// False if the node has room for any batch, whose requests are in memory already. This is quicker than measuring:
  /// keys need less than eight times their size in the database.
  func mayRunOutOfMemory(databaseSize: Int64, leaseCount: Int) -> Bool {
    let size = Int(databaseSize) + leaseCount * Self.bytesPerLease
    return size > 128 << 10 && size > memoryLimit / 8
  }

  /// Whether ``memoryLimit`` applies. A member of a cluster has to apply what the others accept, so it can't refuse.
  func limitsMemory(of membership: borrowing Membership) -> Bool {
    !hasExplicitLimit && (isEmbedded || membership.members.count == 1)
  }

  /// The memory of the keys, their history and the leases, with enough to delete every key.
  static func memoryInUse(by state: borrowing ClusterState) -> Int {
    state.store.memoryByteCount + state.store.keyCount * bytesPerDeletion + state.store.keyByteCount
      + state.leases.grants.count * bytesPerLease
  }

  /// How far the last write may go beyond ``memoryLimit``. A node takes any usual write until it is full, and none
  /// afterwards, so that its health tells whether writes work.
  var memoryTolerance: Int { max(memoryLimit / 16, 2 << 20) }

  /// The error that every write gets for lack of memory; nil if there is room.
  func memoryRefusal(in state: borrowing ClusterState) -> EtcdError? {
    let isFull = limitsMemory(of: state.membership) && Self.memoryInUse(by: state) >= memoryLimit
    return isFull ? .memoryFull(limit: memoryLimit) : nil
  }

  /// The most that a command can add to ``memoryInUse(by:)``.
  static func memoryCost(of command: LogCommand, in store: Store) -> Int {
    switch command {
    case .put(let request): memoryCost(of: request, in: store)
    case .txn(let request): memoryCost(of: request, in: store)
    case .leaseGrant: bytesPerLease
    default: 0
    }
  }

  private static func memoryCost(of put: PutRequest, in store: Store) -> Int {
    let keptValue = put.ignoreValue ? put.key.withUnsafeBytes { store.current($0)?.valueCount } : nil
    return Record.memoryOverhead + bytesPerDeletion + 2 * put.key.count + (keptValue ?? put.value.count)
  }

  private static func memoryCost(of txn: TxnRequest, in store: Store) -> Int {
    func cost(of operations: [RequestOp]) -> Int {
      operations.reduce(0) { total, operation in
        switch operation.request {
        case .requestPut(let put): total + memoryCost(of: put, in: store)
        case .requestTxn(let nested): total + memoryCost(of: nested, in: store)
        default: total
        }
      }
    }
    return max(cost(of: txn.success), cost(of: txn.failure))
  }
}

extension EtcdNode {
  /// The memory at which this node refuses writes, in bytes; nil if only the quota limits them.
  package var memoryLimit: Int? {
    let quota = stateMachine.quota
    return quota.limitsMemory(of: stateMachine.membership) ? quota.memoryLimit : nil
  }

  /// The error that every write gets while the memory is full; otherwise nil.
  public var memoryRefusal: EtcdError? { stateMachine.memoryRefusal }

  /// Changes ``NodeConfiguration/memoryBytes``, because the process has another node to share its memory with.
  package func setMemoryBytes(_ bytes: Int) {
    var configuration = configuration
    configuration.memoryBytes = bytes
    stateMachine.quota = Quota(configuration)
  }

  /// The memory that this node's data takes, and the limit of a node with other settings, if the data exceeds it.
  package func memoryExcess(under configuration: NodeConfiguration) -> (used: Int, limit: Int)? {
    let (used, quota) = (stateMachine.memoryInUse, Quota(configuration))
    return used - quota.memoryTolerance > quota.memoryLimit ? (used, quota.memoryLimit) : nil
  }
}

extension NodeConfiguration {
  /// The quota in bytes; nil if there is none.
  package var quotaLimit: Int64? {
    switch quotaBackendBytes {
    case ..<0: nil
    case 0: Self.defaultQuotaBackendBytes
    case let bytes: bytes
    }
  }
}

extension LogCommand {
  /// The bytes that a command may add by etcd's generous estimate.
  var cost: Int64 {
    switch self {
    case .put(let request): request.quotaCost
    case .txn(let request): request.quotaCost
    case .leaseGrant: 64
    default: 0
    }
  }
}

extension AlarmRequest {
  /// Raises the NOSPACE alarm for a member whose database is full.
  init(raisingNoSpaceOf member: UInt64) {
    self.init()
    action = .activate
    memberID = member
    alarm = .nospace
  }
}

extension EtcdError {
  static func noSpace(_ quota: Quota) -> EtcdError {
    .quotaExceeded(cause: "the database is limited to \(quota.limit ?? 0) bytes (--quota-backend-bytes)")
  }
}

extension StateMachine {
  /// Returns the error of a refused write. If the memory is full, also counts it, and logs that once a minute.
  func reporting(_ refusal: EtcdError) -> EtcdError {
    guard refusal.isMemoryFull else { return refusal }
    metrics.failedProposals.add()
    let isDue = lastMemoryWarning.withLock { last in
      if let last, now - last < .seconds(60) { return false }
      last = now
      return true
    }
    if isDue {
      logger.warning(
        "refusing writes, because the memory is full",
        metadata: ["memory-limit-bytes": "\(quota.memoryLimit)", "remedy": "\(EtcdError.memoryFullRemedy)"])
    }
    return refusal
  }

  /// Logs a warning, and returns the NOSPACE alarm command, which is proposed in place of a command over the quota.
  func quotaAlarm() -> LogCommand {
    logger.warning(
      "message exceeded backend quota; raising alarm", metadata: ["quota-size-bytes": "\(quota.limit ?? 0)"])
    return .alarm(AlarmRequest(raisingNoSpaceOf: memberID))
  }
}
