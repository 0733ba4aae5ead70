import BoltFile
import DiskIO
import Essentials
import EtcdAPI
import EtcdServer
import EtcdState
import MVCC
import WAL

extension SnapshotRestore {
  /// The IDs that the member and the cluster have now.
  public struct Identity: Sendable {
    public var memberID: UInt64
    public var clusterID: UInt64
  }

  /// Creates and syncs the directory.
  ///
  ///     db       members, members_removed      the new cluster's
  ///              meta                          position and voters those of the log below; the rest as it was
  ///              every other bucket            pair by pair as in the snapshot, whatever it holds
  ///     log      metadata | an entry for each member that joins | state | snapshot at the last of them
  ///     marker   TERM-INDEX.snap, for etcd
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
        if !isComplete { try? disk.remove(memberDirectory) }
      }
      let members = members
      guard let own = members.first(where: { $0.name == name }) else {
        preconditionFailure("\(name) is not among the initial members")
      }
      let membership = Membership(members: members, removed: [], clusterVersion: "")
      // All members begin their logs with the same entries, in the order of the members' IDs.
      let position = LogPosition(index: UInt64(members.count), term: 1)

      try disk.createDirectory(FolderStorage.snapshotDirectory(folder))
      let path = FolderStorage.checkpointPath(folder)
      try writeBackend(to: path + ".tmp", membership, position, on: disk, from: snapshotDisk ?? disk)
      try writeLog(own, clusterID, membership, position, on: disk)
      let marker = SnapshotMarker(position: position, membership: membership)
      try disk.replace("\(FolderStorage.snapshotDirectory(folder))/\(marker.fileName)", with: marker.bytes)
      // Written last: a directory without it is refused, so an interrupted restore isn't mistaken for a complete one.
      try disk.rename(path + ".tmp", to: path)
      try disk.syncDirectory(FolderStorage.snapshotDirectory(folder))
      isComplete = true
      return Identity(memberID: own.id, clusterID: clusterID)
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

  /// Keeps out other restores, and nodes, which may also have found the directory empty.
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

  /// Empties the directories again, so that the restore can be repeated. If that fails, the first error matters more.
  private func removePartialFiles(on disk: any Disk) {
    for directory in [FolderStorage.snapshotDirectory(folder), walDirectory] {
      for name in (try? disk.list(directory)) ?? [] where name != "lost+found" {
        try? disk.remove("\(directory)/\(name)")
      }
      if directory.hasPrefix("\(folder)/") { try? disk.remove(directory) }
    }
  }

  private func checkCancellation() throws(EtcdError) {
    if Task.isCancelled { throw EtcdError(.cancelled, "the restore was interrupted") }
  }

  /// Ascending by ID.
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
    let own = [Checkpoint.Bucket.members, .removedMembers, .meta].map(\.rawValue)
    let names = Set(reader.buckets + own).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    // The bucket of the keys comes before the one that has the compaction.
    var bumped: Revision?
    for name in names {
      try writer.beginBucket(name)
      switch name {
      case Checkpoint.Bucket.members.rawValue:
        // Sorted by the bytes of the key: an ID in hexadecimal without leading zeros.
        let pairs = membership.members.map { (StoredMember.key(of: $0.id), StoredMember($0).json) }
        for (key, json) in pairs.sorted(by: { $0.0 < $1.0 }) { try writer.add(Array(key.utf8), Array(json)) }
      case Checkpoint.Bucket.removedMembers.rawValue: break
      case Checkpoint.Bucket.meta.rawValue:
        for (key, value) in try meta(reader, membership, position, compactedAt: bumped) {
          try writer.add(key, value)
        }
      case Checkpoint.Bucket.key.rawValue where revisionBump > 0:
        bumped = try copyKeys(from: reader, to: &writer)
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
  private func copyKeys(from reader: BoltReader, to writer: inout BoltWriter) throws -> Revision {
    var last: [UInt8] = []
    try reader.forEach(in: Checkpoint.Bucket.key.rawValue) { key, value in
      try checkCancellation()
      try writer.add(key, value)
      last = Array(key)
    }
    let latest = last.prefix(8).reduce(Int64(0)) { $0 << 8 | Int64($1) }
    let (main, isTooHigh) = latest.addingReportingOverflow(revisionBump)
    // Later writes need revisions, too.
    if isTooHigh || main > .max - 1 << 48 {
      throw EtcdError(
        .invalidArgument, "revision \(latest) cannot be raised by \(revisionBump)",
        plainly: "revision \(latest) cannot be increased by \(revisionBump)")
    }
    let bumped = Revision(main: main, sub: 0)
    var key: [UInt8] = []
    Record.revisionBump(to: bumped).encodeRevision(into: &key)
    try writer.add(key, [])
    return bumped
  }

  private func meta(
    _ reader: BoltReader, _ membership: Membership, _ position: LogPosition, compactedAt compaction: Revision?
  ) throws -> [(key: [UInt8], value: [UInt8])] {
    var pairs = [
      Checkpoint.MetaKey.consistentIndex: bigEndian(position.index),
      Checkpoint.MetaKey.term: bigEndian(position.term),
      Checkpoint.MetaKey.confState: json(BackendConfState(membership.confState)),
    ]
    // The node that starts with the file finishes the compaction.
    if let compaction {
      pairs[Checkpoint.MetaKey.scheduledCompaction] = Checkpoint.encoded(compactionAt: compaction.main)
    }
    try reader.forEach(in: Checkpoint.Bucket.meta.rawValue) { key, value in
      let name = String(decoding: key, as: UTF8.self)
      if pairs[name] == nil { pairs[name] = Array(value) }
    }
    return pairs.map { (Array($0.key.utf8), $0.value) }.sorted { $0.0.lexicographicallyPrecedes($1.0) }
  }

  private func writeLog(
    _ own: Member, _ clusterID: UInt64, _ membership: Membership, _ position: LogPosition, on disk: any Disk
  ) throws {
    var metadata = LogMetadata()
    metadata.nodeID = own.id
    metadata.clusterID = clusterID
    var records = [LogRecord(.metadata, serialized(metadata)), FolderStorage.emptySnapshotRecord]
    for (index, member) in membership.members.enumerated() {
      records.append(RaftEntry(RaftConfChange(adding: member), index: UInt64(index) + 1, term: 1).logRecord)
    }
    var state = RaftHardState()
    state.term = position.term
    state.vote = membership.members[0].id
    state.commit = position.index
    records.append(LogRecord(.state, serialized(state)))
    let marker = SnapshotMarker(position: position, membership: membership)
    records.append(LogRecord(.snapshot, serialized(marker.logRecord)))
    try disk.createDirectory(PosixDisk.folder(of: walDirectory))
    try LogWriter.create(walDirectory, on: disk, records).close()
  }
}
