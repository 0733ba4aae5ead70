import Connections
import Diagnosis
import EtcdAPI
import EtcdClient
import ShellCore
import ShellLanguage

extension GuidedRestore {
  /// Warns if the old cluster is still running, and says what a restore would discard. Does nothing unless this machine
  /// is fully configured for the member being restored.
  func warnOfRunningMembers() async throws(ShellError) {
    guard let installation, missingSettings == nil else { return }
    let session = invocation.session
    var snapshotMembers = session.localNodes.storedMembers(in: restore.snapshot)
    // Contact the snapshot's members only if this machine is one of them, as the snapshot may be from another cluster.
    if !installation.hasAddress(among: snapshotMembers.flatMap(\.peerUrls)) { snapshotMembers = [] }
    let servers = await session.connection.probeConfiguredMembers(
      including: snapshotMembers, reportingTo: invocation.console)
    let restoredID = clusterID
    let oldServers = servers.filter { server in
      // Unwrap the ID instead of comparing `header` with nil, which crashes the optimiser of Swift 6.3.
      guard let id = server.header?.clusterID else { return false }
      return id != restoredID
    }
    guard let newest = oldServers.compactMap(\.header?.revision).max() else { return }
    let hasQuorum = oldServers.contains(where: \.hasLeader)
    let lostRevisions = max(0, newest - snapshotRevision)
    guard hasQuorum || lostRevisions > 0 else { return }
    let addresses = oldServers.map(\.address).sorted().joined(separator: ", ")
    let state = hasQuorum ? "still serves" : "has no quorum, but answers"
    var remedy = "first save a snapshot of its present data"
    if hasQuorum, oldServers.count > 1 { remedy = "to repair just one member, use `member replace NAME` instead" }
    let warning = Warning(
      "the cluster \(state) at \(addresses); revisions that a restore would discard: \(lostRevisions)", remedy: remedy)
    try session.warn(invocation[RestoreFlags.dryRun] ? warning.asNote : warning.asPossibleMistake)
  }
}
