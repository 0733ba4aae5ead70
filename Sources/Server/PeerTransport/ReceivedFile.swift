import DiskIO
import Dispatch
import EtcdAPI
import EtcdServer
import NIOCore
import Synchronization

/// Creates the temporary files for incoming snapshots.
final class TemporaryFiles: Sendable {
  private let folder: String?
  private let number = Atomic(0)

  /// - Parameter folder: nil to keep them in memory.
  init(in folder: String?) { self.folder = folder }

  /// - Returns: the open file, and its entry in the directory, which is nil for a file in memory.
  func open() throws(EtcdError) -> (file: any DiskFile, directoryEntry: TemporaryFile?) {
    guard let folder else { return (MemoryFile("a snapshot"), nil) }
    let number = number.wrappingAdd(1, ordering: .relaxed).newValue
    do throws(DiskError) {
      // Use the suffix `.tmp`, so that the node removes a leftover file at its next start.
      let directoryEntry = try TemporaryFile(at: "\(folder)/peer-\(number).tmp", on: PosixDisk(keepingOwnerOf: folder))
      return (directoryEntry.file, directoryEntry)
    } catch {
      throw EtcdError(.unavailable, "cannot make a temporary file", cause: "\(error)", remedy: error.remedy)
    }
  }
}

/// The file for a received snapshot, created when the first bytes arrive.
final class ReceivedFile: Sendable {
  private let files: TemporaryFiles
  private let file = Mutex<(file: any DiskFile, directoryEntry: TemporaryFile?)?>(nil)

  init(_ files: TemporaryFiles) { self.files = files }

  func write(_ bytes: ByteBuffer, at offset: Int) throws(EtcdError) {
    let file = try opened().file
    let failure = bytes.withUnsafeReadableBytes { bytes -> DiskError? in
      do throws(DiskError) { try file.write(bytes, at: offset) } catch { return error }
      return nil
    }
    if let failure {
      throw EtcdError(.unavailable, "cannot write the snapshot", cause: "\(failure)", remedy: failure.remedy)
    }
  }

  /// Decodes the snapshot. The file is synced at the same time, so that it can become the node's checkpoint.
  func snapshot(_ head: RaftMessage) throws(EtcdError) -> SnapshotMessage {
    let (file, directoryEntry) = try opened()
    let syncedEntry = Mutex<TemporaryFile?>(nil)
    let syncing = DispatchGroup()
    DispatchQueue.global().async(group: syncing) {
      let didSync = (try? file.sync()) != nil
      if didSync { syncedEntry.withLock { $0 = directoryEntry } }
    }
    var snapshot = try SnapshotMessage(head, file)
    syncing.wait()
    // The node can adopt the file only if it holds exactly the decoded state.
    if snapshot.isFileReusable { snapshot.syncedFile = syncedEntry.withLock { $0 } }
    return snapshot
  }

  private func opened() throws(EtcdError) -> (file: any DiskFile, directoryEntry: TemporaryFile?) {
    try file.withLock { file throws(EtcdError) in
      if let file { return file }
      let opened = try files.open()
      file = opened
      return opened
    }
  }
}
