import BoltFile
import DiskIO
import EtcdAPI
import EtcdServer
import MVCC

/// A backend file that is open for reading. It may be damaged, or in use by etcd.
struct BackendFile {
  let file: any DiskFile
  let size: Int

  init(_ path: String, on disk: any Disk) throws(EtcdError) {
    (file, size) = try mapDiskError(Backup.failure(path)) { () throws(DiskError) in
      let file = try disk.open(path, .read)
      return (file, try file.size())
    }
  }

  /// Whether the file ends with a valid SHA-256, as a snapshot does. Throws if the file is damaged or truncated.
  func hasDigest() throws(EtcdError) -> Bool {
    let digest: SnapshotDigest
    do throws(DiskError) { digest = try SnapshotDigest(of: file) } catch { throw Self.failure(error) }
    if digest == .wrong { throw damage("the file does not match its SHA-256 checksum: it is damaged or truncated") }
    if transactions.isEmpty { throw damage("the file is not an etcd snapshot, or its header is damaged") }
    if digest == .missing, size % 512 != 0 {  // Every page size is a multiple of 512.
      throw damage("the file is truncated in the middle of a page, after \(size) bytes")
    }
    return digest == .right
  }

  /// Reads the file without checking for missing revisions. Takes the voters from Raft's configuration, because etcd
  /// 3.5.1 to 3.5.19 still list a promoted member as a learner, and a restore would leave it out.
  func uncheckedCheckpoint() throws(EtcdError) -> Checkpoint {
    var (checkpoint, reader) = try Checkpoint.read(file, limit: .remaining())
    if let confState = BackendConfState(in: reader),
      let membership = try? checkpoint.state.membership.reconciled(with: confState.raftConfState)
    {
      checkpoint.state.membership = membership
    }
    return checkpoint
  }

  /// Reads a file that has no SHA-256, and checks it for missing revisions instead.
  func checkpoint() throws(EtcdError) -> Checkpoint {
    let checkpoint = try whileUnchanged { () throws(EtcdError) in
      do throws(EtcdError) {
        return try uncheckedCheckpoint()
      } catch {
        // `unavailable` means that the device failed to read a page. Report that as damage, which can be salvaged.
        throw error.code == .unavailable ? damage(error.cause ?? error.message) : error
      }
    }
    if let hole = checkpoint.state.store.missingRevisions.first {
      throw damage("the backend file \(file.path) is damaged: it lacks revision \(hole.text)")
    }
    return checkpoint
  }

  /// Throws if one of bbolt's two meta pages is damaged. Without a WAL, the last transaction may then be lost.
  func checkMetaPages() throws(EtcdError) {
    let transactions = transactions
    // Tolerate the damage if the valid page has transaction ID 0 or 1: a new file has no later transaction to lose.
    if transactions.count == 1, transactions[0] > 1 { throw damage("a meta page of \(file.path) is damaged") }
  }

  /// Runs `read`, and retries if etcd wrote to the file meanwhile, since that may have overwritten pages.
  func whileUnchanged<Value>(attempts: Int = 3, _ read: () throws(EtcdError) -> Value) throws(EtcdError) -> Value {
    for _ in 0..<attempts {
      let before = transactions
      let result = Result(catching: read)
      if transactions == before { return try result.get() }
    }
    throw EtcdError(
      .failedPrecondition, "cannot read \(file.path), because a running etcd server is writing to it",
      remedy: "connect to the running server with --endpoints, or take a snapshot with `snapshot save`")
  }

  /// The transaction IDs of the valid meta pages. They change with every write to the file.
  var transactions: [UInt64] { (try? BoltReader.transactions(of: file)) ?? [] }

  /// Converts a disk error. Only a device failure counts as damage; a missing permission, for example, does not.
  static func failure(_ error: DiskError) -> EtcdError {
    error.reason == .deviceFailed ? damage("\(error)") : EtcdError(Backup.failure(error.path), error)
  }
}

extension Store {
  /// The gaps in the history. In an intact store, every revision since the last compaction has a record.
  var missingRevisions: [ClosedRange<Int64>] {
    var holes: [ClosedRange<Int64>] = []
    var last = max(1, compactedRevision)  // Revision 1 is the empty store, which has no record.
    forEachRecord { record in
      if record.modRevision - 1 > last { holes.append(last + 1...record.modRevision - 1) }
      last = max(last, record.modRevision)
      return true
    }
    return holes
  }
}
