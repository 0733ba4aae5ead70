import EtcdAPI

/// The alarms that members have raised, in order of alarm and member.
public struct AlarmSet: Sendable, Equatable {
  public private(set) var alarms: [AlarmMember] = []

  public init() {}

  public func contains(_ type: AlarmType) -> Bool { alarms.contains { $0.alarm == type } }

  /// The alarms of one type; `.none` means all.
  public func alarms(of type: AlarmType) -> [AlarmMember] { alarms.filter { type == .none || $0.alarm == type } }

  public mutating func raise(_ alarm: AlarmMember) {
    if alarms.contains(alarm) { return }
    alarms.append(alarm)
    alarms.sort { ($0.alarm.rawValue, $0.memberID) < ($1.alarm.rawValue, $1.memberID) }
  }

  /// - Returns: false if the alarm was not active.
  mutating func clear(_ alarm: AlarmMember) -> Bool {
    guard let index = alarms.firstIndex(of: alarm) else { return false }
    alarms.remove(at: index)
    return true
  }
}

extension ClusterState {
  mutating func alarm(_ request: AlarmRequest) -> AlarmResponse {
    var response = AlarmResponse()
    var alarm = AlarmMember()
    alarm.memberID = request.memberID
    alarm.alarm = request.alarm
    switch request.action {
    case .get: response.alarms = alarms.alarms(of: request.alarm)
    case .activate:
      if request.alarm != .none {
        alarms.raise(alarm)
        response.alarms = [alarm]
      }
    case .deactivate: if alarms.clear(alarm) { response.alarms = [alarm] }
    case .UNRECOGNIZED: break
    }
    return response
  }

  /// Refuses commands that would make the cause of a raised alarm worse.
  func checkAlarms(against command: LogCommand) throws(EtcdError) {
    if alarms.alarms.isEmpty { return }
    if alarms.contains(.corrupt) {
      switch command {
      case .put, .deleteRange, .txn, .compaction, .leaseGrant, .leaseRevoke: throw .corrupt
      default: break
      }
    }
    if alarms.contains(.nospace) {
      switch command {
      case .put, .leaseGrant: throw .noSpace
      case .txn(let request) where request.containsPut: throw .noSpace
      default: break
      }
    }
  }
}
