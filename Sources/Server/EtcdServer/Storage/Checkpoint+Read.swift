import AccessControl
import BoltFile
import DiskIO
import Dispatch
import Essentials
import EtcdAPI
import EtcdState
import GoText
import MVCC
import Platform
import Synchronization

/// Iterates over the key-value pairs of a backend file, which may be intact or salvaged.
package protocol BucketReader {
  func forEach(
    in bucket: String, _ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws -> Void) throws
}

extension BoltReader: BucketReader {}

extension Checkpoint {
  /// Reads a backend file written by etch or etcd.
  init(_ file: any DiskFile, limit: SizeLimit = .storedData) throws(EtcdError) {
    self = try Self.read(file, limit: limit).checkpoint
  }

  /// - Parameter limit: the memory that the records may take.
  package static func read(_ file: any DiskFile, limit: SizeLimit = .storedData) throws(EtcdError)
    -> (checkpoint: Checkpoint, reader: BoltReader)
  {
    let message = "cannot read the checkpoint \(file.path)"
    let reader: BoltReader
    do throws(BoltError) { reader = try BoltReader(file) } catch { throw EtcdError(message, error) }
    do {
      try checkRecords(of: reader, at: file.path, fit: limit)
      return (try Checkpoint(reader, records: try records(reader)), reader)
    } catch let error as EtcdError {
      throw error
    } catch let error as BoltError {
      throw EtcdError(message, error)
    } catch let error as Malformed {
      throw EtcdError(.dataLoss, message, cause: error.cause, remedy: BoltError.damageRemedy)
    } catch {
      preconditionFailure("reading a checkpoint fails in one of three ways, not by \(error)")
    }
  }

  /// The error for a key-value pair that neither etch nor etcd could have written.
  private struct Malformed: Error {
    var cause: String

    init(_ bucket: Bucket, _ key: some Sequence<UInt8>) {
      let hexadecimal = key.map { $0.hexadecimal(digits: 2) }.joined()
      cause = "bucket \(bucket.rawValue) contains an invalid record with the hexadecimal key \(hexadecimal)"
    }
  }

  /// Measures the records one at a time, because a file's size also counts its unused pages.
  private static func checkRecords(of reader: BoltReader, at path: String, fit limit: SizeLimit) throws {
    // Even the smallest record takes less than four times as much in memory as in the file.
    if reader.size < limit.bytes / 4 { return }
    var size = 0
    try reader.forEach(in: Bucket.key.rawValue) { key, value in
      size += Record(encodedRevision: key, keyValue: value)?.memoryByteCount ?? 0
      if size > limit.bytes { throw EtcdError.tooLarge(path, for: limit) }
    }
  }

  /// Reads all records of the `key` bucket. A large file is split among several threads.
  private static func records(_ reader: BoltReader) throws -> ContiguousArray<Record> {
    let bytesPerThread = 4 << 20
    let parts = try reader.parts(of: Bucket.key.rawValue, count: min(8, 1 + reader.size / bytesPerThread))
    if parts.isEmpty { return [] }
    if parts.count == 1 { return try Self.records(in: parts[0], of: reader) }
    let results = Mutex([Result<ContiguousArray<Record>, any Error>](repeating: .success([]), count: parts.count))
    DispatchQueue.concurrentPerform(iterations: parts.count) { index in
      let result = Result { try Self.records(in: parts[index], of: reader) }
      results.withLock { $0[index] = result }
    }
    let recordsByPart = try results.withLock { $0 }.map { try $0.get() }
    var records: ContiguousArray<Record> = []
    records.reserveCapacity(recordsByPart.reduce(0) { $0 + $1.count })
    for partRecords in recordsByPart {  // Each part is known to be in order, so check only the boundaries between them.
      if let last = records.last, let next = partRecords.first, next.revision <= last.revision {
        var key: [UInt8] = []
        next.withEncodedRevision { key += $0 }
        throw Malformed(.key, key)
      }
      records += partRecords
    }
    return records
  }

  package static func records(in part: BoltReader.Part, of reader: BoltReader) throws -> ContiguousArray<Record> {
    var records: ContiguousArray<Record> = []
    var last = Revision(main: 0, sub: 0)
    try reader.forEach(in: part) { key, value in
      guard let record = Record(encodedRevision: key, keyValue: value), record.revision > last else {
        throw Malformed(.key, key)
      }
      last = record.revision
      records.append(record)
    }
    return records
  }

  /// - Parameter records: the records of the `key` bucket, ascending by revision.
  package init(_ reader: some BucketReader, records: ContiguousArray<Record>) throws {
    var position = LogPosition()
    var compacted: Int64 = -1  // The revision of the last compaction; -1 for none.
    var swept: Int64 = -1  // The revision of the last compaction whose old revisions have all been removed.
    try reader.forEach(in: Bucket.meta.rawValue) { key, value in
      switch String(decoding: key, as: UTF8.self) {
      case MetaKey.consistentIndex: position.index = try Self.decodeUInt64(value, .meta, key)
      case MetaKey.term: position.term = try Self.decodeUInt64(value, .meta, key)
      case MetaKey.scheduledCompaction, MetaKey.finishedCompaction:
        // An encoded revision is 8 bytes for the main revision, an underscore, and 8 bytes for the sub-revision.
        guard value.count == 17 else { throw Malformed(.meta, key) }
        let revision = Int64(
          bitPattern: try Self.decodeUInt64(UnsafeRawBufferPointer(rebasing: value[..<8]), .meta, key))
        compacted = max(compacted, revision)
        if key.elementsEqual(MetaKey.finishedCompaction.utf8) { swept = revision }
      default: break
      }
    }
    var leases = LeaseBook()
    try reader.forEach(in: Bucket.lease.rawValue) { key, value in
      guard let lease = try? StoredLease(serializedBytes: Array(value)), lease.id != 0 else {
        throw Malformed(.lease, key)
      }
      leases.restore(lease.id, LeaseBook.Grant(timeToLive: lease.ttl, remaining: lease.remainingTtl))
    }
    var alarms = AlarmSet()
    try reader.forEach(in: Bucket.alarm.rawValue) { key, _ in
      guard let alarm = try? AlarmMember(serializedBytes: Array(key)) else { throw Malformed(.alarm, key) }
      alarms.raise(alarm)
    }
    self.init(
      state: ClusterState(
        store: Store(restoring: records, compactedRevision: compacted, sweptRevision: swept), leases: leases,
        alarms: alarms, membership: try Self.membership(reader), access: try Self.access(reader)),
      position: position)
  }

  package static func membership(_ reader: some BucketReader) throws -> Membership {
    var members: [Member] = []
    try reader.forEach(in: Bucket.members.rawValue) { key, value in
      guard let member = try? StoredMember(json: Data(value)) else { throw Malformed(.members, key) }
      members.append(member.member)
    }
    var removed: [UInt64] = []
    try reader.forEach(in: Bucket.removedMembers.rawValue) { key, _ in
      guard let id = UInt64(String(decoding: key, as: UTF8.self), radix: 16) else {
        throw Malformed(.removedMembers, key)
      }
      removed.append(id)
    }
    var version = ""
    try reader.forEach(in: Bucket.cluster.rawValue) { key, value in
      if key.elementsEqual(clusterVersionKey.utf8) { version = String(decoding: value, as: UTF8.self) }
    }
    return Membership(members: members, removed: removed, clusterVersion: version)
  }

  private static func access(_ reader: some BucketReader) throws -> AccessRules {
    var isEnabled = false
    var revision: UInt64 = 0
    try reader.forEach(in: Bucket.auth.rawValue) { key, value in
      switch String(decoding: key, as: UTF8.self) {
      case AuthKey.enabled: isEnabled = value.elementsEqual([1])
      case AuthKey.revision: revision = try Self.decodeUInt64(value, .auth, key)
      default: break
      }
    }
    var users: [AuthUser] = []
    try reader.forEach(in: Bucket.authUsers.rawValue) { key, value in
      guard let user = try? AuthUser(serializedBytes: Array(value)), user.name.elementsEqual(key) else {
        throw Malformed(.authUsers, key)
      }
      users.append(user)
    }
    var roles: [AuthRole] = []
    try reader.forEach(in: Bucket.authRoles.rawValue) { key, value in
      guard let role = try? AuthRole(serializedBytes: Array(value)), role.name.elementsEqual(key) else {
        throw Malformed(.authRoles, key)
      }
      roles.append(role)
    }
    return AccessRules(isEnabled: isEnabled, revision: revision, users: users, roles: roles)
  }

  private static func decodeUInt64(
    _ bytes: UnsafeRawBufferPointer, _ bucket: Bucket, _ key: UnsafeRawBufferPointer
  ) throws -> UInt64 {
    guard bytes.count == 8 else { throw Malformed(bucket, key) }
    return bytes.reduce(0) { $0 << 8 | UInt64($1) }
  }
}
