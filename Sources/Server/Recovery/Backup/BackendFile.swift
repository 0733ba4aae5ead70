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
    (file, size) = try diskCall(Backup.failure(path)) { () throws(DiskError) in
      let file = try disk.open(path, .read)
      return (file, try file.size())
    }
  }

  /// Whether the file is a snapshot with the right SHA-256. Throws if it has a wrong one, or half of one.
  func hasDigest() throws(EtcdError) -> Bool {
    let digest: SnapshotDigest
    do throws(DiskError) { digest = try SnapshotDigest(of: file) } catch { throw Self.failure(error) }
    if digest == .wrong { throw damage("the file does not match its SHA-256 checksum: it is damaged or truncated") }
    if transactions.isEmpty { throw damage("the file is not an etcd snapshot, or its header is damaged") }
    if digest == .missing, size % 512 != 0 {
      throw damage("the file is truncated in the middle of a page, after \(size) bytes")
    }
    return digest == .right
  }

  /// Reads a file as it is, except that Raft's configuration decides who votes. etcd 3.5.1 to 3.5.19 still list a
  /// promoted member as a learner, and a restore would leave it out.
  func uncheckedCheckpoint() throws(EtcdError) -> Checkpoint {
    var (checkpoint, reader) = try Checkpoint.read(file)
    if let confState = BackendConfState(in: reader),
      let membership = try? checkpoint.state.membership.following(confState.raftConfState)
    {
      checkpoint.state.membership = membership
    }
    return checkpoint
  }

  /// Reads a file that no SHA-256 vouches for.
  func checkpoint() throws(EtcdError) -> Checkpoint {
    let checkpoint = try whileUnchanged { () throws(EtcdError) in
      do throws(EtcdError) {
        return try uncheckedCheckpoint()
      } catch {
        // The device has failed to read a page.
        throw error.code == .unavailable ? damage(error.cause ?? error.message) : error
      }
    }
    if let hole = checkpoint.state.store.missingRevisions.first {
      throw damage("the backend file \(file.path) is damaged: it lacks revision \(hole.text)")
    }
    return checkpoint
  }

  /// Throws if the last transaction may have been lost with a meta page. A log would make up for that.
  func checkLastTransaction() throws(EtcdError) {
    let transactions = transactions
    if transactions.count == 1, transactions[0] > 1 { throw damage("a meta page of \(file.path) is damaged") }
  }

  /// Repeats a read during which etcd has written to the file, and may have reused pages.
  func whileUnchanged<Value>(attempts: Int = 3, _ read: () throws(EtcdError) -> Value) throws(EtcdError) -> Value {
    for _ in 0..<attempts {
      let before = transactions
      let result = Result(catching: read)
      if transactions == before { return try result.get() }
    }
    throw EtcdError(
      .failedPrecondition, "a running etcd keeps changing \(file.path)",
      plainly: "cannot read \(file.path), because a running etcd server is writing to it",
      remedy: "connect to the running server with --endpoints, or take a snapshot with `snapshot save`")
  }

  /// They change with every write to the file.
  var transactions: [UInt64] { (try? BoltReader.transactions(of: file)) ?? [] }

  /// A failing device is damage. A missing permission, for example, is not.
  static func failure(_ error: DiskError) -> EtcdError {
    error.reason == .deviceFailed ? damage("\(error)") : EtcdError(Backup.failure(error.path), error)
  }
}

extension Store {
  /// The revisions that have no record, though a later one has. Since the last compaction, each must have one.
  var missingRevisions: [ClosedRange<Int64>] {
    var holes: [ClosedRange<Int64>] = []
    var last = max(1, compactedRevision)
    forEachRecord { record in
      if record.modRevision - 1 > last { holes.append(last + 1...record.modRevision - 1) }
      last = max(last, record.modRevision)
      return true
    }
    return holes
  }
}
