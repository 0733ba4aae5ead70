import Keyspace
import Diagnosis
import DiskIO
import EtcdAPI
import Platform

// The manual steps that `snapshot restore --member` prints. They assume that all members are installed in the same way.
extension GuidedRestore {
  /// Prints the steps. `isRestored` is false in a dry run, or if this member's old data has prevented its restore.
  func showProcedure(isRestored: Bool, hasAlarm: Bool) {
    if installation?.distribution != nil { return }  // A distribution such as k3s has its own procedure.
    if hasWritesSinceRestore {
      // Omit the usual steps, because their final check would always pass: the cluster already has the restored ID.
      return invocation.inform(
        """
        \(restore.name) has already been restored from this snapshot, and clients have written since. To finish that \
        restore, ask on the remaining members' machines. To discard the writes, ask for new steps:
        """, run: [commandToRestoreAgain])
    }
    for note in dataNotes + memberNotes { invocation.inform(note) }
    invocation.inform(
      isRestored ? "Remaining steps (skip those that you have done):" : "Nothing was changed. To restore the cluster:")
    let usesNewDirectories = isRestored && installedDirectory == nil
    var steps = usesNewDirectories ? stepsForNewDirectories : stepsInPlace
    if hasAlarm { steps.append(ManualStep(text: "Clear the snapshot's alarm, as described in the warning above.")) }
    invocation.show(steps + finalSteps)
  }

  var commandToRestoreAgain: SuggestedCommand {
    invocation.etchAsRoot(
      "\(command(restoring: restore.name, into: configuredData.path)) \(arguments: flagsToRestoreAgain) --dry-run")
  }

  /// The data directory in this machine's etcd configuration; nil if there is none, or if `--wal-dir` is specified.
  private var installedDirectory: String? {
    invocation[RestoreFlags.walDirectory].isEmpty ? installation?.dataDirectory : nil
  }

  /// The settings to add if the member has a non-loopback peer URL but this machine configures none; otherwise nil.
  var missingSettings: JoinSettings? {
    guard let installation, let ownMember, ownMember.peerURLs.contains(where: { !ClusterIdentity.isLocal($0) }),
      installation.settings["listen-peer-urls"] == nil, installation.settings["initial-advertise-peer-urls"] == nil
    else { return nil }
    let oldMembers = invocation.session.localNodes.storedMembers(in: restore.snapshot)
    return JoinSettings(forRestored: ownMember, from: oldMembers, on: installation)
  }

  private var hasExplicitMemberList: Bool { members == nil }  // Specified with `--initial-cluster`.
  private var otherMembers: [InitialMember] { restore.initialMembers.filter { $0 != ownMember } }
  private var everyMachine: String { otherMembers.isEmpty ? restore.name : "every member's machine" }
  private var controlPlaneCommands: [SuggestedCommand] { installation?.startControlPlaneCommands ?? [] }

  private var dataNotes: [String] {
    var notes = (contents?.deletions ?? []).map { "note: \($0.namespaceText)" }
    if let installedDirectory, data.installation == nil {  // The user has named a directory that etcd doesn't use.
      notes.append("note: etcd reads only \(installedDirectory), so these steps restore into that directory")
    }
    if restore.revisionBump > 0 {
      return notes + ["The revision jumps to \(revision), so that clients reload their caches."]
    }
    // Without an installation to inspect, an earlier restore of this snapshot can't be detected. It would have the same
    // cluster ID, so advise a new token.
    if installation == nil, !invocation.isGiven(RestoreFlags.clusterToken) {
      notes.append(
        "If a cluster has already run from this snapshot, keep its members out with a new --initial-cluster-token.")
    }
    return notes + [
      """
      The data goes back to revision \(revision), so restart all clients that watch keys, or restore with \
      `--bump-revision 1000000000 --mark-compacted`.
      """
    ]
  }

  private var memberNotes: [String] {
    guard let members else { return [] }
    let omitted = members.omitted.map { member in
      let subject = member.name.isEmpty ? "The unstarted member" : "The learner \(member.name)"
      let urls = member.peerUrls.joined(separator: ",")
      return "\(subject) at \(urls) is not in the new cluster. If you still need it, use `member add` afterwards."
    }
    // Ask the user to check the URLs, because etcd 3.5.1 to 3.5.19 don't record a changed peer URL in their snapshots.
    return omitted + ["If a member below is lost or its URL is out of date, use --initial-cluster."]
  }

  /// The steps to restore into the existing data directories. Apart from missing settings, every machine prints the
  /// same list, including the steps that are already done.
  private var stepsInPlace: [ManualStep] {
    var steps: [ManualStep] = []
    if let missingSettings { steps.append(missingSettings.step(on: restore.name)) }
    if !otherMembers.isEmpty { steps.append(ManualStep(text: "Copy \(restore.snapshot) to every member's machine.")) }
    var programs = hasKubernetesData ? "etcd, after stopping all Kubernetes API servers" : "etcd"
    if !controlPlaneCommands.isEmpty { programs = "the control plane" }
    let others = hasExplicitMemberList ? " Stop all other old members too." : ""
    steps.append(
      ManualStep(
        text: "On \(everyMachine), stop \(programs).\(others)", commands: installation?.stopCommandsForRestore ?? []))
    for member in restore.initialMembers {
      let directory = installedDirectory == nil ? path(restore.folder, for: member.name) : ""
      var line = command(restoring: member.name, into: directory, movesOldData: true)
      // Repeat the user's `--local=FILE`. A bare `--local` is not needed, because a restore searches the usual places.
      if let local = invocation.session.connection.localArgument, local != "--local" { line = "\(local) \(line)" }
      steps.append(ManualStep(text: "On \(member.text), restore.", commands: [invocation.etchAsRoot(line)]))
    }
    return steps + [ManualStep(text: "On \(everyMachine), start etcd.", commands: installation?.startCommands ?? [])]
  }

  private var stepsForNewDirectories: [ManualStep] {
    let directory = PosixDisk.resolvingSymlinks(restore.folder)
    let servers = hasKubernetesData ? "Kubernetes API servers and old members" : "old members"
    var steps = [ManualStep(text: "Stop any \(servers) that are still running.")]
    for member in otherMembers {
      let line = command(restoring: member.name, into: path(invocation[RestoreFlags.dataDirectory], for: member.name))
      steps.append(ManualStep(text: "On \(member.text), restore a copy of the snapshot.", commands: [line]))
    }
    if Self.belongsToRoot("\(directory)/member") {
      let wal = invocation[RestoreFlags.walDirectory]
      let chown: SuggestedCommand = "chown -R USER: \(arguments: wal.isEmpty ? [directory] : [directory, wal])"
      steps.append(
        ManualStep(text: "The restored files belong to root. If etcd runs as another user, run `\(chown.text)`."))
    }
    let flag: SuggestedCommand = "--data-dir \(directory)"
    var start = """
      Start \(ownMember?.text ?? restore.name) with its usual flags and `\(flag.text)`. In a container or static pod, \
      keep the flag as it is, and mount \(directory) there instead (the volume's hostPath), or etcd will start without \
      data.
      """
    if !otherMembers.isEmpty {
      let quorum = restore.initialMembers.count / 2 + 1
      start += " Then start the others right away: the cluster does not respond until \(quorum) members are up."
    }
    return steps + [ManualStep(text: start)]
  }

  private var finalSteps: [ManualStep] {
    // The check includes the cluster ID. Unless the user chose the token, only members from this snapshot have that ID.
    let conditions = [
      "cluster(id)=\(memberText(clusterID))", "and", "cluster(revision)>\(revision - 1)", "and",
      "cluster(health)=healthy",
    ]
    let check: SuggestedCommand = "assert \(arguments: conditions) --within 2m"
    var steps: [ManualStep]
    if installation == nil {
      steps = [
        ManualStep(text: "Check the cluster, adding your connection flags.", commands: [.system("etch \(check)")])
      ]
    } else {
      let line = invocation.etchAsRoot("\(invocation.session.connection.localArgument ?? "--local") \(check)")
      steps = [ManualStep(text: "On any member's machine, check the cluster.", commands: [line])]
    }
    if !controlPlaneCommands.isEmpty {
      steps.append(
        ManualStep(
          text: "On \(everyMachine), start the control plane if the check passed.", commands: controlPlaneCommands))
    } else if hasKubernetesData {
      steps.append(ManualStep(text: "Start the API servers, and restart the controller managers and schedulers."))
    }
    let addition = otherMembers.isEmpty ? " To add members, use `member add NAME URL --wait`." : ""
    return steps + [ManualStep(text: "Take a new backup.\(addition)")]
  }

  /// The current `snapshot restore` command, adapted to the member `name`. An empty `directory` omits `--data-dir`.
  private func command(restoring name: String, into directory: String, movesOldData: Bool = false) -> SuggestedCommand {
    // To keep the command short, omit --member where --move-old-data infers it from a one-member --initial-cluster.
    let isNameImplied = movesOldData && hasExplicitMemberList && otherMembers.isEmpty
    var arguments = isNameImplied ? [] : ["--member", name]
    let wal = path(invocation[RestoreFlags.walDirectory], for: name)
    for (flag, value) in [(RestoreFlags.dataDirectory, directory), (RestoreFlags.walDirectory, wal)]
    where !value.isEmpty {
      arguments += [flag.spelling, value]
    }
    let isClusterImplied = members?.areSameEverywhere ?? false
    if !isClusterImplied { arguments += [RestoreFlags.cluster.spelling, restore.initialMembers.flagValue] }
    if let token = invocation.given(RestoreFlags.clusterToken) {
      arguments += [RestoreFlags.clusterToken.spelling, token]
    }
    let defaultBump = hasKubernetesData ? Self.kubernetesRevisionBump : 0
    if restore.revisionBump != defaultBump {
      arguments += [RestoreFlags.revisionBump.spelling, "\(restore.revisionBump)"]
      if restore.revisionBump > 0 { arguments.append(RestoreFlags.marksCompacted.spelling) }
    }
    if invocation[RestoreFlags.skipsHash] { arguments.append(RestoreFlags.skipsHash.spelling) }
    if movesOldData { arguments.append(RestoreFlags.movesOldData.spelling) }
    let file = restore.snapshot.hasPrefix("-") ? "./\(restore.snapshot)" : restore.snapshot
    return "snapshot restore \(file) \(arguments: arguments)"
  }

  /// Guesses another member's path, by replacing this member's name in `ownPath` with `name`.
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
