import DiskIO
import EtcdAPI

// A restore never overwrites anything. These checks say what is in its way.
extension SnapshotRestore {
  private static let adviceOnOtherMembers =
    "If the cluster has other members, stop them all before you restore any; see `help recovery`"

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
          restored files. \(Self.adviceOnOtherMembers)
          """)
    }
    if names.contains("member"), Self.dataDirectoryEntries.isSuperset(of: names) {
      throw notEmptyError(
        cause: "the directory contains a member's data, which a restore never overwrites",
        remedy: """
          specify another --data-dir, or stop the member, move its data aside and try again. \(Self.adviceOnOtherMembers)
          """,
        run: try commandsToMoveAside(names, on: disk))
    }
    if !names.isEmpty {
      throw notEmptyError(
        cause: "the directory contains \(listed(names))",
        remedy: "specify a new or empty directory with --data-dir, or move these files elsewhere")
    }
    guard let walFiles = try? contents(of: walDirectory, on: disk), walFiles.isEmpty else {
      throw EtcdError(
        .failedPrecondition, "wal-dir \"\(walDirectory)\" exists",
        remedy: """
          specify a new or empty directory with --wal-dir, or stop the member and move its WAL files aside. \
          \(Self.adviceOnOtherMembers)
          """)
    }
  }

  func notEmptyError(cause: String, remedy: String, run commands: [SuggestedCommand] = []) -> EtcdError {
    EtcdError(
      .failedPrecondition, "data-dir \"\(folder)\" not empty or could not be read", cause: cause, remedy: remedy,
      run: commands)
  }

  private func lockedFile(on disk: any Disk) -> String? {
    if (try? disk.exists("\(folder)/member")) == true {
      return FileLockProbe.lockedFile(inMemberDirectory: "\(folder)/member")
        ?? FileLockProbe.lockedFile(inWALDirectory: walDirectory)
    }
    guard (try? disk.exists(folder)) == true else { return nil }
    // The user may have named `member`, `member/wal` or `member/snap` instead of the data directory.
    let database = PosixDisk.resolvingSymlinks("\(folder)/db")
    if FileLockProbe.belongsToRunningMember(database) { return database }
    return FileLockProbe.lockedFile(inMemberDirectory: folder) ?? FileLockProbe.lockedFile(inWALDirectory: folder)
  }

  /// Lists a directory without `lost+found`, which even a new file system contains.
  private func contents(of directory: String, on disk: any Disk) throws(DiskError) -> [String] {
    guard try disk.exists(directory) else { return [] }
    return try disk.list(directory).filter { $0 != "lost+found" }
  }

  /// Commands that move the directory's contents aside. The directory itself stays, because it may be a mount point,
  /// and the restored files inherit its owner.
  private func commandsToMoveAside(_ names: [String], on disk: any Disk) throws -> [SuggestedCommand] {
    let directory = PosixDisk.resolvingSymlinks(folder)
    var destination = "\(directory).old"
    var number = 1
    while try disk.exists(destination) {
      number += 1
      destination = "\(directory).old-\(number)"
    }
    let sources = names.map { "\(directory)/\($0)" }
    return [.asRoot("mkdir -m 700 \(destination)"), .asRoot("mv \(arguments: sources) \(destination)/")]
  }
}
