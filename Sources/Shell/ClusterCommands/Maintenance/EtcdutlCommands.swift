import ShellCore
import ShellLanguage

/// etcdutl commands that are not supported.
extension Command {
  private static let dataDirectory = Flag.file("data-dir", "the data folder of a stopped member")
  private static let backupDirectory = Flag.file("backup-dir", "the folder for the copy")

  package static let backup = Command(
    "backup", group: .maintenance, summary: "Is not supported: it was for the v2 store",
    flags: [
      dataDirectory, Flag.file("wal-dir", "the folder of the write-ahead log"), backupDirectory,
      Flag.file("backup-wal-dir", "the folder for the copy of the log"),
      Flag.bool("with-v3", default: true, "copy the v3 keys too"),
    ],
    examples: ["backup --data-dir default.etcd --backup-dir backup.etcd"], effects: .writesFiles, place: .offline
  ) { invocation in
    try invocation.require(backupDirectory)
    try invocation.require(dataDirectory)
    throw ShellError(
      "backup is not supported: it only applies to the v2 store",
      remedy:
        "`etcdctl snapshot save FILE` while the node runs; `etcdutl snapshot restore` makes a data folder from the file",
      status: ExitStatus.badFeature)
  }

  package static let snapshotSaveElsewhere = Command(
    "snapshot save", group: .maintenance, summary: "Refers to etcdctl, which saves snapshots",
    parameters: [Parameter("file", .file, optional: true)], examples: ["snapshot save backup.db"],
    place: .offline
  ) { _ in
    throw ShellError.badArguments("In order to download snapshot use: `etcdctl snapshot save ...`")
  }
}
