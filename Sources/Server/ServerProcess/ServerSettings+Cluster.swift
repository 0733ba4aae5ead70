import EtcdAPI

extension ServerSettings {
  /// How a new member starts, according to the flags.
  enum Bootstrap: Equatable {
    /// In a new cluster of these members, all started with the same list.
    case new([InitialMember])
    /// In a running cluster, with these other members.
    case existing([InitialMember])
  }

  /// Reads `--initial-cluster` and `--initial-cluster-state`. Needed only for a new data directory; an existing one
  /// contains the cluster's members.
  func bootstrap() throws(EtcdError) -> Bootstrap {
    let cluster: InitialCluster
    do throws(EtcdError) { cluster = try InitialCluster(initialCluster) } catch {
      throw .refusal("error setting up initial cluster: \(error.message)", remedy: error.remedy)
    }
    try cluster.check(node.name, advertising: advertisePeerURLs)
    if initialClusterState == "existing" {
      return .existing(cluster.initialMembers.filter { $0.name != node.name })
    }
    return .new(cluster.initialMembers)
  }
}
