import Crypto
import Diagnosis
import EtcdAPI
import ShellCore
import ShellLanguage

/// Implements `snapshot restore --member`. Settings that no flag specifies are derived from the snapshot.
struct GuidedRestore {
  /// The `--bump-revision` that etcd's recovery guide recommends. It covers a week of 1,500 writes per second.
  static let kubernetesRevisionBump: Int64 = 1_000_000_000

  let invocation: Invocation
  private(set) var restore: SnapshotRestore
  let contents: SnapshotFile.KubernetesContents?
  let snapshotRevision: Int64
  /// The members found in the snapshot, or nil if `--initial-cluster` lists the members.
  private(set) var members: RestoredMembers?
  /// This machine's etcd installation, if it is configured for the member being restored.
  private(set) var installation: Installation?
  /// The data in the directory to restore into.
  let data: MemberData

  /// - Parameters:
  ///   - requested: the settings from the flags.
  ///   - configured: the member that is installed on this machine.
  init(completing requested: SnapshotRestore, on configured: Installation?, for invocation: Invocation) throws {
    let file = SnapshotFile(path: requested.snapshot)
    self.invocation = invocation
    restore = requested
    data = MemberData(at: requested.folder, on: configured)
    snapshotRevision = try file.revision()
    contents = try file.kubernetesContents()
    if !invocation.isGiven(RestoreFlags.cluster) {
      let snapshotMembers = try RestoredMembers(
        invocation.session.localNodes.members(file.path), for: requested, on: configured)
      members = snapshotMembers
      restore.initialMembers = snapshotMembers.voters
    }
    if let configured, try appliesToMember(configured) { installation = configured }
    let fingerprint = try file.fingerprint()
    guard hasKubernetesData, !invocation.isGiven(RestoreFlags.revisionBump) else {
      setRevisionBump(requested.revisionBump, fingerprint)
      return
    }
    setRevisionBump(Self.kubernetesRevisionBump, fingerprint)
    // After an earlier restore, the default bump may be too small. All members need the same bump, so raise it only for
    // the printed instructions, which pass it to every member, and never while replacing this member's data.
    let replacesData = invocation[RestoreFlags.movesOldData] && !invocation[RestoreFlags.dryRun]
    guard data.hasEverExisted, !replacesData else { return }
    // If this member was just restored, `required` exceeds the bump of that restore by `kubernetesRevisionBump`. Try
    // the lower bump first, and keep it if the data matches, so that a repeated command prints the same steps.
    let required = requiredRevisionBump
    setRevisionBump(max(Self.kubernetesRevisionBump, required - Self.kubernetesRevisionBump), fingerprint)
    if !isAlreadyRestored { setRevisionBump(required, fingerprint) }
  }

  private mutating func setRevisionBump(_ bump: Int64, _ fingerprint: [UInt8]) {
    restore.revisionBump = bump
    if invocation.isGiven(RestoreFlags.clusterToken) { return }
    // Derive the token from the snapshot and the bump, so that members that differ in either can't form a cluster.
    let digest = SHA256.hash(data: fingerprint + Array(" \(bump)".utf8))
    restore.clusterToken = "restored-\(digest.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) })"
  }

  var hasKubernetesData: Bool { contents != nil }
  var clusterID: UInt64 { invocation.session.localNodes.clusterID(restore) }
  var revision: Int64 { snapshotRevision + restore.revisionBump }

  /// The data directory that the member is configured with. It may differ from the directory to restore into.
  var configuredData: MemberData { MemberData(at: installation?.dataDirectory ?? data.path, on: nil) }

  var isAlreadyRestored: Bool { state(of: data) != .notRestored }

  /// True if an identical restore was made before, and its cluster has accepted writes. Repeating the restore would
  /// create members with the same IDs but different data.
  var hasWritesSinceRestore: Bool {
    ([data, configuredData] + configuredData.oldCopies).contains { state(of: $0) == .changedSinceRestore }
  }

  private enum DataState { case notRestored, restored, changedSinceRestore }

  /// Whether `data` is from an identical restore, and if so, whether keys, users or roles have changed since.
  private func state(of data: MemberData) -> DataState {
    let database = SnapshotFile(path: data.databasePath)
    // A matching cluster ID proves a restore only if the restore creates new IDs.
    guard data.header?.clusterID == clusterID, !invocation.session.localNodes.reusesIDs(restore),
      let current = try? database.revision(), current >= revision
    else { return .notRestored }
    if current > revision { return .changedSinceRestore }
    let hasSameAuth = (try? database.authRevision()) == (try? SnapshotFile(path: restore.snapshot).authRevision())
    return hasSameAuth ? .restored : .changedSinceRestore
  }

  /// The flags that make a second restore of the snapshot differ from the first: a new token if the bump is 0 or is
  /// already the required one, and otherwise the required bump.
  var flagsToRestoreAgain: [String] {
    if restore.revisionBump == 0 || restore.revisionBump == requiredRevisionBump {
      return [RestoreFlags.clusterToken.spelling, "after-\(memberText(clusterID).prefix(8))"]
    }
    return [RestoreFlags.revisionBump.spelling, "\(requiredRevisionBump)", RestoreFlags.marksCompacted.spelling]
  }

  /// Warns about omitted voters, a changed peer URL, and a revision bump that is too small.
  func warnOfProblems() throws(ShellError) {
    let session = invocation.session
    if let distribution = installation?.distribution { invocation.inform("note: \(distribution.restoreAdvice)") }
    if let all = members?.allVoters {
      let missing = all.filter { !restore.initialMembers.contains($0) }.flatMap(\.peerURLs).joined(separator: ", ")
      try session.warn(
        Warning(
          "the restored cluster omits the voting member at \(missing), which seems never to have started",
          cause: "the snapshot has no name for it, but etcd 3.5.1 to 3.5.19 never record the names of added members",
          remedy: "if it did start, restore every member with `--initial-cluster \(all.flagValue)`"))
    }
    if let installation, !installation.peerURLs.isEmpty, let own = ownMember,
      Set(installation.peerURLs).isDisjoint(with: own.peerURLs)
    {
      try session.warn(
        Warning(
          "\(own.text) is configured with another peer URL, \(installation.peerURLs.joined(separator: ","))",
          remedy: "if the addresses have changed, restore every member with `--initial-cluster NAME=PEER-URL,…`"))
    }
    if hasKubernetesData, restore.revisionBump > 0, !isAlreadyRestored, let reached = configuredRevision,
      reached >= snapshotRevision + restore.revisionBump
    {
      try session.warn(
        Warning(
          "\(restore.name) has already reached revision \(reached), so Kubernetes would see the revision go back",
          remedy: "restore every member with `--bump-revision \(requiredRevisionBump) --mark-compacted`"))
    }
  }

  var ownMember: InitialMember? { restore.initialMembers.first { $0.name == restore.name } }

  /// Whether the installation is for the member being restored. Throws if the command was meant for another machine.
  private func appliesToMember(_ configured: Installation) throws(ShellError) -> Bool {
    if configured.describes(name: restore.name, peerURLs: ownMember?.peerURLs ?? []) { return true }
    if configured.hasDataDirectory(restore.folder),
      let other = restore.initialMembers.first(where: { configured.hasAddress(among: $0.peerURLs) })
    {
      throw ShellError(
        "\(restore.folder) is the data directory of \(other.name), not of \(restore.name)",
        remedy: "run this command on the machine of \(restore.name), or use `--member \(other.name)` here")
    }
    // Assume that a Kubernetes snapshot belongs to this machine's distribution, such as k3s, whatever the name.
    return configured.distribution != nil && hasKubernetesData
  }

  private var configuredRevision: Int64? { try? SnapshotFile(path: configuredData.databasePath).revision() }

  /// The bump that the member's data calls for: `kubernetesRevisionBump`, plus the estimated bumps of earlier restores.
  private var requiredRevisionBump: Int64 {
    let step = Self.kubernetesRevisionBump
    let revisionsSinceSnapshot = max(0, (configuredRevision ?? 0) - snapshotRevision)
    let earlierBumpCount = (revisionsSinceSnapshot + step / 2) / step  // Rounded to the nearest step.
    return (earlierBumpCount + 1) * step
  }
}
