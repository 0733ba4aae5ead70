import DiskIO
import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let snapshotRestore = Command(
    "snapshot restore", group: .maintenance, summary: "Makes a data folder for a new cluster from a snapshot",
    parameters: [Parameter("file", .file)],
    flags: RestoreFlags.all,
    details: """
      Creates the data folder for a member of a new cluster, which etcd or etch can serve. For a cluster of several,
      restore the same file for each member under its own name. Needs no running node.

      Clients that watch, such as Kubernetes' controllers, may have seen later revisions than the snapshot's. Restore with
      --bump-revision 1000000000 --mark-compacted, so that revisions never decrease and watches begin anew.
      """,
    examples: ["snapshot save backup.db", "snapshot restore backup.db --data-dir restored.etcd"],
    effects: .writesFiles, place: .offline, wordsMessage: "snapshot restore requires exactly one argument",
    checkForm: { _ = try restoration(from: $0) }, run: restoreSnapshot)
}

private enum RestoreFlags {
  static let dataDirectory = Flag.file("data-dir", "the data folder to make; NAME.etcd by default")
  static let walDirectory = Flag.file("wal-dir", "a separate folder for the write-ahead log")
  static let name = Flag.text("name", default: "default", "the name of the member that will use the folder")
  static let cluster = Flag.text(
    "initial-cluster", default: "default=http://localhost:2380",
    "the members of the new cluster, as NAME=PEER-URL,NAME=PEER-URL")
  static let clusterToken = Flag.text(
    "initial-cluster-token", default: "etcd-cluster",
    "distinguishes the new cluster from others with the same peer URLs")
  static let peerURLs = Flag.text(
    "initial-advertise-peer-urls", default: "http://localhost:2380",
    "the URLs at which peers reach this member")
  static let skipsHash = Flag.bool(
    "skip-hash-check", "accept a file without a matching checksum, such as the db of a data folder")

  static let revisionBump = Flag.integer(
    "bump-revision", "add this to the revision, so that clients never see it go back")
  static let marksCompacted = Flag.bool(
    "mark-compacted", "refuse watches from earlier revisions; goes with --bump-revision")
  static let mapSize = Flag.integer("initial-memory-map-size", "ignored: the file is not mapped into memory")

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
      "--mark-compacted required if --bump-revision > 0", remedy: "give both, or neither",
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
    throw ShellError("required flag(s) \"\(flag.flag.name)\" not set", remedy: "usage: \(command.usage)")
  }
}
