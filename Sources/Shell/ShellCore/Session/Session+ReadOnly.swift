import Connections
import EtcdAPI
import Keyspace
import ShellLanguage

// MARK: Read-only sessions

// A context is a saved connection. If it is read-only, so is a session on its cluster, even one that used an address.
extension Session {
  /// Decides whether the session begins read-only on the cluster that it has just reached.
  func updateReadOnlyMode(for identity: ClusterIdentity) {
    let context = connection.readOnlyContext ?? Self.context(of: identity, among: guardedClusters)
    let wasReadOnly = settings.isReadOnly
    scheduleBypassCheck()
    change { $0.isReadOnly = $0.staysReadOnly || context != nil }
    if let context, context != connection.context {
      console.writeErrorLine(
        "the session is read-only, because this appears to be the cluster of the read-only context \(context)")
    } else if wasReadOnly, !settings.isReadOnly, mode == .prompt {
      console.writeErrorLine("the session is no longer read-only")
    }
  }

  /// Applies read-only contexts to the prompt's initial cluster. Call this after ~/.etchrc has defined the contexts.
  package func updateReadOnlyModeAtStart() async {
    if node.isEmbedded || connection.readOnlyContext != nil || guardedClusters.isEmpty { return }
    updateReadOnlyMode(for: await identifyCluster())
  }

  func identifyCluster() async -> ClusterIdentity {
    var identity = await ClusterIdentity(of: etcd, sshHost: connection.sshHost)
    // Add the configured endpoints too, because the client may have failed over to another member.
    identity.add(connection.clusterIdentity)
    return identity
  }

  /// The name of a read-only context that may lead to the same cluster as `etcd`; nil if there is none.
  package func readOnlyContext(guarding etcd: any Etcd) async -> String? {
    if guardedClusters.isEmpty { return nil }
    return Self.context(of: await ClusterIdentity(of: etcd), among: guardedClusters)
  }

  /// If several contexts may lead to the cluster, returns the first by name.
  private static func context(of cluster: ClusterIdentity, among contexts: [String: ClusterIdentity]) -> String? {
    contexts.filter { $0.value.mayBe(cluster) }.keys.min()
  }
}

// MARK: Scripts and single commands

// A script or single command is read-only only if it uses a read-only context. If it reaches that context's cluster by
// address instead, it "bypasses" the context, and its first write gets a warning.
extension Session {
  package func recordReadOnlyContexts(among contexts: @autoclosure () -> [String: Connection]) {
    guard program == .etch else { return }
    script[\.readOnlyClusters] = contexts().filter { $0.value.readOnlyContext != nil }.mapValues(\.clusterIdentity)
    scheduleBypassCheck()
  }

  private func scheduleBypassCheck() {
    let isConnectedWithoutContext = !node.isEmbedded && connection.context == nil
    script[\.mayBypassReadOnlyContext] = isConnectedWithoutContext && !script[\.readOnlyClusters].isEmpty
  }

  /// Warns if the cluster in use belongs to a read-only context. Call this before the first write to a cluster.
  func warnOfBypass() async throws(ShellError) {
    let identity = await identifyCluster()
    if let context = Self.context(of: identity, among: script[\.readOnlyClusters]) {
      try warn(Warning("writing to a cluster that is marked read-only in context \(context)"))
    }
    script[\.mayBypassReadOnlyContext] = false
  }
}
