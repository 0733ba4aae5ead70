import Crypto
import EtcdAPI
import ShellCore
import ShellLanguage

/// `snapshot restore --member`, which takes from the snapshot whatever the flags leave open.
struct GuidedRestore {
  /// The amount that etcd's recovery guide recommends. It covers a week of 1,500 writes per second.
  private static let kubernetesRevisionBump: Int64 = 1_000_000_000

  private(set) var restore: SnapshotRestore
  let hasKubernetesData: Bool
  let snapshotRevision: Int64
  /// The learners and unstarted members in the snapshot, which the new cluster doesn't have.
  private(set) var omittedMembers: [Member] = []

  /// - Parameter given: the settings from the flags.
  init(completing given: SnapshotRestore, for invocation: Invocation) throws {
    let file = SnapshotFile(path: given.snapshot)
    restore = given
    if !invocation.isGiven(RestoreFlags.cluster) {
      let members = try invocation.session.localNodes.members(file.path)
      omittedMembers = members.filter { !$0.isRestorable }
      restore.initialMembers = try Self.initialMembers(from: members, for: given)
    }
    snapshotRevision = try file.revision()
    hasKubernetesData = try file.hasKubernetesData()
    if hasKubernetesData, !invocation.isGiven(RestoreFlags.revisionBump) {
      restore.revisionBump = Self.kubernetesRevisionBump
    }
    if !invocation.isGiven(RestoreFlags.clusterToken) {
      // Members with different data or revisions must not form a cluster, so the token depends on both.
      let digest = SHA256.hash(data: try file.fingerprint() + Array(" \(restore.revisionBump)".utf8))
      restore.clusterToken = "restored-\(digest.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) })"
    }
  }

  private static func initialMembers(from members: [Member], for restore: SnapshotRestore) throws(ShellError)
    -> [InitialMember]
  {
    // After a restore by etcdctl 3.4, each member is listed under its old and its new ID.
    var voters: [InitialMember] = []
    for member in members.sorted(by: { $0.name < $1.name }) where member.isRestorable {
      let voter = InitialMember(name: member.name, peerURLs: member.peerUrls.sorted())
      if !voters.contains(voter) { voters.append(voter) }
    }
    let names = voters.map(\.name)
    let urls = voters.flatMap(\.peerURLs)
    let listMembers = "list the new cluster's members with `--initial-cluster NAME=PEER-URL,…`"
    if voters.isEmpty { throw ShellError("\(restore.snapshot) lists no voting members", remedy: listMembers) }
    guard Set(names).count == names.count, Set(urls).count == urls.count else {
      throw ShellError(
        "cannot use the member list in \(restore.snapshot)",
        cause: "some members have the same name or peer URL: \(voters.map(\.text).joined(separator: ", "))",
        remedy: listMembers
      )
    }
    guard names.contains(restore.name) else {
      let isLearner = members.contains { $0.name == restore.name && $0.isLearner }
      throw ShellError(
        "\(restore.snapshot) has no voting member named \(Quoting.quoted(restore.name.utf8))",
        cause: isLearner ? "this member is a learner, so add it again after the restore" : nil,
        remedy: "choose from \(names.joined(separator: ", ")), or \(listMembers)")
    }
    return voters
  }
}

extension Member {
  /// A new cluster can't start with learners, and a member that never started has no name.
  fileprivate var isRestorable: Bool { !isLearner && !name.isEmpty }
}

extension InitialMember {
  /// `node-a at http://10.0.0.1:2380`
  var text: String { "\(name) at \(peerURLs.joined(separator: ","))" }
}
