import DiskIO
import EtcdAPI
import ShellLanguage

/// A snapshot, backend file or data directory that the user has named. Piped input is copied into memory.
public struct BackupSource: Sendable {
  public let path: String
  public let disk: any Disk
  /// Whether to read what is intact in spite of damage.
  public let salvages: Bool
  /// The WAL to replay onto the backup, if any.
  public package(set) var replay: ReplayOptions?

  /// - Parameters:
  ///   - name: `-` for standard input.
  ///   - opened: the file, if the caller has already opened it to read its first bytes.
  package init(_ name: String, salvages: Bool, opened: PeekedFile? = nil) async throws {
    self.salvages = salvages
    path = name == "-" ? "standard input" : name
    if PeekedFile.isDirectory(name) {
      disk = PosixDisk()
      return
    }
    let file: PeekedFile
    do throws(ShellError) {
      file = if let opened { opened } else { try PeekedFile(name) }
    } catch {
      throw ShellError(error.message, remedy: "check the path")
    }
    let head = try await file.head(ForeignFile.headSize)
    if head.isEmpty { throw ShellError("\(path) is empty", remedy: "take a new snapshot with `snapshot save FILE`") }
    if let foreign = ForeignFile(head: head) { throw ShellError("\(path) \(foreign.kind)", remedy: foreign.remedy) }
    let canReadInPlace = file.size != nil && name != "-"  // A pipe has no size.
    if canReadInPlace {
      disk = PosixDisk()
      return
    }
    disk = MemoryDisk()
    try disk.createDirectory(MemoryDisk.folder(of: path))
    let copy = try disk.open(path, .create)
    var size = 0
    var meter = InputMeter(
      path, limit: .database,
      remedy: "save the snapshot to a file, which may be twice as large, or give etch more memory")
    while let piece = try await file.next() {
      try meter.add(bytes: piece.count)
      try copy.write(piece, at: size)
      size += piece.count
    }
  }

  /// Converts an error from reading the backup, and suggests `--salvage` if the backup is damaged.
  public func explained(_ error: EtcdError) -> ShellError {
    var explained = ShellError(error)
    guard error.code == .dataLoss, !salvages else { return explained }
    // No command is suggested: its other arguments are unknown here, and without them `import` would take every key.
    explained.remedy =
      """
      nothing was changed; to read the intact data and see what was lost, add --salvage (before --from-snapshot, or \
      after `import` or `diff`)
      """
    return explained
  }
}
