import Keyspace
import BoltFile
import Crypto
import DiskIO
import Essentials
import EtcdAPI
import ShellInput
import ShellLanguage
import ShellOutput

/// A saved snapshot: the backend file, followed by its SHA-256.
///
///     | pages of the backend file, a multiple of 512 bytes | 32 bytes SHA-256 of them |
struct SnapshotFile {
  static let digestSize = SnapshotDigest.size
  static let sectorSize = 512
  /// The size of a tombstone's key: the main revision (8 bytes), `_`, the sub-revision (8 bytes) and `t`.
  private static let tombstoneKeySize = 18

  let path: String
  let disk = PosixDisk()

  /// Replaces the file once the whole stream is verified. Returns the server's version, which is empty before etcd 3.6.
  func write(_ stream: ResponseStream<SnapshotResponse>) async throws -> String {
    do {
      let file = try AtomicFile(path)
      file.keepsRightsOfOthers = false
      let version = try await Self.receive(stream) { try file.append($0) }
      try file.commit()
      return version
    } catch let error as DiskError {
      throw ShellError(error)
    }
  }

  /// Passes the stream's bytes to `write`, and throws at the end if they don't match their SHA-256. Returns the
  /// server's version, which is empty before etcd 3.6.
  static func receive(
    _ stream: ResponseStream<SnapshotResponse>, _ write: ([UInt8]) async throws -> Void
  ) async throws -> String {
    var version = ""
    var digest = SHA256()
    var size = 0
    // The last bytes received, which are the digest once the stream ends.
    var tail: [UInt8] = []
    while let response = try await nextResponse(of: stream) {
      if !response.version.isEmpty { version = response.version }
      let blob = [UInt8](response.blob)
      try await write(blob)
      size += blob.count
      tail += blob
      if tail.count > digestSize {
        digest.update(data: tail.dropLast(digestSize))
        tail.removeFirst(tail.count - digestSize)
      }
    }
    try Task.checkCancellation()
    guard size % SnapshotFile.sectorSize == digestSize else {
      throw ShellError(
        "the snapshot download is incomplete: it ended after \(size) bytes, before the checksum",
        remedy: "try again")
    }
    guard tail.elementsEqual(digest.finalize()) else {
      throw ShellError(
        "the downloaded snapshot failed its SHA-256 checksum verification",
        remedy: "try again, or take the snapshot from another member")
    }
    return version
  }

  private static func nextResponse(of stream: ResponseStream<SnapshotResponse>) async throws -> SnapshotResponse? {
    try await withTaskCancellationHandler {
      try await stream.next()
    } onCancel: {
      stream.cancel()
    }
  }
}

extension SnapshotFile {
  /// Reads the whole file twice: to check its SHA-256, and to count its contents.
  ///
  /// - Parameter countsOnlyLiveKeys: true to count as etcd 3.6 does, whichever release wrote the file.
  func status(countsOnlyLiveKeys: Bool = false) throws -> SnapshotStatus {
    let file = try disk.open(path, .read)
    defer { file.close() }
    try checkKind(of: file)
    let isVerified = try hasDigest(file)
    let reader = try BoltReader(file)
    let size = try file.size()
    guard isVerified || size.isMultiple(of: Self.sectorSize) else {
      throw ShellError(
        "\(path) is truncated or has extra data at the end",
        cause: "\(size) bytes is not a valid size for a snapshot, which consists of whole pages and a checksum",
        remedy: "copy the file again, or save a new snapshot under another name")
    }
    let version = try Self.storageVersion(of: reader)
    var status = SnapshotStatus(
      hash: 0, revision: 0, totalKeys: 0, totalSize: Int64(reader.size), storageVersion: version)
    // Before etcd 3.6, the total counts all records. Since then, it counts only the keys that currently exist.
    let countsLiveKeys = countsOnlyLiveKeys || !version.isEmpty
    var liveKeys: KeySet = []
    status.hash = try reader.checksum { bucket, key, value in
      status.totalKeys += 1
      // Keys in the key bucket start with their revision, so the last one is the newest.
      guard bucket == "key", key.count >= 8 else { return }
      status.revision = Int64(bigEndian: key.loadUnaligned(as: Int64.self))
      guard countsLiveKeys else { return }
      let userKey = HashedKey(try KeyValue(serializedBytes: Array(value)).key)
      if key.count == Self.tombstoneKeySize { liveKeys.remove(userKey) } else { liveKeys.insert(userKey) }
    }
    if countsLiveKeys { status.totalKeys = liveKeys.count }
    return status
  }

  /// The file's storage version; empty before etcd 3.6.
  private static func storageVersion(of reader: BoltReader) throws -> String {
    var version = ""
    try reader.forEach(in: "meta") { key, value in
      if key.elementsEqual("storageVersion".utf8) { version = String(decoding: value, as: UTF8.self) }
    }
    return version
  }

  /// Throws if the file isn't a complete snapshot.
  ///
  /// - Parameter skippingHash: also accepts a file copied from a data directory, which has no SHA-256.
  func check(skippingHash: Bool) throws {
    let file = try disk.open(path, .read)
    defer { file.close() }
    try checkKind(of: file)
    if skippingHash { return }
    if try hasDigest(file) { return }
    let size = try file.size()
    guard ForeignFile.isDatabase(head: try file.read(ForeignFile.headSize, at: 0)) else {
      throw ShellError(
        "\(path) is not an etcd snapshot",
        remedy: "specify a file that was created by `snapshot save`")
    }
    // The hash is missing. Distinguish a truncated snapshot from an intact file that was copied from a data directory.
    let message = "snapshot missing hash but --skip-hash-check=false"
    guard size % SnapshotFile.sectorSize == 0 else {
      throw ShellError(
        message, cause: "\(path) is truncated: it ends in the middle of a database page, after \(size) bytes",
        remedy: "copy the whole file again")
    }
    do {
      _ = try BoltReader(file)
    } catch .damaged(_, _, let problem) {
      throw ShellError(
        message, cause: "\(path) is truncated or damaged: \(problem)",
        remedy: "copy the whole file again, or use another snapshot")
    } catch {
      throw ShellError(message, cause: error.description, remedy: error.remedy)
    }
    throw ShellError(
      message, cause: "\(path) has no SHA-256 checksum; it may be a database file copied from a data directory",
      remedy: "to restore it anyway, pass --skip-hash-check; recent writes that are only in the WAL will be missing")
  }

  /// Throws if the path is a pipe or a directory, or if the file is empty or has a known format other than a database.
  private func checkKind(of file: any DiskFile) throws {
    let head: [UInt8]
    do {
      head = try file.read(ForeignFile.headSize, at: 0)
    } catch {
      let isPipe = !PeekedFile.isDirectory(path) && (try? PeekedFile(path))?.size == nil
      if isPipe {
        throw ShellError(
          "\(error)", cause: "this command reads the snapshot twice, which a pipe does not allow",
          remedy: "save the snapshot to a file first, or open the pipe with `etch --from-snapshot`")
      }
      let database = "\(path)/member/snap/db"
      guard let databaseFile = try? disk.open(database, .read) else { throw error }
      databaseFile.close()
      throw ShellError(
        "\(path) is a data directory, not a snapshot file",
        remedy: "create a snapshot from it first, with `etch --from-snapshot DATA-DIR snapshot save NEW-FILE`")
    }
    if head.isEmpty { throw ShellError("\(path) is empty", remedy: "save a new snapshot") }
    if let foreign = ForeignFile(head: head) { throw ShellError("\(path) \(foreign.kind)", remedy: foreign.remedy) }
  }

  /// Whether the file ends with a SHA-256, which a copy from a data directory doesn't. Throws if the SHA-256 is wrong.
  private func hasDigest(_ file: any DiskFile) throws -> Bool {
    let digest = try SnapshotDigest(of: file)
    guard digest != .wrong else {
      throw ShellError(
        "\(path) is damaged or truncated: its SHA-256 checksum does not match",
        remedy: "save a new snapshot under another name, or see `help recovery` to salvage keys from this file")
    }
    return digest == .right
  }
}
