import BoltFile
import DiskIO
import EtcdAPI
import EtcdServer
import EtcdState

/// The members of the cluster that a snapshot was taken from.
public struct SnapshotMembers {
  public let members: [Member]
  /// Whether the member records are known to be stale. etcd 3.5.1 to 3.5.19 never update a record after adding it, so a
  /// member without a name may nevertheless have started.
  public private(set) var isOutdated = false
  private let removedIDs: Set<UInt64>

  public init(ofFile path: String) throws {
    let file = try PosixDisk().open(path, .read)
    defer { file.close() }
    let reader = try BoltReader(file)
    let storedMembership = try Checkpoint.membership(reader)
    removedIDs = Set(storedMembership.removed)
    // A restore by etcdctl 3.4 leaves the old cluster's members in the list, so prefer Raft's configuration (3.5+).
    guard let confState = BackendConfState(in: reader) else {
      members = storedMembership.members
      return
    }
    do {
      members = try storedMembership.reconciled(with: confState.raftConfState).members
    } catch {
      throw EtcdError(
        .dataLoss, "cannot use the member list in \(path)", cause: "the snapshot \(error.what)",
        remedy: "list the new cluster's members with `--initial-cluster NAME=PEER-URL,…`")
    }
    let voters = members.filter { !$0.isLearner }
    let listsVoterAsLearner = voters.contains { storedMembership[$0.id]?.isLearner == true }
    // Adding the last voter needed a quorum of the others, so at least that many must have started and have names.
    let quorumOfOthers = (voters.count - 1) / 2 + 1
    let hasTooFewNames = voters.count(where: { !$0.name.isEmpty }) < quorumOfOthers
    isOutdated = listsVoterAsLearner || hasTooFewNames
  }

  /// Whether a restore would give the new cluster the same IDs as the original. A snapshot doesn't record the cluster
  /// ID, so this compares the IDs of the initial members, from which the cluster ID is derived.
  public func areRecreated(by restore: SnapshotRestore) -> Bool {
    func derivedID(_ peerURLs: [String]) -> UInt64 {
      MemberIdentity.memberID(peerURLs: peerURLs, clusterToken: restore.clusterToken)
    }
    let newIDs = Set(restore.initialMembers.map { derivedID($0.peerURLs) })
    // A member is initial if its ID derives from its URLs. Removed members have no URLs, so any of them may have been
    // initial. The new IDs must thus include all remaining initial members, and only current or removed members.
    let remainingInitialIDs = members.filter { $0.id == derivedID($0.peerUrls) }.map(\.id)
    return newIDs.isSuperset(of: remainingInitialIDs) && newIDs.isSubset(of: removedIDs.union(members.map(\.id)))
  }
}
