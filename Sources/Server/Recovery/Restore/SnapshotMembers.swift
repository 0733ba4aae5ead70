import BoltFile
import DiskIO
import EtcdAPI
import EtcdServer
import EtcdState

/// The members of the cluster that a snapshot was taken from.
public struct SnapshotMembers {
  public let members: [Member]
  /// True if the records are provably those from when the members were added. etcd 3.5.1 to 3.5.19 never update them,
  /// so a member without a name may have started.
  public private(set) var isOutdated = false
  private let removedIDs: Set<UInt64>

  public init(ofFile path: String, on disk: any Disk = PosixDisk()) throws {
    let file = try disk.open(path, .read)
    defer { file.close() }
    let reader = try BoltReader(file)
    let membership = try Checkpoint.membership(reader)
    removedIDs = Set(membership.removed)
    // A restore by etcdctl 3.4 leaves the previous cluster's members in the list. Since 3.5, the file also has Raft's.
    guard let confState = BackendConfState(in: reader) else {
      members = membership.members
      return
    }
    do {
      members = try membership.following(confState.raftConfState).members
    } catch {
      throw EtcdError(
        .dataLoss, "cannot use the member list in \(path)", cause: "the snapshot \(error.what)",
        remedy: "list the new cluster's members with `--initial-cluster NAME=PEER-URL,…`")
    }
    let voters = members.filter { !$0.isLearner }
    let wasPromoted = voters.contains { membership[$0.id]?.isLearner == true }
    // A quorum of the others has to be running to add a voter.
    let hasTooFewNames = voters.count { !$0.name.isEmpty } < (voters.count - 1) / 2 + 1
    isOutdated = wasPromoted || hasTooFewNames
  }

  /// Whether a restore recreates this cluster's IDs. A snapshot doesn't record the cluster ID, but that is derived from
  /// the IDs of the initial members, and theirs from the token.
  public func areRecreated(by restore: SnapshotRestore) -> Bool {
    func id(_ peerURLs: [String]) -> UInt64 {
      MemberIdentity.memberID(peerURLs: peerURLs, clusterToken: restore.clusterToken)
    }
    let newIDs = Set(restore.initialMembers.map { id($0.peerURLs) })
    let initialIDs = members.filter { $0.id == id($0.peerUrls) }.map(\.id)
    return newIDs.isSuperset(of: initialIDs) && newIDs.isSubset(of: removedIDs.union(members.map(\.id)))
  }
}
