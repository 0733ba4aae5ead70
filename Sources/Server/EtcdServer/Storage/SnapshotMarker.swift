import Essentials
import EtcdAPI
import EtcdState
import Platform
import ProtobufWire
import WAL

/// The small file `member/snap/TERM-INDEX.snap`, in which etcd up to 3.6 finds the beginning of the log.
///
/// etcd and ``ClusterLog`` read the members from the newest such file that has a snapshot record in the WAL. The
/// members are stored in the format of etcd's v2 store (server/etcdserver/api/snap, api/v2store).
package struct SnapshotMarker {
  static let suffix = ".snap"

  var position: LogPosition
  var membership: Membership

  package init(position: LogPosition, membership: Membership) {
    self.position = position
    self.membership = membership
  }

  package var fileName: String { Self.fileName(of: position) }

  static func fileName(of position: LogPosition) -> String {
    "\(position.term.paddedHex)-\(position.index.paddedHex)\(suffix)"
  }

  /// The file's content: a `snappb.Snapshot`, which wraps a `raftpb.Snapshot` (field 2) and its CRC-32C (field 1).
  package var bytes: [UInt8] {
    var snapshot = RaftSnapshot()
    snapshot.data = data
    snapshot.metadata.confState = membership.confState
    snapshot.metadata.index = position.index
    snapshot.metadata.term = position.term
    let encoded = serialized(snapshot)
    let checksum = ProtobufFields.Value.number(UInt64(CRC32C.checksum(encoded)))
    return checksum.field(1) + ProtobufFields.Value.bytes(ArraySlice(encoded)).field(2)
  }

  /// Decodes the content of a `.snap` file; nil if the file is damaged.
  static func snapshot(inFile bytes: [UInt8]) -> RaftSnapshot? {
    guard let file = ProtobufFields(bytes[...]), let data = file[2]?.bytes,
      file[1]?.number == UInt64(CRC32C.checksum(data))
    else { return nil }
    return try? RaftSnapshot(serializedBytes: Array(data))
  }

  /// The membership in the form of etcd's v2 store.
  var data: Data { Data(json(V2Store(membership))) }

  /// The record in the log that makes the file valid.
  package var logRecord: LogSnapshot {
    var record = LogSnapshot()
    record.index = position.index
    record.term = position.term
    record.confState = membership.confState
    return record
  }
}
