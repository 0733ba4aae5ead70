import EtcdAPI
import Keyspace

extension Session.Node {
  /// The node of an embedded cluster that `connect` has selected; nil if the session uses the whole cluster.
  package var pinnedNode: String? {
    get { (etcd as? PinnedEtcd)?.node }
    set { etcd = if let newValue { PinnedEtcd(base: wholeCluster, node: newValue) } else { wholeCluster } }
  }

  var wholeCluster: any Etcd { (etcd as? PinnedEtcd)?.base ?? etcd }
}
