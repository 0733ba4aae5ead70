import ShellCore
import ShellFlags
import ShellLanguage

/// etcdutl commands that are not supported.
extension Command {
  private static let dataDirectory = Flag.file("data-dir", "the data directory of a stopped member")
  private static let backupDirectory = Flag.file("backup-dir", "the destination directory for the backup")

  package static let backup = Command(
    "backup", group: .maintenance, summary: "Backs up the legacy v2 store (not supported)",
    flags: [
      dataDirectory, Flag.file("wal-dir", "the member's WAL directory"), backupDirectory,
      Flag.file("backup-wal-dir", "the destination directory for the WAL backup"),
      Flag.bool("with-v3", default: true, "also back up the v3 keys"),
    ],
    examples: ["backup --data-dir default.etcd --backup-dir backup.etcd"], effects: .writesFiles, place: .offline
  ) { invocation in
    try invocation.require(backupDirectory)
    try invocation.require(dataDirectory)
    throw ShellError(
      "backup is not supported: it only applies to the v2 store",
      remedy:
        "back up a running member with `etcdctl snapshot save FILE`, and restore with `etcdutl snapshot restore`",
      status: ExitStatus.unsupported)
  }

  package static let snapshotSaveElsewhere = Command(
    "snapshot save", group: .maintenance, summary: "Saves a snapshot (not supported; use etcdctl)",
    parameters: [Parameter("file", .file, optional: true)], examples: ["snapshot save backup.db"],
    place: .offline
  ) { _ in
    throw ShellError.badArguments("In order to download snapshot use: `etcdctl snapshot save ...`")
  }
}
