import ShellCore
import ShellLanguage

extension Command {
  private static let folder = Flag.file("data-dir", "a data folder that no running etcd uses")
  private static let walDirectory = Flag.file(
    "wal-dir", "the folder of the write-ahead log, if it is not in the data folder")

  package static let checkV2Store = Command(
    "check v2store", group: .maintenance, summary: "Checks a data folder for keys of the old v2 store",
    flags: [folder, walDirectory],
    details: """
      etcd 3.6 no longer starts with a folder that has such keys. Stop a member that runs etcd 3.5 or older, and check its
      folder before the upgrade. Exit status 1 if there are any.
      """,
    examples: [
      "snapshot save backup.db", "snapshot restore backup.db --data-dir restored.etcd",
      "check v2store --data-dir restored.etcd",
    ], place: .offline, checkForm: { try $0.require(folder) }
  ) { invocation in
    try invocation.require(folder)
    let folder = invocation[folder]
    let content = try invocation.session.localNodes.v2Content(
      folder, invocation.given(walDirectory) ?? "\(folder)/member/wal")
    let message =
      switch (content.contains(.snapshot), content.contains(.log)) {
      case (true, true): "detected custom v2 content in both v2store and WAL records"
      case (true, false): "detected custom content in v2store"
      case (false, true): "detected custom v2 content in WAL records"
      case (false, false): ""
      }
    if !message.isEmpty {
      throw ShellError(
        message,
        remedy: "with etcd 3.5, move these keys and their clients to the v3 API; then delete the v2 keys, and wait for "
          + "its next snapshot")
    }
    invocation.report("No custom content found in both v2store and WAL records.")
  }
}
