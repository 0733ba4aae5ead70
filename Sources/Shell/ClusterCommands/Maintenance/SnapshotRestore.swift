import Diagnosis
import DiskIO
import Essentials
import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  package static let snapshotRestore = Command(
    "snapshot restore", group: .maintenance, summary: "Restores a snapshot into a new data directory",
    parameters: [Parameter("file", .file)],
    flags: RestoreFlags.all,
    details: """
      Creates the data directory for one member of a new cluster. Either etcd or etch can then run on that directory.
      To restore a cluster, run this command on each machine with the same snapshot and `--member NAME`. It does not
      need a running server, and never overwrites a data directory. See `help recovery` for the whole procedure.

      Begin with `snapshot restore backup.db --member NAME --dry-run` on a member's machine. This prints the commands
      that stop, restore, start and check the cluster. etch takes the data directory from the machine's configuration or
      --data-dir, and the names and peer URLs from the snapshot or --initial-cluster.

      The printed commands use --move-old-data, which is safe to repeat. It refuses data that is in use or belongs to
      another member. The cluster gets new IDs, so members with old data can't join.

      Clients that use watches may have seen revisions that are newer than the snapshot. If you have such clients, pass
      `--bump-revision 1000000000 --mark-compacted`. These flags keep the revision from going backwards and force the
      clients to restart their watches. For Kubernetes data, --member implies them unless you pass `--bump-revision 0`.
      """,
    examples: ["snapshot save backup.db", "snapshot restore backup.db --member default --data-dir restored.etcd"],
    effects: .writesFiles, except: { .writesFiles.when($0.flags[RestoreFlags.dryRun]) }, place: .offline,
    arityMessage: "snapshot restore requires exactly one argument",
    optionsType: RestoreOptions.self
  ) { invocation in
    let installation = await invocation.session.connection.installationOnThisMachine()
    try await invocation.cancellingOnSignal { try await restoreSnapshot(on: installation, invocation) }
  }
}

enum RestoreFlags {
  static let defaultPeerURL = "http://localhost:2380"

  static let member = Flag.text("member", "the member to restore, using the names and peer URLs in the snapshot")
  static let dataDirectory = Flag.file(
    "data-dir", "the data directory to create; defaults to the member's name followed by .etcd")
  static let walDirectory = Flag.file("wal-dir", "write the WAL to this directory instead of the data directory")
  static let name = Flag.text("name", default: "default", "the name of the restored member")
  static let cluster = Flag.text(
    "initial-cluster", default: "default=\(defaultPeerURL)",
    "the members of the new cluster, as NAME=PEER-URL,NAME=PEER-URL")
  static let clusterToken = Flag.text(
    "initial-cluster-token", default: "etcd-cluster",
    "a token that distinguishes the new cluster from other clusters with the same peer URLs")
  static let peerURLs = Flag.text(
    "initial-advertise-peer-urls", default: defaultPeerURL,
    "comma-separated peer URLs of the restored member")
  static let skipsHash = Flag.bool(
    "skip-hash-check", "do not verify the checksum; required for a db file copied from a data directory")

  static let revisionBump = Flag.integer(
    "bump-revision", "increase the restored revision by this amount; requires --mark-compacted")
  static let marksCompacted = Flag.bool(
    "mark-compacted", "mark all earlier revisions as compacted; requires --bump-revision")
  static let mapSize = Flag.ignored("initial-memory-map-size", of: "etcdutl")

  static let movesOldData = Flag.bool(
    MemberData.flagName, "restore into the stopped member's data directory, and keep its old data")

  static let dryRun = DryRun.described(
    "check the snapshot, and with --member print the steps, without changing anything")

  static let all = Flag.list(
    member, dataDirectory, dryRun, movesOldData, walDirectory, name, cluster, clusterToken, peerURLs, skipsHash,
    revisionBump, marksCompacted, mapSize)
}

private func restoreSnapshot(on installation: Installation?, _ invocation: Invocation) async throws {
  invocation.informOfMoveToEtcdutl("Deprecated: Use `etcdutl snapshot restore` instead.")
  // The options are parsed here, because the deprecation notice must be printed before any usage error.
  let options = try RestoreOptions(invocation)
  var restoration = options.restoration
  let isDryRun = invocation[RestoreFlags.dryRun]
  let defaultsToConfiguredDirectory = options.isGuided && (options.movesOldData || isDryRun)
  if defaultsToConfiguredDirectory, !invocation.isGiven(RestoreFlags.dataDirectory) {
    restoration.folder = try MemberData.configuredPath(
      in: installation, remedy: "run this command as root on the member's machine, or pass --data-dir")
  }
  let file = SnapshotFile(path: restoration.snapshot)
  do {
    try file.check(skippingHash: invocation[RestoreFlags.skipsHash])
    try checkWAL(beside: restoration.snapshot, invocation)
    var guide: GuidedRestore?
    if options.isGuided {
      guide = try GuidedRestore(completing: restoration, on: installation, for: invocation)
    }
    if let guide { restoration = guide.restore }
    if let warning = warningAboutDefaults(in: restoration, invocation) { try invocation.warn(warning) }
    try guide?.warnOfProblems()
    // Ignore errors, because an unreadable alarm must not prevent the restore.
    let alarms = (try? file.alarms()) ?? []
    for warning in warnings(about: alarms) { try invocation.warn(warning) }
    try await guide?.warnOfRunningMembers()
    if isDryRun {
      invocation.report(["folder": .text(restoration.folder)]) {}
      guard let guide else { return invocation.inform("nothing was changed; add `--member NAME` to see the steps") }
      return guide.showProcedure(isRestored: false, hasAlarm: !alarms.isEmpty)
    }
    if let guide, options.movesOldData { return try await guide.replaceOldData() }
    let data = MemberData(at: restoration.folder, on: installation)
    try checkNoMemberUses(data)
    // If etcd runs as its own user, create the directory first, so that it belongs to that user.
    if guide != nil, data.installation?.user != nil, !data.exists { try data.create(data.path) }
    do {
      invocation.report(restoration, as: try invocation.session.localNodes.restore(restoration))
    } catch {
      // With --member, print the steps that move old data aside, if the directory has held data or is the parent of the
      // configured data directory. The steps support neither --wal-dir nor distributions such as k3s.
      guard let guide, data.hasEverExisted || guide.configuredData.isDirectChild(of: data.path),
        guide.installation?.distribution == nil, !invocation.isGiven(RestoreFlags.walDirectory)
      else { throw error }
      var refusal = ShellError(any: error)
      guide.showProcedure(isRestored: false, hasAlarm: !alarms.isEmpty)
      // The steps are enough for a person. A script also gets an error message.
      if invocation.personReadsMessages { throw ExitAfterReport(status: refusal.status, summary: refusal) }
      refusal.remedy = "follow the steps above"
      refusal.commands = []
      throw refusal
    }
    guide?.showProcedure(isRestored: true, hasAlarm: !alarms.isEmpty)
  } catch let error as DiskError {
    // Convert to a general error, because etcdctl exits with status 1 here, unlike for other file errors.
    throw ShellError(error.description, remedy: error.remedy)
  } catch let error as EtcdError {
    throw ShellError(error)
  }
}

/// Refuses a data directory's database file if it lacks writes that are in the WAL. etcd's programs restore it anyway.
private func checkWAL(beside file: String, _ invocation: Invocation) throws(ShellError) {
  guard let directory = invocation.session.localNodes.directoryWithNewerWAL(file) else { return }
  let problem = "the WAL in \(directory) has newer entries than \(file), so the restore would lack the latest writes"
  let remedy = "to include them, save a snapshot of the data directory, and restore that instead"
  let save = SuggestedCommand.system("etch --from-snapshot \(directory) snapshot save latest.db")
  guard invocation.conventions.checksBackups else {
    return try invocation.session.notePossibleMistake(Warning(problem, remedy: remedy, run: [save]))
  }
  throw ShellError(
    problem, remedy: "to restore the file alone, copy it out of the data directory first; \(remedy)",
    run: [save] + invocation.correctedLines(replacing: [0: Data("latest.db".utf8)]))
}

/// Throws if a member is still running although its files were moved away, which the restore's lock check would miss.
private func checkNoMemberUses(_ data: MemberData) throws(ShellError) {
  guard !data.exists, data.isInUse else { return }
  throw ShellError(
    "cannot restore into \(data.path)",
    cause: "a member is still running with this data directory, although its files have been moved",
    remedy: "stop the member, and try again when it has exited", run: data.installation?.stopCommands ?? [])
}

private func warnings(about alarms: Set<AlarmType>) -> [String] {
  var warnings: [String] = []
  if alarms.contains(.nospace) {
    warnings.append(
      """
      the snapshot contains a NOSPACE alarm, so the restored cluster will refuse writes. Once it is running, use \
      `alarm disarm`, or etch's `fix nospace` if the database is still close to its quota
      """)
  }
  if alarms.contains(.corrupt) {
    warnings.append(
      """
      the snapshot contains a CORRUPT alarm, so its data may be wrong, and the restored cluster will refuse writes. \
      Prefer a snapshot from before the corruption. If you trust this data, use `alarm disarm` once the cluster is \
      running
      """)
  }
  return warnings
}

/// A warning if etcdutl's defaults give an unreachable peer URL or reuse the old IDs. It is not an error, because
/// scripts rely on these defaults.
private func warningAboutDefaults(in restore: SnapshotRestore, _ invocation: Invocation) -> String? {
  let defaultURL = RestoreFlags.defaultPeerURL
  if restore.initialMembers.flatMap(\.peerURLs) == [defaultURL] {
    let oldMembers = (try? invocation.session.localNodes.members(restore.snapshot).members) ?? []
    // Don't warn if the snapshot is from a standalone server with the default settings, which has no peers.
    if oldMembers.allSatisfy({ $0.peerUrls == [defaultURL] }) { return nil }
    if !invocation.isGiven(RestoreFlags.cluster), invocation.restoredMember == nil {
      let names = Set(oldMembers.map { $0.name.isEmpty ? $0.host : $0.name }).sorted().joined(separator: ", ")
      return """
        the restored cluster has one member with the peer URL \(defaultURL), which other machines can't reach. etcd \
        keeps this URL regardless of its flags, so correct it with `member update` before you add a member. To keep \
        the snapshot's members (\(names)) instead, restore with `--member NAME`
        """
    }
  }
  guard invocation.session.localNodes.reusesIDs(restore) else { return nil }
  return """
    the restored cluster has the same IDs as the old one, so a member that starts with its old data can join it and \
    cause an outage. To get new IDs, restore every member with a new --initial-cluster-token, or with just `--member \
    NAME`
    """
}

private struct RestoreOptions: CommandOptions {
  let restoration: SnapshotRestore
  /// Whether a member was selected, as with `--member`. etch then completes the settings and prints the next steps.
  let isGuided: Bool
  let movesOldData: Bool

  init(_ arguments: some Arguments) throws {
    isGuided = arguments.restoredMember != nil
    movesOldData = arguments[RestoreFlags.movesOldData]
    if arguments.conventions.needsDataDirectory { try arguments.require(RestoreFlags.dataDirectory) }
    // Refuse an empty --data-dir only with --member. Otherwise an empty value selects the default, as in etcdutl.
    if isGuided, arguments.given(RestoreFlags.dataDirectory) == "" {
      throw ShellError.badArguments(
        "--data-dir requires a path, but its value is empty", remedy: "specify the data directory to create",
        at: arguments.word(of: RestoreFlags.dataDirectory))
    }
    if movesOldData && (!isGuided || arguments.isGiven(RestoreFlags.walDirectory)) {
      throw ShellError.badArguments(
        "--\(MemberData.flagName) requires --member, and cannot be combined with --wal-dir",
        remedy: "pass `--member NAME`, or move the old data yourself")
    }
    let path = arguments.words[0].text
    let name = arguments.restoredMember ?? arguments[RestoreFlags.name]
    let folder = arguments[RestoreFlags.dataDirectory].isEmpty ? "\(name).etcd" : arguments[RestoreFlags.dataDirectory]
    let walDirectory =
      arguments[RestoreFlags.walDirectory].isEmpty ? "\(folder)/member/wal" : arguments[RestoreFlags.walDirectory]
    let members = try initialMembers(name, arguments)
    let revisionBump = try arguments.count(RestoreFlags.revisionBump)
    guard arguments[RestoreFlags.marksCompacted] == (revisionBump > 0) else {
      throw ShellError.badArguments(
        "--mark-compacted required if --bump-revision > 0", remedy: "use --bump-revision and --mark-compacted together",
        at: arguments.word(of: RestoreFlags.revisionBump) ?? arguments.word(of: RestoreFlags.marksCompacted))
    }
    restoration = SnapshotRestore(
      snapshot: path, folder: folder, walDirectory: walDirectory, name: name, initialMembers: members,
      clusterToken: arguments[RestoreFlags.clusterToken], revisionBump: revisionBump)
  }
}

/// The members in `--initial-cluster`, checked by etcd's rules; empty if the snapshot is to provide them.
private func initialMembers(_ name: String, _ arguments: some Arguments) throws(ShellError) -> [InitialMember] {
  let isGuided = arguments.restoredMember != nil
  if isGuided {
    for flag in [RestoreFlags.name, RestoreFlags.peerURLs] where arguments.isGiven(flag) {
      throw .badArguments(
        "--member cannot be combined with --\(flag.flag.name)",
        remedy: "omit --\(flag.flag.name); to change names or peer URLs, list all members with --initial-cluster",
        at: arguments.word(of: flag))
    }
    if !arguments.isGiven(RestoreFlags.cluster) { return [] }
  }
  var flagBeingChecked = RestoreFlags.peerURLs
  do throws(EtcdError) {
    let advertised = arguments[RestoreFlags.peerURLs].split(separator: ",", omittingEmptySubsequences: false)
    var ownURLs = try EtcdURL.peerURLs(advertised)
    flagBeingChecked = RestoreFlags.cluster
    let cluster = try InitialCluster(arguments[RestoreFlags.cluster])
    if isGuided, let member = cluster.initialMembers.first(where: { $0.name == name }) {
      ownURLs = try EtcdURL.peerURLs(member.peerURLs)
    }
    try cluster.check(name, advertising: ownURLs)
    return cluster.initialMembers
  } catch {
    throw ShellError(
      error.message, remedy: error.remedy, run: error.commands,
      at: arguments.word(of: flagBeingChecked))
  }
}

extension Arguments {
  /// The member to restore: the value of `--member` or, with `--move-old-data`, the only member in `--initial-cluster`.
  fileprivate var restoredMember: String? {
    if let name = given(RestoreFlags.member) { return name }
    guard self[RestoreFlags.movesOldData], !isGiven(RestoreFlags.name), !isGiven(RestoreFlags.peerURLs),
      let text = given(RestoreFlags.cluster), let members = try? InitialCluster(text).initialMembers, members.count == 1
    else { return nil }
    return members[0].name
  }
}

extension Invocation {
  func report(_ restore: SnapshotRestore, as identity: LocalNodes.RestoredIdentity, saying sentence: String? = nil) {
    let member = memberText(identity.memberID)
    let cluster = memberText(identity.clusterID)
    report(["folder": .text(restore.folder), "member": .text(member), "cluster": .text(cluster)]) {}
    inform(sentence ?? "restored \(restore.snapshot) into \(restore.folder): member \(member) of cluster \(cluster)")
  }
}
