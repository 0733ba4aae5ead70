import Diagnosis
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

extension GuidedRestore {
  /// Implements `snapshot restore --move-old-data`: moves the member's data aside, and restores in its place.
  func replaceOldData() async throws {
    try data.checkIsControllable(advice: \.restoreAdvice)
    try checkOwner()
    let restoredText = "\(restore.name) has already been restored from this snapshot"
    if hasWritesSinceRestore {
      throw data.refusal(
        "\(restoredText), and clients have written since",
        remedy: "to discard those writes on every member, ask for new steps",
        run: [commandToRestoreAgain])
    }
    if isAlreadyRestored, let header = data.header {
      return invocation.report(
        restore, as: (header.memberID, header.clusterID), saying: "nothing to do: \(restoredText)")
    }
    if let installation = data.installation, installation.isKeptRunning {
      throw data.refusal(
        "the member's pod has not been stopped", remedy: "stop it on every member's machine, and repeat this command",
        run: installation.stopCommandsForRestore)
    }
    var identity: LocalNodes.RestoredIdentity = (0, 0)
    try await data.replace(for: invocation) { directory in
      var staged = restore
      staged.folder = directory
      staged.walDirectory = "\(directory)/member/wal"
      identity = try invocation.session.localNodes.restore(staged)
    }
    invocation.report(restore, as: identity)
    invocation.inform("to see the remaining steps, add --dry-run to this command")
  }

  /// Throws unless the data directory belongs to the member being restored. The member ID in the WAL identifies the
  /// owner. If the ID is inconclusive, as after a change of address, this machine's etcd configuration decides.
  private func checkOwner() throws(ShellError) {
    let urls = ownMember?.peerURLs ?? []
    func refusal(_ cause: String) -> ShellError {
      data.refusal(cause, remedy: "run this command on the machine of \(restore.name), with its own data directory")
    }
    // The etcd configuration that uses this directory must match the member by name or by peer URL.
    if let configured = data.installation, !configured.describes(name: restore.name, peerURLs: urls) {
      throw refusal("this machine is configured for \(configured.name ?? "another member"), not for \(restore.name)")
    }
    guard data.exists else { return }
    let nodes = invocation.session.localNodes
    let id = data.header?.memberID
    let inSnapshot = nodes.storedMembers(in: restore.snapshot).first { $0.id == id }
    let owner = nodes.storedMembers(in: data.databasePath).first { $0.id == id } ?? inSnapshot
    if let owner {
      let sharedURLs = owner.peerUrls.filter(urls.contains)
      // A matching peer URL proves ownership, unless it is a loopback address, which every machine has.
      if sharedURLs.contains(where: { !ClusterIdentity.isLocal($0) }) { return }
      let hasCompatibleName = owner.name == restore.name || owner.name.isEmpty
      // A compatible name counts only with a matching loopback URL, or if the snapshot has this ID under the same name.
      let isCorroborated = !sharedURLs.isEmpty || inSnapshot?.name == restore.name
      if hasCompatibleName, isCorroborated { return }
    }
    // The ID is inconclusive. The first check accepted a matching name, but now the configuration must have the
    // member's peer URL. Even that is not enough if the data has another member's URLs.
    let isOfOtherMember = restore.initialMembers.contains { $0 != ownMember && $0.peerURLs == owner?.peerUrls }
    if !isOfOtherMember, let configured = data.installation, configured.hasAddress(among: urls) { return }
    if missingSettings != nil {
      throw data.refusal(
        "this machine is not configured with the peer URL of \(restore.name)",
        remedy: "add --dry-run to this command to see the settings that it needs")
    }
    guard let owner else { throw refusal("nothing shows that it belongs to \(restore.name)") }
    throw refusal("it belongs to \(owner.title) at \(owner.peerUrls.joined(separator: ",")), not to \(restore.name)")
  }
}
