import Connections
import EtcdAPI
import Keyspace
import ShellLanguage

// A read-only context guards its cluster, however the session reaches it.
extension Session {
  /// Decides whether the session begins read-only on the cluster that it has just reached.
  func guardCluster(_ identity: ClusterIdentity) {
    let context = connection.readOnlyContext ?? readOnlyContext(guarding: identity)
    let wasReadOnly = settings.isReadOnly
    expectBypass()
    change { $0.isReadOnly = $0.staysReadOnly || context != nil }
    if let context, context != connection.context {
      console.writeErrorLine(
        "the session is read-only, because this appears to be the cluster of the read-only context \(context)")
    } else if wasReadOnly, !settings.isReadOnly, conventions.givesAdvice {
      console.writeErrorLine("the session is no longer read-only")
    }
  }

  /// Guards the cluster that a prompt was started on, once its startup file has defined the contexts.
  package func guardFirstCluster() async {
    if node.isEmbedded || connection.readOnlyContext != nil || guardedClusters.isEmpty { return }
    guardCluster(await identifyCluster())
  }

  func identifyCluster() async -> ClusterIdentity {
    var identity = await ClusterIdentity(of: etcd, sshHost: connection.sshHost)
    // The session may have failed over to another member.
    identity.add(connection.clusterIdentity)
    return identity
  }

  /// A script depends only on the contexts that it uses, so one that reaches a read-only cluster in another way is only
  /// warned.
  package func noteReadOnlyContexts(among contexts: @autoclosure () -> [String: Connection]) {
    guard program == .etch else { return }
    script[\.readOnlyClusters] = contexts().filter { $1.readOnlyContext != nil }.mapValues(\.clusterIdentity)
    expectBypass()
  }

  private func expectBypass() {
    script[\.mayBypassReadOnlyContext] =
      !node.isEmbedded && connection.context == nil && !script[\.readOnlyClusters].isEmpty
  }

  /// Call this before the first write to a cluster.
  func warnOfBypass() async throws(ShellError) {
    let identity = await identifyCluster()
    if let context = script[\.readOnlyClusters].filter({ $1.mayBe(identity) }).keys.min() {
      try warn(Warning("writing to a cluster that is marked read-only in context \(context)"))
    }
    script[\.mayBypassReadOnlyContext] = false
  }

  /// The name of a read-only context for these nodes; nil if there is none.
  package func readOnlyContext(guarding etcd: any Etcd) async -> String? {
    guardedClusters.isEmpty ? nil : readOnlyContext(guarding: await ClusterIdentity(of: etcd))
  }

  private func readOnlyContext(guarding identity: ClusterIdentity) -> String? {
    guardedClusters.filter { $1.mayBe(identity) }.keys.min()
  }
}
