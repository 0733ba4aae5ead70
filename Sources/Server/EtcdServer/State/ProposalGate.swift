import EtcdAPI
import EtcdState

/// Decides which commands of a batch go into the log. Call ``decide(_:by:)`` for each command in order.
struct ProposalGate {
  enum Decision: Equatable {
    case admit
    case refuse(EtcdError)
    /// Refuse the command, and propose the NOSPACE alarm in its place.
    case raiseAlarm
  }

  private let quota: Quota
  private var size: Int64
  /// The memory that is left; nil if the memory is no concern.
  private var memoryRoom: Int?
  private var hasNoSpaceAlarm: Bool
  /// Whether to check permissions before proposing. Usually false, because applying a command checks them.
  private let checksPermissions: Bool
  /// Nil unless permissions are checked or memory is measured.
  private let state: ClusterState?

  /// - Parameter size: the bytes of the database before the batch.
  init(_ quota: Quota, size: Int64, _ state: borrowing ClusterState) {
    self.quota = quota
    self.size = size
    if quota.memory.mayRunOut(databaseSize: size, leaseCount: state.leases.grants.count),
      quota.memory.applies(to: state.membership)
    {
      memoryRoom = quota.memory.limit - MemoryQuota.bytesInUse(by: state)
    }
    hasNoSpaceAlarm = state.alarms.contains(.nospace)
    // After an alarm, etcd up to 3.5 applies commands without checking permissions. A forbidden command must then stay
    // out of the log, or etcd members would apply it while this member refuses it.
    checksPermissions = state.access.isEnabled && !state.alarms.alarms.isEmpty
    self.state = checksPermissions || memoryRoom != nil ? copy state : nil
  }

  mutating func decide(_ command: LogCommand, by caller: Caller) -> Decision {
    // An alarm command may disarm NOSPACE, so don't refuse the rest of the batch because of the old alarm.
    if case .alarm = command { hasNoSpaceAlarm = false }
    let cost = command.cost  // The estimated growth in bytes; 0 for a command that adds no data.
    if cost > 0, hasNoSpaceAlarm { return .refuse(quota.limit == nil ? EtcdError.noSpace : .noSpace(quota)) }
    if checksPermissions {
      do throws(EtcdError) { try state?.checkPermission(for: command, of: caller) } catch { return .refuse(error) }
    }
    guard let limit = quota.limit, cost > 0 else { return .admit }
    if let room = memoryRoom, let store = state?.store {
      let needed = MemoryQuota.cost(of: command, in: store)
      guard room > 0, needed <= room + quota.memory.tolerance else {
        return .refuse(.memoryFull(limit: quota.memory.limit))
      }
      memoryRoom = room - needed
    }
    if size + cost < limit {
      size += cost
      return .admit
    }
    hasNoSpaceAlarm = true
    return .raiseAlarm
  }
}
