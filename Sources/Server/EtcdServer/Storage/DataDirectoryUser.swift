import DiskIO
import Platform

/// The process that has a data directory open.
///
/// An embedded node writes its process ID and client URLs into the directory's lock file, one per line. The URLs are
/// valid only while the process with that ID holds the lock.
public struct DataDirectoryUser {
  /// Empty if unknown, or if the node accepts no clients.
  public private(set) var clientURLs: [String] = []

  /// Nil if the directory is not in use.
  public init?(of folder: String) {
    let path = FolderStorage.lockPath(folder)
    guard let file = try? PosixDisk().open(path, .update) else { return nil }
    defer { file.close() }
    do {
      try file.lock()
      return nil  // The lock was free, so no process uses the directory.
    } catch {
      guard case .locked(let processID) = error.reason else { return nil }
      let bytes = (try? PosixDisk().read(path, limit: .small)) ?? []
      let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
      if let processID, lines.first == String(processID) { clientURLs = Array(lines.dropFirst()) }
    }
  }
}

extension EtcdNode {
  /// Records the client URLs for ``DataDirectoryUser``. A failure only makes another process's error less helpful.
  public func recordClientURLs() {
    guard case .folder(let folder) = configuration.durability else { return }
    let lines = [String(getpid())] + configuration.clientURLs
    let file = try? disk.open(FolderStorage.lockPath(folder), .create)
    try? file?.write(Array(lines.joined(separator: "\n").utf8), at: 0)
    file?.close()
  }
}
