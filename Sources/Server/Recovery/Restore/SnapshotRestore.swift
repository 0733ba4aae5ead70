import BoltFile
import DiskIO
import Essentials
import EtcdAPI
import EtcdServer
import EtcdState
import MVCC
import WAL

extension SnapshotRestore {
  /// The IDs of the restored member and its cluster.
  public struct Identity: Sendable {
    public var memberID: UInt64
    public var clusterID: UInt64
  }

  /// Restores the snapshot into a new data directory, and syncs it.
  ///
  /// - The database is a copy of the snapshot, with the new cluster's members and log position.
  /// - The WAL has one entry for each member, followed by the hard state and a snapshot record.
  /// - A `TERM-INDEX.snap` file marks the same position for etcd.
  ///
  /// - Parameter snapshotDisk: where the snapshot is, if not on the directory's disk.
  /// - Throws: if one of the directories exists and isn't empty, or the snapshot cannot be read.
  public func run(on disk: any Disk = PosixDisk(), from snapshotDisk: (any Disk)? = nil) throws(EtcdError) -> Identity {
    let message = "cannot restore \(snapshot) into \(folder)"
    do {
      try checkDestination(on: disk)
      let lock = try lockEmptyDirectory(on: disk)
      var isComplete = false
      defer {
        if !isComplete { removePartialFiles(on: disk) }
        try? disk.remove(lock.path)
        lock.close()
        if !isComplete { try? disk.remove(memberDirectory) }  // Empty only now that the lock file is gone.
      }
      let members = members
      guard let localMember = members.first(where: { $0.name == name }) else {
        preconditionFailure("\(name) is not among the initial members")
      }
      let membership = Membership(members: members, removed: [], clusterVersion: "")
      // Every member's new WAL has the same entries: one for each member, in the order of their IDs.
      let position = LogPosition(index: UInt64(members.count), term: 1)

      try disk.createDirectory(FolderStorage.snapshotDirectory(folder))
      let path = FolderStorage.checkpointPath(folder)
      try writeBackend(to: path + ".tmp", membership, position, on: disk, from: snapshotDisk ?? disk)
      try writeLog(localMember, clusterID, membership, position, on: disk)
      let marker = SnapshotMarker(position: position, membership: membership)
      try disk.replace("\(FolderStorage.snapshotDirectory(folder))/\(marker.fileName)", with: marker.bytes)
      // Put the database in place last, so that a node refuses the directory of an interrupted restore.
      try disk.rename(path + ".tmp", to: path)
      try disk.syncDirectory(FolderStorage.snapshotDirectory(folder))
      isComplete = true
      return Identity(memberID: localMember.id, clusterID: clusterID)
    } catch let error as DiskError {
      throw EtcdError(message, error)
    } catch let error as BoltError {
      throw EtcdError(message, error)
    } catch let error as LogError {
      throw EtcdError(message, error)
    } catch let error as EtcdError {
      throw error
    } catch {
      preconditionFailure("restoring fails in one of four ways, not by \(error)")
    }
  }

  /// The ID that the restored cluster will have.
  public var clusterID: UInt64 { MemberIdentity.clusterID(memberIDs: members.map(\.id)) }

  private var memberDirectory: String { "\(folder)/member" }

  /// Locks the directory against other restores and nodes, then checks that it holds nothing but the lock file.
  private func lockEmptyDirectory(on disk: any Disk) throws -> any DiskFile {
    try disk.createDirectory(memberDirectory)
    let lock = try disk.open(FolderStorage.lockPath(folder), .openOrCreate)
    try lock.lock()
    guard try disk.list(memberDirectory).count == 1 else {
      lock.close()
      throw notEmptyError(
        cause: "another process has just written to the directory",
        remedy: "stop that process, or specify another --data-dir")
    }
    return lock
  }

  /// Empties the directories, so that the restore can be repeated. Ignores errors, to keep the restore's own error.
  private func removePartialFiles(on disk: any Disk) {
    for directory in [FolderStorage.snapshotDirectory(folder), walDirectory] {
      for name in (try? disk.list(directory)) ?? [] where name != "lost+found" {
        try? disk.remove("\(directory)/\(name)")
      }
      if directory.hasPrefix("\(folder)/") { try? disk.remove(directory) }  // Keep an external WAL directory.
    }
  }

  private func checkCancellation() throws(EtcdError) {
    if Task.isCancelled { throw EtcdError(.cancelled, "the restore was interrupted") }
  }

  /// The members of the new cluster, ascending by ID.
  private var members: [Member] {
    initialMembers.map { Member($0, clusterToken: clusterToken) }.sorted { $0.id < $1.id }
  }

  private func writeBackend(
    to path: String, _ membership: Membership, _ position: LogPosition, on disk: any Disk, from snapshotDisk: any Disk
  ) throws {
    let source = try snapshotDisk.open(snapshot, .read)
    defer { source.close() }
    let reader = try BoltReader(source)
    let file = try disk.open(path, .create)
    defer { file.close() }
    var writer = BoltWriter(file)
    let rewrittenBuckets = [Checkpoint.Bucket.members, .removedMembers, .meta].map(\.rawValue)
    let names = Set(reader.buckets + rewrittenBuckets).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    // The `key` bucket sorts before `meta`, so this is set by the time that `meta` needs it.
    var bumpedRevision: Revision?
    for name in names {
      try writer.beginBucket(name)
      switch name {
      case Checkpoint.Bucket.members.rawValue:
        // Sorted by the bytes of the key: an ID in hexadecimal without leading zeros.
        let pairs = membership.members.map { (key: StoredMember.key(of: $0.id), json: StoredMember($0).json) }
        for (key, json) in pairs.sorted(by: { $0.key < $1.key }) { try writer.add(Array(key.utf8), Array(json)) }
      case Checkpoint.Bucket.removedMembers.rawValue: break
      case Checkpoint.Bucket.meta.rawValue:
        for (key, value) in try metaPairs(reader, membership, position, compactedAt: bumpedRevision) {
          try writer.add(key, value)
        }
      case Checkpoint.Bucket.key.rawValue where revisionBump > 0:
        bumpedRevision = try copyKeysBumpingRevision(from: reader, to: &writer)
      default:
        try reader.forEach(in: name) { key, value in
          try checkCancellation()
          try writer.add(key, value)
        }
      }
    }
    _ = try writer.finish()
  }

  /// Copies all records, and adds one that raises the revision.
  private func copyKeysBumpingRevision(from reader: BoltReader, to writer: inout BoltWriter) throws -> Revision {
    var lastKey: [UInt8] = []
    try reader.forEach(in: Checkpoint.Bucket.key.rawValue) { key, value in
      try checkCancellation()
      try writer.add(key, value)
      lastKey = Array(key)
    }
    let latest = lastKey.prefix(8).reduce(Int64(0)) { $0 << 8 | Int64($1) }  // The main revision, big-endian.
    let (main, isTooHigh) = latest.addingReportingOverflow(revisionBump)
    let reserveForLaterWrites: Int64 = 1 << 48
    if isTooHigh || main > .max - reserveForLaterWrites {
      throw EtcdError(
        .invalidArgument, "revision \(latest) cannot be increased by \(revisionBump)")
    }
    let bumpedRevision = Revision(main: main, sub: 0)
    var key: [UInt8] = []
    Record.revisionBump(to: bumpedRevision).encodeRevision(into: &key)
    try writer.add(key, [])
    return bumpedRevision
  }

  private func metaPairs(
    _ reader: BoltReader, _ membership: Membership, _ position: LogPosition, compactedAt compaction: Revision?
  ) throws -> [(key: [UInt8], value: [UInt8])] {
    var pairs = [
      Checkpoint.MetaKey.consistentIndex: bigEndian(position.index),
      Checkpoint.MetaKey.term: bigEndian(position.term),
      Checkpoint.MetaKey.confState: json(BackendConfState(membership.confState)),
    ]
    // Only schedule the compaction. The node performs it when it starts.
    if let compaction {
      pairs[Checkpoint.MetaKey.scheduledCompaction] = Checkpoint.encoded(compactionAt: compaction.main)
    }
    try reader.forEach(in: Checkpoint.Bucket.meta.rawValue) { key, value in
      let name = String(decoding: key, as: UTF8.self)
      if pairs[name] == nil { pairs[name] = Array(value) }
    }
    return pairs.map { (key: Array($0.key.utf8), value: $0.value) }.sorted { $0.key.lexicographicallyPrecedes($1.key) }
  }

  private func writeLog(
    _ localMember: Member, _ clusterID: UInt64, _ membership: Membership, _ position: LogPosition, on disk: any Disk
  ) throws {
    var metadata = LogMetadata()
    metadata.nodeID = localMember.id
    metadata.clusterID = clusterID
    var records = [LogRecord(.metadata, serialized(metadata)), FolderStorage.emptySnapshotRecord]
    for (index, member) in membership.members.enumerated() {
      records.append(RaftEntry(RaftConfChange(adding: member), index: UInt64(index) + 1, term: 1).logRecord)
    }
    var state = RaftHardState()
    state.term = position.term
    state.vote = membership.members[0].id  // As in etcd's restore.
    state.commit = position.index
    records.append(LogRecord(.state, serialized(state)))
    let marker = SnapshotMarker(position: position, membership: membership)
    records.append(LogRecord(.snapshot, serialized(marker.logRecord)))
    try disk.createDirectory(PosixDisk.folder(of: walDirectory))
    try LogWriter.create(walDirectory, on: disk, records).close()
  }
}
