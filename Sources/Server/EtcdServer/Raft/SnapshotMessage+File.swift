import BoltFile
import DiskIO
import EtcdAPI

/// The form in which members send snapshots (etcd's server/etcdserver/snapshot_merge.go): a message whose snapshot data
/// is the membership in the form of etcd's v2 store, followed by the backend file.
extension SnapshotMessage {
  /// The Raft message that precedes the file, with the membership as its snapshot data.
  public var head: RaftMessage {
    var head = message
    head.snapshot.data = SnapshotMarker(position: checkpoint.position, membership: checkpoint.state.membership).data
    return head
  }

  /// Reads a snapshot from another member, which runs etch or etcd.
  public init(_ head: RaftMessage, _ file: any DiskFile) throws(EtcdError) {
    var message = head
    message.snapshot.data.removeAll()
    let fileContents = try Checkpoint(file)
    var checkpoint = fileContents
    // Take the position from the message, because etcd's file only records the last entry that modified the file.
    let metadata = head.snapshot.metadata
    checkpoint.position = LogPosition(index: metadata.index, term: metadata.term)
    // Prefer the members in the message, because those in the file may be outdated; see ``ClusterLog``.
    let v2Store = V2Store(of: head.snapshot)
    let membership = v2Store?.membership ?? fileContents.state.membership
    do throws(MembershipConflict) {
      checkpoint.state.membership = try membership.reconciled(with: metadata.confState)
    } catch {
      throw EtcdError(.dataLoss, "cannot use the snapshot", cause: "it \(error.what)")
    }
    self.init(message: message, checkpoint: checkpoint)
    hasV2Keys = v2Store?.hasClientContent ?? false
    // The file can be kept as it is if nothing was corrected above, and it has the checksums that etch writes.
    isFileReusable =
      fileContents.position == checkpoint.position && fileContents.state.membership == checkpoint.state.membership
      && (try? BoltReader(file).hasChecksums) == true
  }
}
