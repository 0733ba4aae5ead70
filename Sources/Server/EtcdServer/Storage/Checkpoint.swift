import Essentials
import BoltFile
import DiskIO
import EtcdAPI
import EtcdState
import MVCC
import SwiftProtobuf

/// The state after an entry of the log, in the form of etcd's backend file (server/mvcc, server/lease,
/// server/etcdserver, api/membership).
///
///     key              main _ sub [t]      -> mvccpb.KeyValue          ascending by revision; t marks a tombstone
///     lease            ID, big-endian      -> leasepb.Lease
///     alarm            AlarmMember         -> nothing
///     members          ID in hexadecimal   -> JSON
///     members_removed  ID in hexadecimal   -> "removed"
///     cluster          clusterVersion      -> "3.5.0"
///     meta             consistent_index, term, confState, scheduledCompactRev, finishedCompactRev
///     auth             authEnabled         -> 1; missing while authentication is disabled
///                      authRevision        -> big-endian
///     authUsers        name                -> authpb.User
///     authRoles        name                -> authpb.Role
public struct Checkpoint: Sendable {
  public var state: ClusterState
  /// The last entry that the state has applied.
  public var position: LogPosition

  public init(state: ClusterState, position: LogPosition) {
    self.state = state
    self.position = position
  }

  /// The size of a backend file without keys: five pages, as in etcd.
  private static let emptySize = 4096 * 5

  /// Bytes of the backend file that a checkpoint of this state would write, without the unused space in pages.
  /// With values of about half a page, the file is almost twice as large.
  static func estimatedSize(of state: borrowing ClusterState) -> Int { emptySize + state.store.byteCount }

  /// The size of such a file if half of its space is unused.
  static func generousSize(of state: borrowing ClusterState) -> Int { 2 * estimatedSize(of: state) }

  package enum Bucket: String, CaseIterable {
    case alarm, auth, authRoles, authUsers, cluster, key, lease, members
    case removedMembers = "members_removed"
    case meta
  }

  /// Keys of the `meta` bucket.
  package enum MetaKey {
    package static let consistentIndex = "consistent_index"
    package static let term = "term"
    package static let confState = "confState"
    package static let scheduledCompaction = "scheduledCompactRev"
    static let finishedCompaction = "finishedCompactRev"
  }

  /// Keys of the `auth` bucket.
  enum AuthKey {
    static let enabled = "authEnabled"
    static let revision = "authRevision"
  }

  static let clusterVersionKey = "clusterVersion"

  /// Writes the checkpoint into an empty file, syncs the file, and returns its size.
  package func write(to file: any DiskFile) throws(BoltError) -> Int {
    var writer = BoltWriter(file)
    var pairs = Pairs(of: self)
    while !pairs.isAtEnd { try writer.encode { pairs.addSome(to: &$0) } }
    return try writer.finish()
  }

  /// Feeds a checkpoint's buckets and key-value pairs to an encoder, a few pages at a time.
  struct Pairs: Sendable {
    private static let portionSize = 32 << 10

    private let checkpoint: Checkpoint
    private var buckets = Bucket.allCases[...]
    /// Where to continue in the `key` bucket; nil while another bucket is being encoded.
    private var nextRecord: Revision?

    init(of checkpoint: Checkpoint) { self.checkpoint = checkpoint }

    var isAtEnd: Bool { buckets.isEmpty && nextRecord == nil }

    /// Adds the next whole bucket, or the next portion of the large `key` bucket.
    mutating func addSome(to encoder: inout BoltEncoder) {
      guard let first = nextRecord.take() else {
        let bucket = buckets.removeFirst()
        encoder.beginBucket(bucket.rawValue)
        if bucket == .key { nextRecord = Revision(main: 0, sub: 0) } else { checkpoint.add(bucket, to: &encoder) }
        return
      }
      var size = 0
      var next: Revision?
      checkpoint.state.store.forEachRecord(from: first) { record in
        if size >= Self.portionSize {
          next = record.revision
          return false
        }
        let valueCount = record.keyValueByteCount
        record.withEncodedRevision { encoder.add($0, valueCount: valueCount) { record.encodeKeyValue(into: $0) } }
        size += valueCount
        return true
      }
      nextRecord = next
    }
  }

  private func add(_ bucket: Bucket, to encoder: inout BoltEncoder) {
    switch bucket {
    case .auth:
      if state.access.isEnabled { encoder.add(Array(AuthKey.enabled.utf8), [1]) }
      encoder.add(Array(AuthKey.revision.utf8), bigEndian(state.access.revision))
    case .authRoles: for role in state.access.roles { encoder.add(Array(role.name), serialized(role)) }
    case .authUsers: for user in state.access.users { encoder.add(Array(user.name), serialized(user)) }
    case .alarm: for alarm in alarmKeys { encoder.add(alarm, []) }
    case .cluster:
      let version = state.membership.clusterVersion
      if !version.isEmpty { encoder.add(Array(Self.clusterVersionKey.utf8), Array(version.utf8)) }
    case .key: preconditionFailure("records are added in portions")
    case .lease: addLeases(to: &encoder)
    case .members:
      for (key, member) in sortedByKey(state.membership.members, { StoredMember.key(of: $0.id) }) {
        encoder.add(Array(key.utf8), Array(StoredMember(member).json))
      }
    case .removedMembers:
      for (key, _) in sortedByKey(state.membership.removed, { StoredMember.key(of: $0) }) {
        encoder.add(Array(key.utf8), Array("removed".utf8))
      }
    case .meta: for (key, value) in meta.sorted(by: { $0.key < $1.key }) { encoder.add(Array(key.utf8), value) }
    }
  }

  private func addLeases(to encoder: inout BoltEncoder) {
    for id in state.leases.ids.sorted(by: { UInt64(bitPattern: $0) < UInt64(bitPattern: $1) }) {
      guard let grant = state.leases[id] else { continue }
      var lease = StoredLease()
      lease.id = id
      lease.ttl = grant.timeToLive
      lease.remainingTtl = grant.remaining
      encoder.add(bigEndian(UInt64(bitPattern: id)), serialized(lease))
    }
  }

  private var alarmKeys: [[UInt8]] {
    state.alarms.alarms.map { serialized($0) }.sorted { $0.lexicographicallyPrecedes($1) }
  }

  private var meta: [(key: String, value: [UInt8])] {
    var meta = [
      (MetaKey.consistentIndex, bigEndian(position.index)),
      (MetaKey.term, bigEndian(position.term)),
      (MetaKey.confState, json(BackendConfState(state.membership.confState))),
    ]
    // If these two revisions differ, the compaction is unfinished, and the node that opens the file completes it.
    for (key, compaction) in [
      (MetaKey.scheduledCompaction, state.store.compactedRevision),
      (MetaKey.finishedCompaction, state.store.sweptRevision),
    ] where compaction > 0 {
      meta.append((key, Self.encoded(compactionAt: compaction)))
    }
    return meta
  }

  /// Encodes a compaction's revision as etcd does: the main revision, an underscore, and a sub-revision of 0.
  package static func encoded(compactionAt revision: Int64) -> [UInt8] {
    bigEndian(UInt64(revision)) + [UInt8(ascii: "_")] + bigEndian(0)
  }

  private func sortedByKey<Value>(_ values: [Value], _ key: (Value) -> String) -> [(key: String, value: Value)] {
    values.map { (key: key($0), value: $0) }.sorted { $0.key < $1.key }
  }
}

package func serialized(_ message: some Message) -> [UInt8] { message.withEncodedBytes { Array($0) } }

package func bigEndian(_ number: UInt64) -> [UInt8] { withUnsafeBytes(of: number.bigEndian) { Array($0) } }
