import Connections
import Diagnosis
import EtcdAPI
import EtcdClient
import Keyspace

// When its endpoints fail, an interactive session fails over to another member of the cluster.
extension Session {
  private var remote: RemoteEtcd? { etcd.unwrapped as? RemoteEtcd }

  /// The member that the session has failed over to; nil while it uses an endpoint that the user gave.
  package var failover: (name: String, url: String)? {
    guard let remote, let url = remote.failover else { return nil }
    let member = remote.roster?.cluster?.members.first { $0.clientUrls.contains(url) }
    return (member?.title ?? url, url)
  }

  /// Switches to a member that a health check found working, or back to the user's endpoint once that has recovered.
  /// Does nothing unless the session still uses the `roster` of `connection`, which lists the members to fail over to.
  package func follow(_ observation: Observation, of connection: Connection) async {
    guard let remote, let roster = connection.roster, remote.roster == roster, let cluster = roster.cluster else {
      return
    }
    // Exclude the endpoints at which another cluster now answers.
    roster.foreignEndpoints = observation.endpointsOutside(of: cluster)
    // Ignore an observation of another cluster, which one of the user's endpoints may belong to.
    guard observation.clusterID == cluster.id else { return }
    await remote.use(oneOf: observation.bestEndpoints(without: roster.foreignEndpoints))
  }

  /// Periodically refreshes the member list of a client from ``open(_:)``, until the task is cancelled.
  package func learnMembers(through etcd: any Etcd, every pause: Duration) async {
    guard let remote = etcd.unwrapped as? RemoteEtcd, remote.roster != nil else { return }
    repeat { await remote.learnMembers() } while (try? await Task.sleep(for: pause)) != nil
  }
}
