import ShellCore
import ShellLanguage

/// etcdutl commands that are not supported.
extension Command {
  private static let dataFolder = Flag.file("data-dir", "path to the etcd data dir")
  private static let backupFolder = Flag.file("backup-dir", "path to the backup dir")

  package static let backup = Command(
    "backup", group: .maintenance, summary: "[legacy] offline backup of etcd directory",
    flags: [
      dataFolder, Flag.file("wal-dir", "path to the etcd wal dir"), backupFolder,
      Flag.file("backup-wal-dir", "path to the backup wal dir"),
      Flag.bool("with-v3", default: true, "backup v3 backend data"),
    ],
    examples: ["backup --data-dir default.etcd --backup-dir backup.etcd"], place: .offline
  ) { invocation in
    try invocation.require(backupFolder)
    try invocation.require(dataFolder)
    throw ShellError(
      "backup is not supported: it only applies to the v2 store",
      remedy:
        "`etcdctl snapshot save FILE` while the node runs; `etcdutl snapshot restore` makes a data folder from the file",
      status: ExitStatus.badFeature)
  }

  package static let snapshotSaveElsewhere = Command(
    "snapshot save", group: .maintenance, summary: "Stores an etcd node backend snapshot to a given file",
    parameters: [Parameter("file", .file, optional: true)], examples: ["snapshot save backup.db"],
    place: .offline
  ) { _ in
    throw ShellError.badArguments("In order to download snapshot use: `etcdctl snapshot save ...`")
  }
}
