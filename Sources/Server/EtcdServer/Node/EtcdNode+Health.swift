import EtcdAPI

/// Values for health checks and metrics.
extension EtcdNode {
  public var alarms: [AlarmMember] { stateMachine.alarms }

  public var isAuthEnabled: Bool { stateMachine.isAuthEnabled }

  /// The cluster version, such as "3.5.0"; empty until it is decided.
  public var clusterVersion: String { stateMachine.membership.clusterVersion }

  /// The response to `/version`, for clients and other members.
  public static func versions(server: String, cluster: String) -> String {
    "{\"etcdserver\":\"\(server)\",\"etcdcluster\":\"\(cluster.isEmpty ? "not_decided" : cluster)\"}"
  }

  /// The database size in bytes: the size of the last backend file written, or the estimate for the next if larger.
  var databaseSize: Int64 {
    max(Int64(replicator?.lastCheckpoint.size ?? 0), stateMachine.databaseSize)
  }
}
