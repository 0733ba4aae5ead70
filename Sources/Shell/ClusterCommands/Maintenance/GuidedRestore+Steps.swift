import DiskIO
import EtcdAPI
import Platform
import ShellCore

// What the user is told after a guided restore.
extension GuidedRestore {
  private struct Step {
    var text: String
    var commands: [SuggestedCommand] = []
  }

  func showRemainingSteps(clusterID: String, hasAlarm: Bool, for invocation: Invocation) {
    var lines: [String] = []
    if restore.revisionBump > 0 {
      let clients = hasKubernetesData ? "Kubernetes controllers" : "clients"
      lines.append(
        """
        increased the revision by \(restore.revisionBump) and marked the history as compacted, so that \(clients) \
        reload their caches
        """)
    } else {
      lines.append(
        """
        the restored data is at revision \(snapshotRevision). Clients that have watched later revisions can miss \
        changes, so restart them, or restore every member with `--bump-revision 1000000000 --mark-compacted`
        """)
    }
    // An earlier restore leaves no trace in the snapshot, so only the user can know about it.
    if !invocation.isGiven(RestoreFlags.clusterToken) {
      lines.append(
        """
        restoring this snapshot again gives the same cluster ID. If you have already run a cluster from it, \
        restore every member with a new --initial-cluster-token, so that members of that cluster can't join
        """)
    }
    lines += ["", "Members of the new cluster:"] + restore.initialMembers.map { "  \($0.text)" }
    lines += ["", "Remaining steps:"]
    for (index, step) in steps(clusterID: clusterID, hasAlarm: hasAlarm, invocation).enumerated() {
      lines.append("  \(index + 1).  \(step.text)")
      lines += step.commands.map { "      " + invocation.session.formatted($0) }
    }
    for line in lines { invocation.console.writeErrorLine(line) }
  }

  private func steps(clusterID: String, hasAlarm: Bool, _ invocation: Invocation) -> [Step] {
    let directory = PosixDisk.withoutLinks(restore.folder)
    let servers = hasKubernetesData ? "Kubernetes API servers and old members" : "old members"
    var steps = [Step(text: "Stop any \(servers) that are still running.")]
    let others = restore.initialMembers.map(\.name).filter { $0 != restore.name }
    if !others.isEmpty {
      steps.append(
        Step(
          text: """
            Copy the snapshot to each member that is not restored yet, and restore it there. Check that every restore \
            prints the cluster ID \(clusterID).
            """,
          commands: others.map { command(restoring: $0, invocation) }))
    }
    if Self.belongsToRoot("\(directory)/member") {
      let wal = invocation[RestoreFlags.walDirectory]
      let chown: SuggestedCommand = "chown -R USER: \(arguments: wal.isEmpty ? [directory] : [directory, wal])"
      steps.append(Step(text: "The restored files belong to root. If etcd runs as another user, run `\(chown.text)`."))
    }
    let flag: SuggestedCommand = "--data-dir \(directory)"
    var start = "Start \(restore.name) with its usual flags and `\(flag.text)`."
    if !others.isEmpty {
      let quorum = restore.initialMembers.count / 2 + 1
      start += " Then start the others right away: the cluster does not respond until \(quorum) members are up."
    }
    steps.append(Step(text: start))
    if hasAlarm { steps.append(Step(text: "Clear the snapshot's alarm, as described in the warning above.")) }
    steps.append(Step(text: "Check the cluster with etch's `health` command."))
    if hasKubernetesData {
      steps.append(Step(text: "Start the API servers, and restart the controller managers, schedulers and kubelets."))
    }
    return steps + omittedMembers.map(Self.step(adding:))
  }

  private static func step(adding member: Member) -> Step {
    let urls = member.peerUrls.joined(separator: ",")
    let subject = member.name.isEmpty ? "The unstarted member" : "The learner \(member.name)"
    return Step(text: "\(subject) at \(urls) is not in the new cluster. If you still need it, use `member add`.")
  }

  /// The command that was just run, for another member.
  private func command(restoring name: String, _ invocation: Invocation) -> SuggestedCommand {
    var arguments = ["--member", name]
    for flag in [RestoreFlags.dataDirectory, RestoreFlags.walDirectory] where !invocation[flag].isEmpty {
      arguments += ["--\(flag.flag.name)", path(invocation[flag], for: name)]
    }
    for flag in [RestoreFlags.cluster, RestoreFlags.clusterToken] where invocation.isGiven(flag) {
      arguments += ["--\(flag.flag.name)", invocation[flag]]
    }
    if let bump = invocation.given(RestoreFlags.revisionBump) { arguments += ["--bump-revision", "\(bump)"] }
    for flag in [RestoreFlags.marksCompacted, RestoreFlags.skipsHash] where invocation[flag] {
      arguments.append("--\(flag.flag.name)")
    }
    let file = restore.snapshot.hasPrefix("-") ? "./\(restore.snapshot)" : restore.snapshot
    return "snapshot restore \(file) \(arguments: arguments)"
  }

  /// A directory that is named after this member is presumably named after the other member on its machine.
  private func path(_ ownPath: String, for name: String) -> String {
    let renamed = [restore.name: name, "\(restore.name).etcd": "\(name).etcd"]
    let components = ownPath.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    return components.map { renamed[$0] ?? $0 }.joined(separator: "/")
  }

  private static func belongsToRoot(_ path: String) -> Bool {
    var information = stat()
    return stat(path, &information) == 0 && information.st_uid == 0
  }
}
