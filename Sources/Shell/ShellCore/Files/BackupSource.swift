import DiskIO
import EtcdAPI
import ShellInput
import ShellLanguage

/// A snapshot, a backend file or a member's directory that a user has named. One that comes through a pipe is held in
/// memory.
public struct BackupSource: Sendable {
  public let path: String
  public let disk: any Disk
  /// Whether to read what is intact in spite of damage.
  public let salvages: Bool
  /// The WAL to replay onto it, if any.
  public package(set) var replay: ReplayOptions?

  /// - Parameters:
  ///   - name: `-` for standard input.
  ///   - opened: the file, if the caller has looked at it already.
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
    if file.size != nil, name != "-" {
      disk = PosixDisk()
      return
    }
    disk = MemoryDisk()
    try disk.createDirectory(MemoryDisk.folder(of: path))
    let copy = try disk.open(path, .create)
    var size = 0
    var meter = InputMeter(
      path, limit: .database, remedy: "save the snapshot to a file, and pass the file name instead")
    while let piece = try await file.next() {
      try meter.add(bytes: piece.count)
      try copy.write(piece, at: size)
      size += piece.count
    }
  }

  /// Adds a remedy to an error from reading it.
  public func explained(_ error: EtcdError) -> ShellError {
    var explained = ShellError(error)
    guard error.code == .dataLoss, !salvages else { return explained }
    // Not a line to paste: without the user's other words, `import` would take every key.
    explained.remedy =
      """
      nothing was changed; to read the intact data and see what was lost, add --salvage (before --from-snapshot, or \
      after `import` or `diff`)
      """
    return explained
  }
}
