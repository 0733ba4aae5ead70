import Connections
import Diagnosis
import EtcdAPI
import EtcdClient
import Keyspace

// When its endpoints fail, an interactive session fails over to another member of the cluster.
extension Session {
  private var remote: RemoteEtcd? { etcd.unwrapped as? RemoteEtcd }

  /// Nil while a given endpoint is in use.
  package var failover: (name: String, url: String)? {
    guard let remote, let url = remote.failover else { return nil }
    return (remote.roster?.cluster?.members.first { $0.clientUrls.contains(url) }?.title ?? url, url)
  }

  /// Moves to a member that works before a command has to find one, and back to a given endpoint when that works again.
  package func follow(_ seen: Observation, of connection: Connection) async {
    guard let remote, let roster = connection.roster, remote.roster == roster, let cluster = roster.cluster else {
      return
    }
    roster.strangers = seen.endpointsOutside(of: cluster)
    // The given endpoints may belong to several clusters.
    guard seen.clusterID == cluster.id else { return }
    await remote.use(oneOf: seen.bestEndpoints(without: roster.strangers))
  }

  /// Keeps the roster of a client from ``open(_:)`` up to date, until the task is cancelled.
  package func learnMembers(through etcd: any Etcd, every pause: Duration) async {
    guard let remote = etcd.unwrapped as? RemoteEtcd, remote.roster != nil else { return }
    repeat { await remote.learnMembers() } while (try? await Task.sleep(for: pause)) != nil
  }
}
