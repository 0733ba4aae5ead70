import Diagnosis
import DiskIO
import EtcdAPI
import Platform
import ShellInput

// The procedure that a guided restore prints.
extension GuidedRestore {
  private struct Step {
    var text: String
    var commands: [SuggestedCommand] = []
  }

  /// What the restore does to the data and the members, followed by the steps. Nil if there is no more to say than
  /// that the data directory is not empty.
  ///
  /// - Parameter isRestored: false if this member's old data has prevented its restore.
  func procedure(isRestored: Bool, hasAlarm: Bool) -> [String]? {
    if case .distribution(let distribution) = installation?.manager {
      return ["\(distribution.name) has its own procedure, so use that instead: \(distribution.restoreProcedure)"]
    }
    let steps: [Step]
    if let installed = installedSteps(isRestored: isRestored, hasAlarm: hasAlarm) {
      steps = installed
    } else {
      guard isRestored else { return nil }
      steps = generalSteps(hasAlarm: hasAlarm)
    }
    var lines =
      notes(isRestored: isRestored).flatMap { [$0, ""] } + ["Members of the new cluster:"]
      + restore.initialMembers.map { "  \($0.text)" }
    let heading =
      isRestored ? "Remaining steps (skip those that you have done):" : "Nothing was changed. To restore the cluster:"
    lines += memberNotes + ["", heading]
    for (index, step) in steps.enumerated() {
      lines.append("  \(index + 1).  \(step.text)")
      lines += step.commands.map { "      " + invocation.session.formatted($0) }
    }
    return lines
  }

  private var clusterID: String { memberText(invocation.session.localNodes.clusterID(restore)) }
  private var revision: Int64 { snapshotRevision + restore.revisionBump }
  private var otherNames: [String] { restore.initialMembers.map(\.name).filter { $0 != restore.name } }

  private func notes(isRestored: Bool) -> [String] {
    let subject = "the restored data \(isRestored ? "is" : "will be")"
    var notes: [String] = []
    if restore.revisionBump > 0 {
      let clients = hasKubernetesData ? "Kubernetes controllers" : "clients"
      notes.append(
        """
        \(subject) at revision \(revision), with its history marked as compacted, so that \(clients) reload \
        their caches. If an earlier restore has taken the cluster past that revision, use a larger --bump-revision
        """)
    } else {
      notes.append(
        """
        \(subject) at revision \(revision). Clients that have watched later revisions can miss changes, so \
        restart them, or restore every member with `--bump-revision 1000000000 --mark-compacted`
        """)
    }
    // An earlier restore leaves no trace in the snapshot. A larger bump gives a new cluster ID as well.
    if !invocation.isGiven(RestoreFlags.clusterToken), restore.revisionBump == 0 {
      notes.append(
        """
        restoring this snapshot again gives the same cluster ID. If you have already run a cluster from it, \
        restore every member with a new --initial-cluster-token, so that members of that cluster can't join
        """)
    }
    return notes + (contents?.deletions ?? []).map { "note: \($0.namespaceText)" }
  }

  private var memberNotes: [String] {
    var notes = (members?.omitted ?? []).map { member in
      let subject = member.name.isEmpty ? "The unstarted member" : "The learner \(member.name)"
      let urls = member.peerUrls.joined(separator: ",")
      return "\(subject) at \(urls) is not in the new cluster. If you still need it, use `member add` afterwards."
    }
    if members?.hasAssumedNames == true {
      notes.append(
        """
        The snapshot lacks some names, so etch has assumed them until the members start. It may also lack later \
        changes to peer URLs; if one is wrong, use --initial-cluster.
        """)
    }
    return notes
  }

  // MARK: For a known installation, which the other members presumably share

  private func installedSteps(isRestored: Bool, hasAlarm: Bool) -> [Step]? {
    guard let installation, let directory = installation.dataDirectory, invocation[RestoreFlags.walDirectory].isEmpty,
      let stop = installation.stopControlPlaneCommand ?? installation.stopCommand,
      let moveAside = installation.commandToMoveDataAside(suffix: "before-\(clusterID)")
    else { return nil }
    let startControlPlane = installation.startControlPlaneCommand
    let stopText =
      if startControlPlane != nil { "stop the control plane, and wait until it has exited" } else if hasKubernetesData {
        "stop etcd, after stopping all Kubernetes API servers"
      } else { "stop etcd" }
    var steps = [Step(text: "On every member's machine, \(stopText).", commands: [stop])]
    if !otherNames.isEmpty {
      steps.append(Step(text: "Copy \(restore.snapshot) to every member's machine."))
    }
    // The steps have the same numbers on every machine.
    for member in restore.initialMembers {
      let name = member.name
      if isRestored, name == restore.name {
        steps.append(stepStartingOwnMember(installation, in: directory, after: moveAside))
        continue
      }
      let restoration = etch(command(restoring: name, into: path(directory, for: name)))
      var other = installation
      other.dataDirectory = path(directory, for: name)
      // A member that has lost its data has nothing to move, and the restore refuses a directory that still has data.
      let line = other.commandToMoveDataAside(suffix: "before-\(clusterID)")?.followed(by: restoration)
      steps.append(
        Step(
          text: "On \(name), move any old data aside, restore the snapshot, and start etcd.",
          commands: line.map { [installation.restrict($0.onSuccess(installation.startCommand), to: member)] } ?? []))
    }
    if hasAlarm { steps.append(Self.alarmStep) }
    let localCheck = etch("\(invocation.session.connection.localArgument ?? "--local") \(check)")
    let text =
      startControlPlane == nil
      ? "Check that the restored cluster is running.\(afterCheckText)"
      : "On every member's machine, check that the restored cluster is running, and start the control plane. Then take a new backup."
    return steps + [Step(text: text, commands: [localCheck.onSuccess(startControlPlane)])]
  }

  /// The data is moved, because a changed path would be lost when a tool such as kubeadm rewrites the configuration.
  private func stepStartingOwnMember(
    _ installation: Installation, in directory: String, after moveAside: SuggestedCommand
  )
    -> Step
  {
    if isInPlace {
      return Step(
        text: "On \(restore.name), which is now restored, start etcd.",
        commands: [installation.startCommand].compactMap(\.self))
    }
    let member = "\(PosixDisk.withoutLinks(restore.folder))/member"
    var move = SuggestedCommand.asRoot("mkdir -p \(directory)").onSuccess(.asRoot("mv \(member) \(directory)"))
    if !Self.belongsToRoot(directory), PeekedFile.isDirectory(directory) {
      move = move.onSuccess(.asRoot("chown -R --reference \(directory) \("\(directory)/member")"))
    }
    return Step(
      text: "On \(restore.name), which reads only \(directory), move the restored data there, and start etcd.",
      commands: [moveAside.followed(by: move).onSuccess(installation.startCommand)])
  }

  private func etch(_ arguments: SuggestedCommand) -> SuggestedCommand {
    .asRoot("\(invocation.session.executablePath) \(arguments)")
  }

  // MARK: For any installation

  private func generalSteps(hasAlarm: Bool) -> [Step] {
    let directory = PosixDisk.withoutLinks(restore.folder)
    let servers = hasKubernetesData ? "Kubernetes API servers and old members" : "old members"
    var steps = [Step(text: "Stop any \(servers) that are still running.")]
    if !otherNames.isEmpty {
      steps.append(
        Step(
          text: """
            Copy the snapshot to each member that is not restored yet, and restore it there. Check that every restore \
            prints the cluster ID \(clusterID).
            """,
          commands: otherNames.map {
            command(restoring: $0, into: path(invocation[RestoreFlags.dataDirectory], for: $0))
          }))
    }
    if Self.belongsToRoot("\(directory)/member") {
      let wal = invocation[RestoreFlags.walDirectory]
      let chown: SuggestedCommand = "chown -R USER: \(arguments: wal.isEmpty ? [directory] : [directory, wal])"
      steps.append(Step(text: "The restored files belong to root. If etcd runs as another user, run `\(chown.text)`."))
    }
    let flag: SuggestedCommand = "--data-dir \(directory)"
    var start = """
      Start \(restore.name) with its usual flags and `\(flag.text)`. In a container or static pod, keep the flag as it \
      is, and mount \(directory) there instead (the volume's hostPath), or etcd will start without data.
      """
    if !otherNames.isEmpty {
      let quorum = restore.initialMembers.count / 2 + 1
      start += " Then start the others right away: the cluster does not respond until \(quorum) members are up."
    }
    steps.append(Step(text: start))
    if hasAlarm { steps.append(Self.alarmStep) }
    return steps + [
      Step(
        text:
          "Check that the restored cluster is running, adding your connection flags to this command.\(afterCheckText)",
        commands: [.system("etch \(check)")]
      )
    ]
  }

  private static let alarmStep = Step(text: "Clear the snapshot's alarm, as described in the warning above.")

  /// Only members that were restored from this snapshot have its cluster ID, unless the user chose the token.
  private var check: SuggestedCommand {
    let conditions = [
      "cluster(id)=\(clusterID)", "and", "cluster(revision)>\(revision - 1)", "and", "cluster(health)=healthy",
    ]
    return "assert \(arguments: conditions) --within 2m"
  }

  private var afterCheckText: String {
    guard hasKubernetesData else { return " Then take a new backup." }
    return " Only then start the API servers, restart the controller managers and schedulers, and take a new backup."
  }

  /// The command that was just run, for any member.
  ///
  /// - Parameter directory: empty for the default.
  private func command(restoring name: String, into directory: String) -> SuggestedCommand {
    var arguments = ["--member", name]
    let wal = path(invocation[RestoreFlags.walDirectory], for: name)
    for (flag, value) in [(RestoreFlags.dataDirectory, directory), (RestoreFlags.walDirectory, wal)]
    where !value.isEmpty {
      arguments += [flag.spelling, value]
    }
    // Another machine might assume other names.
    if members?.hasAssumedNames ?? true {
      arguments += [RestoreFlags.cluster.spelling, restore.initialMembers.flagValue]
    }
    if let token = invocation.given(RestoreFlags.clusterToken) {
      arguments += [RestoreFlags.clusterToken.spelling, token]
    }
    if restore.revisionBump != (hasKubernetesData ? Self.kubernetesRevisionBump : 0) {
      arguments += [RestoreFlags.revisionBump.spelling, "\(restore.revisionBump)"]
      if restore.revisionBump > 0 { arguments.append(RestoreFlags.marksCompacted.spelling) }
    }
    if invocation[RestoreFlags.skipsHash] { arguments.append(RestoreFlags.skipsHash.spelling) }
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
