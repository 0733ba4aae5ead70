import DiskIO
import EtcdAPI

// A restore never overwrites anything. These checks say what is in its way.
extension SnapshotRestore {
  /// What etcd itself creates in a data directory.
  private static let dataDirectoryEntries: Set = ["member", "fixtures"]

  func checkDestination(on disk: any Disk) throws {
    let names: [String]
    do throws(DiskError) {
      names = try contents(of: folder, on: disk)
    } catch {
      throw notEmptyError(
        cause: error.description, remedy: "specify a new or empty directory that you can write to with --data-dir")
    }
    if let path = lockedFile(on: disk) {
      throw notEmptyError(
        cause: "a member is still running, or another process is using its data: \(path) is locked",
        remedy: """
          stop the member and try again. Do not move its data while it runs, because it could then overwrite the \
          restored files
          """)
    }
    if names.contains("member"), Self.dataDirectoryEntries.isSuperset(of: names) {
      throw notEmptyError(
        cause: "the directory contains a member's data, which a restore never overwrites",
        remedy: "specify another --data-dir, or stop the member, move its data aside and try again",
        run: [try commandToMoveAside(names, on: disk)])
    }
    if !names.isEmpty {
      throw notEmptyError(
        cause: "the directory contains \(listed(names))",
        remedy: "specify a new or empty directory with --data-dir, or move these files elsewhere")
    }
    guard (try? contents(of: walDirectory, on: disk))?.isEmpty == true else {
      throw EtcdError(
        .failedPrecondition, "wal-dir \"\(walDirectory)\" exists",
        remedy: "specify a new or empty directory with --wal-dir, or stop the member and move its WAL files aside")
    }
  }

  func notEmptyError(cause: String, remedy: String, run commands: [SuggestedCommand] = []) -> EtcdError {
    EtcdError(
      .failedPrecondition, "data-dir \"\(folder)\" not empty or could not be read",
      plainly: "cannot restore into \(folder)"
    ).explained(cause: cause, remedy: remedy, run: commands)
  }

  /// A running etch locks its lock file, and a running etcd locks its database. Both lock their WAL.
  private func lockedFile(on disk: any Disk) -> String? {
    guard (try? disk.exists("\(folder)/member")) == true else { return nil }
    let segments = ((try? disk.list(walDirectory)) ?? []).filter { $0.hasSuffix(".wal") }
    let paths = [FolderStorage.lockPath(folder)] + segments.map { "\(walDirectory)/\($0)" }
    if let path = paths.first(where: FileLockProbe.hasRecordLock) { return path }
    // The member may keep its WAL in a directory that this restore doesn't know.
    let database = FolderStorage.checkpointPath(folder)
    return FileLockProbe.hasDatabaseLock(database) ? database : nil
  }

  /// Leaves out what a new file system contains.
  private func contents(of directory: String, on disk: any Disk) throws(DiskError) -> [String] {
    guard try disk.exists(directory) else { return [] }
    return try disk.list(directory).filter { $0 != "lost+found" }
  }

  /// The directory itself stays, because it may be a mount point, and the restored files get its owner.
  private func commandToMoveAside(_ names: [String], on disk: any Disk) throws -> SuggestedCommand {
    let directory = PosixDisk.withoutLinks(folder)
    var destination = "\(directory).old"
    var number = 1
    while try disk.exists(destination) {
      number += 1
      destination = "\(directory).old-\(number)"
    }
    let sources = names.map { "\(directory)/\($0)" }
    return .system("mkdir -m 700 \(destination) && mv \(arguments: sources) \(destination)")
  }
}
