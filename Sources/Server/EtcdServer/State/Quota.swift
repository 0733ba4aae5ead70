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
  let memory: MemoryQuota

  init(_ configuration: NodeConfiguration) {
    limit = configuration.quotaLimit
    memory = MemoryQuota(configuration)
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
