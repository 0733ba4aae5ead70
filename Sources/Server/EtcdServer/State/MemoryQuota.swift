import EtcdAPI
import EtcdState
import Logging
import MVCC
import Platform
import Replication

/// Limits the memory of a node's data, unless the user has set a space quota. Unlike the space quota, it raises no
/// alarm, so writes work again as soon as a compaction has freed memory.
struct MemoryQuota: Sendable {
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
    isEmbedded = configuration.isEmbedded
    hasExplicitLimit = configuration.quotaBackendBytes != 0
    memoryShare = configuration.memoryShare
    hasLog = if case .folder = configuration.durability { true } else { false }
  }

  /// The memory that the keys and their history may take, in bytes; `Int.max` if the user has set a quota.
  var limit: Int {
    if hasExplicitLimit { return .max }
    let memory = memoryShare ?? SizeLimit.store.bytes
    // A node with a log also keeps up to two chunks of its entries in memory.
    return hasLog ? memory - 2 * LogRetention(memory: memory).byteCount - min(Self.bytesForFiles, memory / 3) : memory
  }

  /// False if the node has room for any batch, whose requests are in memory already. This is quicker than measuring:
  /// keys need less than eight times their size in the database.
  func mayRunOut(databaseSize: Int64, leaseCount: Int) -> Bool {
    let size = Int(databaseSize) + leaseCount * Self.bytesPerLease
    return size > 128 << 10 && size > limit / 8
  }

  /// Whether ``limit`` applies. A member of a cluster has to apply what the others accept, so it can't refuse.
  func applies(to membership: borrowing Membership) -> Bool {
    !hasExplicitLimit && (isEmbedded || membership.members.count == 1)
  }

  /// The memory of the keys, their history and the leases, with enough to delete every key.
  static func bytesInUse(by state: borrowing ClusterState) -> Int {
    state.store.memoryByteCount + state.store.keyCount * bytesPerDeletion + state.store.keyByteCount
      + state.leases.grants.count * bytesPerLease
  }

  /// How far the last write may go beyond ``limit``. A node takes any usual write until it is full, and none
  /// afterwards, so that its health tells whether writes work.
  var tolerance: Int { max(limit / 16, 2 << 20) }

  /// The error that every write gets for lack of memory; nil if there is room.
  func refusal(in state: borrowing ClusterState) -> EtcdError? {
    let isFull = applies(to: state.membership) && Self.bytesInUse(by: state) >= limit
    return isFull ? .memoryFull(limit: limit) : nil
  }

  /// The most that a command can add to ``bytesInUse(by:)``.
  static func cost(of command: LogCommand, in store: Store) -> Int {
    switch command {
    case .put(let request): cost(of: request, in: store)
    case .txn(let request): cost(of: request, in: store)
    case .leaseGrant: bytesPerLease
    default: 0
    }
  }

  private static func cost(of put: PutRequest, in store: Store) -> Int {
    let keptValue = put.ignoreValue ? put.key.withUnsafeBytes { store.current($0)?.valueCount } : nil
    return Record.memoryOverhead + bytesPerDeletion + 2 * put.key.count + (keptValue ?? put.value.count)
  }

  private static func cost(of txn: TxnRequest, in store: Store) -> Int {
    func total(of operations: [RequestOp]) -> Int {
      operations.reduce(0) { sum, operation in
        switch operation.request {
        case .requestPut(let put): sum + cost(of: put, in: store)
        case .requestTxn(let nested): sum + cost(of: nested, in: store)
        default: sum
        }
      }
    }
    return max(total(of: txn.success), total(of: txn.failure))
  }
}

extension EtcdNode {
  /// The memory at which this node refuses writes, in bytes; nil if only the quota limits them.
  package var memoryLimit: Int? {
    let quota = stateMachine.quota.memory
    return quota.applies(to: stateMachine.membership) ? quota.limit : nil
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
    let (used, quota) = (stateMachine.memoryInUse, MemoryQuota(configuration))
    return used - quota.tolerance > quota.limit ? (used, quota.limit) : nil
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
        metadata: ["memory-limit-bytes": "\(quota.memory.limit)", "remedy": "\(EtcdError.memoryFullRemedy)"])
    }
    return refusal
  }
}
