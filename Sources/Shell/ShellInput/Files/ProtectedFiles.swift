import DiskIO
import ShellLanguage

/// The files that no command may write: a running member's database and WAL, and the files that `--replay` reads.
package struct ProtectedFiles: Sendable {
  private var replayedBackup: String?
  private var replayedDirectories: [String] = []

  package init() {}

  package init(forCopyOf source: BackupSource) {
    guard let replay = source.replay else { return }
    if replay.hasBackup { replayedBackup = resolvedPath(source.path) }
    // Without a `member` subdirectory, use the path itself, because --replay also accepts a member or WAL directory.
    let member = PeekedFile.isDirectory("\(replay.directory)/member") ? "\(replay.directory)/member" : replay.directory
    // Resolve the subdirectories separately, because they may be symbolic links to other disks.
    replayedDirectories = [member, "\(member)/wal", "\(member)/snap"].map(resolvedPath)
  }

  package func checkWrite(to path: String) throws(ShellError) {
    // Follow even a dangling symbolic link, because writing to it would create its target.
    let resolved = resolvedPath((try? SharedDirectory.followingLinks(path)) ?? path)
    if resolved == replayedBackup {
      throw .badArguments(
        "cannot overwrite \(path), the backup that this replay is based on",
        cause: "the backup may contain history that the new file lacks", remedy: "choose another file name")
    }
    if let directory = replayedDirectories.first(where: { "\(resolved)/".hasPrefix("\($0)/") }) {
      throw .badArguments(
        "cannot write to \(path), which is in the directory being replayed",
        remedy: "choose a path outside \(directory)")
    }
    if FileLockProbe.belongsToRunningMember(resolved) {
      throw .badArguments(
        "cannot overwrite \(path), which belongs to a running member",
        cause: "changing a member's database or WAL would corrupt its data",
        remedy: "choose another path; to restore the cluster from a snapshot, see `help recovery`")
    }
  }
}
