import Synchronization

/// A disk in memory, for nodes that store nothing permanently. Syncing does nothing, and file locks work only within
/// one instance.
public final class MemoryDisk: Disk {
  private struct State {
    var files: [String: MemoryFile.Inode] = [:]
    var folders: Set<String> = ["/", "."]
  }

  private let state = Mutex(State())

  public init() {}

  public func open(_ path: String, _ access: FileAccess) throws(DiskError) -> any DiskFile {
    try state.withLock { state throws(DiskError) in
      if let inode = state.files[path] {
        if case .create = access { inode.content.withLock { $0.resize(to: 0) } }
        return MemoryFile(path: path, inode: inode)
      }
      switch access {
      case .read, .update: throw DiskError.missing(.open, path)
      case .create, .openOrCreate:
        guard state.folders.contains(Self.folder(of: path)) else { throw DiskError.missing(.create, path) }
        let inode = MemoryFile.Inode()
        state.files[path] = inode
        return MemoryFile(path: path, inode: inode)
      }
    }
  }

  public func createDirectory(_ path: String) throws(DiskError) {
    state.withLock { state in
      var folder = path
      while !state.folders.contains(folder) {
        state.folders.insert(folder)
        folder = Self.folder(of: folder)
      }
    }
  }

  public func list(_ path: String) throws(DiskError) -> [String] {
    try state.withLock { state throws(DiskError) in
      guard state.folders.contains(path) else { throw DiskError.missing(.list, path) }
      let children = (Array(state.files.keys) + state.folders).filter { $0 != path && Self.folder(of: $0) == path }
      return children.map { String($0.dropFirst(path == "/" ? 1 : path.count + 1)) }.sorted()
    }
  }

  public func exists(_ path: String) throws(DiskError) -> Bool {
    state.withLock { $0.files[path] != nil || $0.folders.contains(path) }
  }

  public func rename(_ path: String, to newPath: String) throws(DiskError) {
    try state.withLock { state throws(DiskError) in
      if let inode = state.files.removeValue(forKey: path) {
        state.files[newPath] = inode
        return
      }
      guard state.folders.remove(path) != nil else { throw DiskError.missing(.rename, path) }
      state.folders.insert(newPath)
      for folder in state.folders.filter({ $0.hasPrefix(path + "/") }) {
        state.folders.remove(folder)
        state.folders.insert(newPath + folder.dropFirst(path.count))
      }
      for (file, inode) in state.files where file.hasPrefix(path + "/") {
        state.files[file] = nil
        state.files[newPath + file.dropFirst(path.count)] = inode
      }
    }
  }

  public func remove(_ path: String) throws(DiskError) {
    try state.withLock { state throws(DiskError) in
      if state.files.removeValue(forKey: path) != nil { return }
      guard state.folders.remove(path) != nil else { throw DiskError.missing(.remove, path) }
    }
  }

  public func syncDirectory(_ path: String) throws(DiskError) {}
}

extension DiskError {
  fileprivate static func missing(_ operation: Operation, _ path: String) -> DiskError {
    DiskError(operation, path, .missing, systemText: "No such file or directory")
  }
}
