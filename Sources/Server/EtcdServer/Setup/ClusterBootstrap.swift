import EtcdAPI

/// How a member without data gets its cluster. A member with data ignores this.
public enum ClusterBootstrap: Sendable, Equatable {
  /// A new cluster of this member only.
  case alone
  /// A new cluster of several members, each started with the same list (etcd's `--initial-cluster` with
  /// `--initial-cluster-state new`).
  case together([InitialMember])
  /// An existing cluster that has added this member and has these members (`--initial-cluster-state existing`).
  case joining(clusterID: UInt64, members: [Member])
}
