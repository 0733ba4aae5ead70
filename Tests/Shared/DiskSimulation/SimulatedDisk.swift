import DiskIO
import Synchronization

/// A disk in memory with the failures of a real one.
///
/// It distinguishes written from synced data. A crash keeps what was synced; for the rest, each sector randomly
/// survives or not. Names not synced by `syncDirectory` may also be lost, newest first.
///
///     write A, sync, write B, write C, crash   ->   A, A+B, A+half of C, A+B+C, …
public final class SimulatedDisk: Disk {
  /// The size that a device writes completely or not at all.
  public static let sectorSize = 512

  struct State {
    /// The files as the running process sees them, and as a crash would leave them.
    var names: [String: SimulatedInode] = [:]
    var durableNames: [String: SimulatedInode] = [:]
    /// Name changes that aren't durable yet, oldest first.
    var pendingNames: [NameChange] = []
    var folders: Set<String> = ["/", "."]
    var capacity = Int.max
    var isReadOnly = false
    var failures: [DiskError.Operation: Failure] = [:]
    var generator: SeededGenerator
    var syncCount = 0
    /// Incremented by a crash, which invalidates open files.
    var epoch = 0
  }

  struct NameChange {
    var folder: String
    /// The name's inode after the change; nil if it was removed.
    var effects: [(path: String, inode: SimulatedInode?)]
  }

  struct Failure {
    var after: Int
    var reason: DiskError.Reason
    var text: String
  }

  private let state: Mutex<State>

  /// - Parameter seed: determines what survives a crash.
  public init(seed: UInt64 = 1) {
    state = Mutex(State(generator: SeededGenerator(seed: seed)))
  }

  // MARK: Faults

  /// Simulates a power failure: unsynced data and names randomly survive or not, and open files become invalid.
  public func crash() {
    state.withLock { state in
      state.epoch += 1
      var names = state.durableNames
      let kept = state.pendingNames.isEmpty ? 0 : Int.random(in: 0...state.pendingNames.count, using: &state.generator)
      for change in state.pendingNames.prefix(kept) {
        for effect in change.effects { names[effect.path] = effect.inode }
      }
      state.pendingNames = []
      state.names = names
      state.durableNames = names
      for path in names.keys.sorted() {
        names[path]!.crash(&state.generator)
      }
    }
  }

  /// Simulates the death of the process: locks are released, but all written data stays.
  public func killProcess() {
    state.withLock { state in
      state.epoch += 1
      for inode in state.names.values { inode.isLocked = false }
    }
  }

  /// Limits the total size of all files. Writing beyond it fails as on a full disk.
  public var capacity: Int {
    get { state.withLock { $0.capacity } }
    set { state.withLock { $0.capacity = newValue } }
  }

  /// The total size of all files.
  public var used: Int { state.withLock { $0.used } }

  /// Whether every change fails for lack of permission.
  public var isReadOnly: Bool {
    get { state.withLock { $0.isReadOnly } }
    set { state.withLock { $0.isReadOnly = newValue } }
  }

  /// Makes a call fail: the next one of its kind, or the one after `count` successful ones.
  public func fail(
    _ operation: DiskError.Operation, after count: Int = 0, _ reason: DiskError.Reason = .deviceFailed,
    systemText: String = "Input/output error"
  ) {
    state.withLock { $0.failures[operation] = Failure(after: count, reason: reason, text: systemText) }
  }

  /// Removes all requested failures that haven't happened yet.
  public func heal() { state.withLock { $0.failures = [:] } }

  /// Flips a bit of a file, for all readers and across crashes.
  public func flipBit(of path: String, at offset: Int, bit: Int = 0) {
    state.withLock { state in
      guard let inode = state.names[path] else { preconditionFailure("no file \(path)") }
      inode.flipBit(at: offset, bit)
    }
  }

  /// The number of times a file was synced.
  public var syncCount: Int { state.withLock { $0.syncCount } }

  /// The paths of all files, sorted by their bytes.
  public var paths: [String] { state.withLock { $0.names.keys.sorted() } }

  // MARK: Disk

  public func open(_ path: String, _ access: FileAccess) throws(DiskError) -> any DiskFile {
    try changing { state throws(DiskError) in
      if let inode = state.names[path] {
        if case .create = access {
          try state.check(.create, path)
          inode.resize(to: 0)
        } else {
          try state.check(.open, path, isChange: false)
        }
        return SimulatedFile(path: path, disk: self, inode: inode, epoch: state.epoch)
      }
      switch access {
      case .read, .update:
        if state.folders.contains(path) {
          return SimulatedFile(path: path, disk: self, inode: SimulatedInode(), epoch: state.epoch)
        }
        throw DiskError(.open, path, .missing, systemText: "No such file or directory")
      case .create, .openOrCreate:
        try state.check(.create, path)
        try state.checkFolder(of: path, .create)
        let inode = SimulatedInode()
        state.note([(path, inode)], folder: Self.folder(of: path))
        return SimulatedFile(path: path, disk: self, inode: inode, epoch: state.epoch)
      }
    }
  }

  /// Folders are durable at once. Losing one would be no different from losing the names in it.
  public func createDirectory(_ path: String) throws(DiskError) {
    try changing { state throws(DiskError) in
      guard !state.folders.contains(path) else { return }
      try state.check(.createDirectory, path)
      var folder = path
      while state.folders.insert(folder).inserted { folder = Self.folder(of: folder) }
    }
  }

  public func list(_ path: String) throws(DiskError) -> [String] {
    try changing { state throws(DiskError) in
      try state.check(.list, path, isChange: false)
      guard state.folders.contains(path) else {
        throw DiskError(.list, path, .missing, systemText: "No such file or directory")
      }
      let children = (Array(state.names.keys) + state.folders).filter { $0 != path && Self.folder(of: $0) == path }
      return Set(children.map { String($0.dropFirst(path == "/" ? 1 : path.utf8.count + 1)) }).sorted()
    }
  }

  public func exists(_ path: String) throws(DiskError) -> Bool {
    state.withLock { $0.names[path] != nil || $0.folders.contains(path) }
  }

  public func rename(_ path: String, to newPath: String) throws(DiskError) {
    try changing { state throws(DiskError) in
      try state.check(.rename, path)
      if let inode = state.names[path] {
        state.note([(path, nil), (newPath, inode)], folder: Self.folder(of: newPath))
        return
      }
      guard state.folders.remove(path) != nil else {
        throw DiskError(.rename, path, .missing, systemText: "No such file or directory")
      }
      state.folders.insert(newPath)
      let moved = state.names.keys.filter { $0.hasPrefix(path + "/") }.sorted()
      var effects: [(String, SimulatedInode?)] = []
      for old in moved {
        effects.append((old, nil))
        effects.append((newPath + old.dropFirst(path.count), state.names[old]))
      }
      state.note(effects, folder: Self.folder(of: newPath))
    }
  }

  public func remove(_ path: String) throws(DiskError) {
    try changing { state throws(DiskError) in
      try state.check(.remove, path)
      if state.names[path] != nil {
        state.note([(path, nil)], folder: Self.folder(of: path))
      } else if state.folders.remove(path) == nil {
        throw DiskError(.remove, path, .missing, systemText: "No such file or directory")
      }
    }
  }

  public func syncDirectory(_ path: String) throws(DiskError) {
    try changing { state throws(DiskError) in
      try state.check(.sync, path)
      // A journal commits in order, so this makes all changes up to this folder's last one durable.
      guard let last = state.pendingNames.lastIndex(where: { $0.folder == path }) else { return }
      for change in state.pendingNames[...last] {
        for effect in change.effects { state.durableNames[effect.path] = effect.inode }
      }
      state.pendingNames.removeSubrange(...last)
    }
  }

  func changing<Result: ~Copyable & Sendable>(
    _ body: (inout State) throws(DiskError) -> sending Result
  ) throws(DiskError) -> Result {
    try state.withLock(body)
  }
}

extension SimulatedDisk.State {
  var used: Int { names.values.reduce(0) { $0 + $1.content.size } }

  /// Throws if the test requested a failure of this call.
  mutating func check(_ operation: DiskError.Operation, _ path: String, isChange: Bool = true) throws(DiskError) {
    if isChange && isReadOnly {
      throw DiskError(operation, path, .notPermitted, systemText: "Permission denied")
    }
    guard let failure = failures[operation] else { return }
    if failure.after > 0 {
      failures[operation]!.after -= 1
      return
    }
    failures[operation] = nil
    throw DiskError(operation, path, failure.reason, systemText: failure.text)
  }

  func checkFolder(of path: String, _ operation: DiskError.Operation) throws(DiskError) {
    guard folders.contains(SimulatedDisk.folder(of: path)) else {
      throw DiskError(operation, path, .missing, systemText: "No such file or directory")
    }
  }

  mutating func note(_ effects: [(path: String, inode: SimulatedInode?)], folder: String) {
    for effect in effects { names[effect.path] = effect.inode }
    pendingNames.append(SimulatedDisk.NameChange(folder: folder, effects: effects))
  }
}
