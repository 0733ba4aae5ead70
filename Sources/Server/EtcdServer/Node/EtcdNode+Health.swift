import EtcdAPI

/// Values for health checks and metrics.
extension EtcdNode {
  public var alarms: [AlarmMember] { stateMachine.alarms }

  public var isAuthEnabled: Bool { stateMachine.isAuthEnabled }

  /// "3.5.0"
  public var clusterVersion: String { stateMachine.membership.clusterVersion }

  /// The response to `/version`, for clients and other members.
  public static func versions(server: String, cluster: String) -> String {
    "{\"etcdserver\":\"\(server)\",\"etcdcluster\":\"\(cluster.isEmpty ? "not_decided" : cluster)\"}"
  }

  /// The bytes of the backend file: of the existing one, or of the one that a checkpoint would write now, whichever is
  /// larger.
  var databaseSize: Int64 {
    max(Int64(replicator?.lastCheckpoint.size ?? 0), stateMachine.databaseSize)
  }
}
