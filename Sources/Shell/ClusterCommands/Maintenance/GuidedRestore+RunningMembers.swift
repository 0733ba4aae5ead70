import Connections
import Diagnosis
import EtcdAPI
import EtcdClient
import ShellCore
import ShellFlags
import ShellLanguage

extension GuidedRestore {
  /// Warns if the old cluster is still running, and says what a restore would discard. Runs only on a member's machine.
  func warnOfRunningMembers() async throws(ShellError) {
    guard let installation, missingSettings == nil else { return }
    let session = invocation.session
    var stored = session.localNodes.storedMembers(in: restore.snapshot)
    // The snapshot may come from an unrelated cluster, which must not be contacted.
    if !installation.hasAddress(among: stored.flatMap(\.peerUrls)) { stored = [] }
    let servers = await session.connection.serversOfThisMachine(including: stored, reportingTo: invocation.console)
    // Comparing the optional header with nil here crashes the optimiser of Swift 6.3.
    let restoredID = clusterID
    let old = servers.filter { server in
      guard let id = server.header?.clusterID else { return false }
      return id != restoredID
    }
    guard let newest = old.compactMap(\.header?.revision).max() else { return }
    let hasQuorum = old.contains(where: \.hasLeader)
    let lost = max(0, newest - snapshotRevision)
    guard hasQuorum || lost > 0 else { return }
    let addresses = old.map(\.address).sorted().joined(separator: ", ")
    let state = hasQuorum ? "still serves" : "has no quorum, but answers"
    var remedy = "first save a snapshot of its present data"
    if hasQuorum, old.count > 1 { remedy = "to repair just one member, use `member replace NAME` instead" }
    let note = Warning(
      "the cluster \(state) at \(addresses); revisions that a restore would discard: \(lost)", remedy: remedy)
    try session.warn(invocation[RestoreFlags.dryRun] ? note.asNote : note.asPossibleMistake)
  }
}
