import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  fileprivate static let directory = Flag.file("data-dir", "the data directory of a stopped member")
  fileprivate static let walDirectory = Flag.file(
    "wal-dir", "the WAL directory, if it is outside the data directory")

  package static let checkV2Store = Command(
    "check v2store", group: .maintenance, summary: "Checks a data directory for keys in the legacy v2 store",
    flags: [directory, walDirectory],
    details: """
      etcd 3.6 does not start if its data directory contains v2 keys. Before you upgrade a member from 3.5, stop it
      and run this check on its data directory. The exit status is 1 if any v2 keys are found.
      """,
    examples: [
      "snapshot save backup.db", "snapshot restore backup.db --data-dir restored.etcd",
      "check v2store --data-dir restored.etcd",
    ], place: .offline, options: V2StoreOptions.self
  ) { options, invocation in
    let content = try invocation.session.localNodes.v2Content(options.directory, options.walDirectory)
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
        remedy: """
          while still on etcd 3.5, migrate the v2 keys and their clients to the v3 API; then delete the v2 keys and \
          wait for etcd to write its next Raft snapshot
          """)
    }
    invocation.report("No custom content found in both v2store and WAL records.")
  }
}

private struct V2StoreOptions: CommandOptions {
  let directory: String
  let walDirectory: String

  init(_ arguments: some Arguments) throws {
    try arguments.require(Command.directory)
    directory = arguments[Command.directory]
    walDirectory = arguments.given(Command.walDirectory) ?? "\(arguments[Command.directory])/member/wal"
  }
}
