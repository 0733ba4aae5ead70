import BoltFile
import DiskIO

/// The backend file of a data directory. As long as this object lives, no node can open the directory.
final class OfflineBackend: Sendable {
  private let path: String
  private let disk = PosixDisk()
  /// The lock on `member/lock`, which an etch server holds while it runs; nil if that file doesn't exist.
  private let directoryLock: (any DiskFile)?
  private let fileLock: BackendLock

  /// - Parameter deadline: when to stop waiting for a running etcd; nil for never.
  init(directory: String, until deadline: ContinuousClock.Instant?) async throws {
    path = "\(directory)/member/snap/db"
    let lockPath = "\(directory)/member/lock"
    directoryLock = try disk.exists(lockPath) ? disk.open(lockPath, .update) : nil
    fileLock = try await BackendLock(path, until: deadline)
    try directoryLock?.lock()
  }

  deinit { directoryLock?.close() }

  private static let metaBucket = "meta"

  /// The pairs of the `meta` bucket: the last applied entry, compactions, and the storage version.
  func meta() throws -> [String: [UInt8]] {
    let file = try disk.open(path, .read)
    defer { file.close() }
    return try Self.meta(BoltReader(file))
  }

  private static func meta(_ reader: BoltReader) throws -> [String: [UInt8]] {
    var pairs: [String: [UInt8]] = [:]
    try reader.forEach(in: metaBucket) { key, value in pairs[String(decoding: key, as: UTF8.self)] = Array(value) }
    return pairs
  }

  /// Atomically replaces the file with a defragmented copy.
  ///
  /// - Parameter newMeta: the pairs of the `meta` bucket; nil to keep them.
  /// - Returns: the size before and after.
  func rewrite(newMeta: [String: [UInt8]]? = nil) throws -> (before: Int, after: Int) {
    let source = try disk.open(path, .read)
    defer { source.close() }
    let before = try source.size()
    let file = try AtomicFile(path)
    let after = try copy(source, to: file.contents, newMeta)
    try file.commit()
    return (before, after)
  }

  private func copy(_ source: any DiskFile, to file: any DiskFile, _ newMeta: [String: [UInt8]]?) throws -> Int {
    let reader = try BoltReader(source)
    var writer = BoltWriter(file)
    for bucket in reader.buckets {
      try writer.beginBucket(bucket)
      if let newMeta, bucket == Self.metaBucket {
        let pairs = newMeta.map { (key: Array($0.key.utf8), value: $0.value) }
        let sortedPairs = pairs.sorted { $0.key.lexicographicallyPrecedes($1.key) }
        for (key, value) in sortedPairs { try writer.add(key, value) }
      } else {
        try reader.forEach(in: bucket) { key, value in
          try Task.checkCancellation()
          try writer.add(key, value)
        }
      }
    }
    return try writer.finish()
  }
}
