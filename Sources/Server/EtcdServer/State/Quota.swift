import EtcdAPI
import EtcdState
import Logging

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
  /// The memory that the keys and their history may take, in bytes; `Int.max` if the user has set a quota. Unlike
  /// ``limit``, it raises no alarm, so writes work again as soon as a compaction has freed memory.
  let memoryLimit: Int
  private let isEmbedded: Bool

  /// The memory that deleting a key takes until the next compaction.
  private static let bytesPerDeletion = 200
  /// The memory for writing a checkpoint, and for reading a WAL file at a restart. It doesn't shrink with the store.
  private static let bytesForFiles = 40 << 20

  init(_ configuration: NodeConfiguration) {
    limit = configuration.quotaLimit
    isEmbedded = configuration.isEmbedded
    var memory = configuration.memoryBytes
    if case .folder = configuration.durability {
      // A node with a log also keeps up to two chunks of its entries in memory.
      memory -= 2 * configuration.logRetention.byteCount + min(Self.bytesForFiles, memory / 3)
    }
    memoryLimit = configuration.quotaBackendBytes == 0 ? memory : .max
  }

  /// Whether ``memoryLimit`` applies. A member of a cluster has to apply what the others accept, so it can't refuse.
  func limitsMemory(of membership: borrowing Membership) -> Bool {
    memoryLimit != .max && (isEmbedded || membership.members.count == 1)
  }

  /// The bytes that writes may still add, while leaving enough to delete every key.
  func memoryRoom(in state: borrowing ClusterState) -> Int64 {
    Int64(memoryLimit - state.store.memoryByteCount - state.store.keyCount * Self.bytesPerDeletion)
  }

  /// The error that even a small write would get for lack of memory; nil if there is room.
  func memoryRefusal(in state: borrowing ClusterState) -> EtcdError? {
    limitsMemory(of: state.membership) && memoryRoom(in: state) < 1024 ? .memoryFull(limit: memoryLimit) : nil
  }
}

extension EtcdNode {
  /// The memory at which this node refuses writes, in bytes; nil if only the quota limits them.
  package var memoryLimit: Int? {
    stateMachine.quota.limitsMemory(of: stateMachine.membership) ? stateMachine.quota.memoryLimit : nil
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
  /// Logs a warning, and returns the NOSPACE alarm command, which is proposed in place of a command over the quota.
  func quotaAlarm() -> LogCommand {
    logger.warning(
      "message exceeded backend quota; raising alarm", metadata: ["quota-size-bytes": "\(quota.limit ?? 0)"])
    return .alarm(AlarmRequest(raisingNoSpaceOf: memberID))
  }
}
