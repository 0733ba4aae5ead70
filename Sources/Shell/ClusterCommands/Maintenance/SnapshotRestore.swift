import DiskIO
import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let snapshotRestore = Command(
    "snapshot restore", group: .maintenance, summary: "Restores a snapshot into a new data directory",
    parameters: [Parameter("file", .file)],
    flags: RestoreFlags.all,
    details: """
      Creates the data directory for one member of a new cluster. Either etcd or etch can then run on that directory.
      To restore a cluster with several members, restore the same snapshot once for each member, with that member's
      name and peer URL. This command does not need a running server.

      Clients that use watches, such as Kubernetes controllers, may have seen revisions that are newer than the
      snapshot. If you have such clients, pass `--bump-revision 1000000000 --mark-compacted`. These flags keep the
      revision from going backwards and force the clients to restart their watches.
      """,
    examples: ["snapshot save backup.db", "snapshot restore backup.db --data-dir restored.etcd"],
    effects: .writesFiles, place: .offline, wordsMessage: "snapshot restore requires exactly one argument",
    checkForm: { _ = try restoration(from: $0) }
  ) { invocation in
    try await invocation.accountingForSignals { try restoreSnapshot(invocation) }
  }
}

private enum RestoreFlags {
  static let dataDirectory = Flag.file(
    "data-dir", "the data directory to create; defaults to the member's name followed by .etcd")
  static let walDirectory = Flag.file("wal-dir", "write the WAL to this directory instead of the data directory")
  static let name = Flag.text("name", default: "default", "the name of the restored member")
  static let cluster = Flag.text(
    "initial-cluster", default: "default=http://localhost:2380",
    "the members of the new cluster, as NAME=PEER-URL,NAME=PEER-URL")
  static let clusterToken = Flag.text(
    "initial-cluster-token", default: "etcd-cluster",
    "a token that distinguishes the new cluster from other clusters with the same peer URLs")
  static let peerURLs = Flag.text(
    "initial-advertise-peer-urls", default: "http://localhost:2380",
    "comma-separated peer URLs of the restored member")
  static let skipsHash = Flag.bool(
    "skip-hash-check", "do not verify the checksum; required for a db file copied from a data directory")

  static let revisionBump = Flag.integer(
    "bump-revision", "increase the restored revision by this amount; requires --mark-compacted")
  static let marksCompacted = Flag.bool(
    "mark-compacted", "mark all earlier revisions as compacted; requires --bump-revision")
  static let mapSize = Flag.integer("initial-memory-map-size", "ignored; accepted for compatibility with etcdutl")

  static let all = Flag.list(
    dataDirectory, walDirectory, name, cluster, clusterToken, peerURLs, skipsHash, revisionBump, marksCompacted, mapSize
  )
}

private func restoreSnapshot(_ invocation: Invocation) throws(ShellError) {
  if invocation.session.conventions.pointsToEtcdutl {
    invocation.console.writeErrorLine("Deprecated: Use `etcdutl snapshot restore` instead.\n")
  }
  let restoration = try restoration(from: invocation)
  let path = restoration.snapshot
  let folder = restoration.folder
  let identity: (memberID: UInt64, clusterID: UInt64)
  do {
    try SnapshotFile(path: path).check(skippingHash: invocation[RestoreFlags.skipsHash])
    identity = try invocation.session.localNodes.restore(restoration)
  } catch let error as DiskError {
    // etcdctl exits with status 1 here, unlike for other file errors.
    throw ShellError(error.description, remedy: error.remedy)
  } catch {
    throw ShellError(any: error)
  }
  let member = memberText(identity.memberID)
  let cluster = memberText(identity.clusterID)
  invocation.report(["folder": .text(folder), "member": .text(member), "cluster": .text(cluster)]) {}
  invocation.console.writeErrorLine(
    "restored \(path) into \(folder): member \(member) of cluster \(cluster)")
}

private func restoration(from invocation: Invocation) throws(ShellError) -> SnapshotRestore {
  if invocation.session.conventions.needsDataDirectory { try invocation.require(RestoreFlags.dataDirectory) }
  let path = invocation.words[0].text
  let name = invocation[RestoreFlags.name]
  let folder = invocation[RestoreFlags.dataDirectory].isEmpty ? "\(name).etcd" : invocation[RestoreFlags.dataDirectory]
  let walDirectory =
    invocation[RestoreFlags.walDirectory].isEmpty ? "\(folder)/member/wal" : invocation[RestoreFlags.walDirectory]
  let initialMembers = try initialMembers(name, invocation)
  let revisionBump = try invocation.count(RestoreFlags.revisionBump)
  guard invocation[RestoreFlags.marksCompacted] == (revisionBump > 0) else {
    throw .badArguments(
      "--mark-compacted required if --bump-revision > 0", remedy: "use --bump-revision and --mark-compacted together",
      at: invocation.word(of: RestoreFlags.revisionBump) ?? invocation.word(of: RestoreFlags.marksCompacted))
  }
  return SnapshotRestore(
    snapshot: path, folder: folder, walDirectory: walDirectory, name: name, initialMembers: initialMembers,
    clusterToken: invocation[RestoreFlags.clusterToken], revisionBump: revisionBump)
}

/// The members in `--initial-cluster`, checked by etcd's rules.
private func initialMembers(_ name: String, _ invocation: Invocation) throws(ShellError) -> [InitialMember] {
  var checked = RestoreFlags.peerURLs
  do throws(EtcdError) {
    let advertised = invocation[RestoreFlags.peerURLs].split(separator: ",", omittingEmptySubsequences: false)
    let own = try EtcdURL.ofMember(advertised)
    checked = RestoreFlags.cluster
    let cluster = try InitialCluster(invocation[RestoreFlags.cluster])
    try cluster.check(name, advertising: own)
    return cluster.initialMembers
  } catch {
    throw ShellError(
      error.message, plainly: error.plainMessage, remedy: error.remedy, run: error.commands,
      at: invocation.word(of: checked))
  }
}

extension Invocation {
  /// Throws if a flag is missing that etcdutl requires.
  func require(_ flag: any CommandFlag) throws(ShellError) {
    if isGiven(flag) { return }
    throw ShellError("required flag(s) \"\(flag.flag.name)\" not set", usage: command.usage)
  }
}
