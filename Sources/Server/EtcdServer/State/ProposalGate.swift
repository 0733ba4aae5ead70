import EtcdAPI
import EtcdState

/// Decides which commands of a batch go into the log. Ask about each in order.
struct ProposalGate {
  enum Decision: Equatable {
    case admit
    case refuse(EtcdError)
    /// Refuse the command, and propose the NOSPACE alarm in its place.
    case raiseAlarm
  }

  private let quota: Quota
  private var size: Int64
  private var isRaised: Bool
  /// The state in which to check permissions; nil if applying is early enough.
  private let permissions: ClusterState?

  /// - Parameter size: the bytes of the database before the batch.
  init(_ quota: Quota, size: Int64, _ state: borrowing ClusterState) {
    self.quota = quota
    self.size = size
    isRaised = state.alarms.contains(.nospace)
    // Members of etcd up to 3.5 check no permissions after an alarm, and would carry out what this one refuses.
    permissions = state.access.isEnabled && !state.alarms.alarms.isEmpty ? copy state : nil
  }

  mutating func decide(_ command: LogCommand, by caller: Caller) -> Decision {
    // The command may disarm the alarm, which only shows when it is applied. Admit what follows it in the batch.
    if case .alarm = command { isRaised = false }
    let cost = command.cost
    if cost > 0, isRaised { return .refuse(quota.limit == nil ? EtcdError.noSpace : .noSpace(quota)) }
    do throws(EtcdError) { try permissions?.checkPermission(for: command, of: caller) } catch { return .refuse(error) }
    guard let limit = quota.limit, cost > 0 else { return .admit }
    if size + cost < limit {
      size += cost
      return .admit
    }
    isRaised = true
    return .raiseAlarm
  }
}
