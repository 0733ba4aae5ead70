/// The commands that etcd's own etcdctl has.
package enum EtcdctlCommands {
  /// The commands of etcdctl 3.5.
  package static let names: Set<String> = [
    "alarm disarm", "alarm list", "auth disable", "auth enable", "auth status", "check datascale", "check perf",
    "compaction", "defrag", "del", "elect",
    "endpoint hashkv", "endpoint health", "endpoint status", "get", "help",
    "lease grant", "lease keep-alive", "lease list", "lease revoke", "lease timetolive", "lock", "make-mirror",
    "member add", "member list", "member promote", "member remove", "member update", "move-leader", "put", "role add",
    "role delete", "role get", "role grant-permission", "role list", "role revoke-permission", "snapshot restore",
    "snapshot save", "snapshot status", "txn", "user add", "user delete", "user get", "user grant-role", "user list",
    "user passwd", "user revoke-role", "version", "watch",
  ]

  /// The commands whose extra arguments are ignored, as in etcdctl and etcdutl. `put` and the role permission commands
  /// are left out on purpose: `put KEY two words`, for example, would store only a part of the value.
  static let ignoringExtraArguments: Set<String> = [
    "check datascale", "check perf", "defrag", "endpoint hashkv", "endpoint health", "endpoint status", "get",
    "lease list", "member list", "version",
  ]

  /// The commands that later releases added.
  package static let laterNames: Set<String> = [
    "completion", "downgrade cancel", "downgrade enable", "downgrade validate", "options",
  ]
}
