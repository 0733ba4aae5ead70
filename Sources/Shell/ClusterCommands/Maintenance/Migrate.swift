import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  fileprivate static let directory = Flag.file("data-dir", "the data directory of a stopped member")
  fileprivate static let targetVersion = Flag.text(
    "target-version", "the etcd version to migrate to, such as 3.6; must be 3.5 or later")
  private static let isForced = Flag.bool("force", "set the storage version even if the target version is unknown")

  package static let migrate = Command(
    "migrate", group: .maintenance, summary: "Migrates a data directory to another etcd version",
    flags: [directory, targetVersion, isForced, GlobalFlags.lockTimeout],
    details: """
      etcd 3.6 and later record a storage version in the database. This command sets the storage version in a stopped
      member's data directory, or removes it if the target is 3.5. Nothing else is changed. To downgrade a running
      cluster, use `downgrade enable` instead.
      """,
    examples: [
      "snapshot save backup.db", "snapshot restore backup.db --data-dir restored.etcd",
      "migrate --data-dir restored.etcd --target-version 3.6",
    ], effects: .writesFiles, place: .offline, options: MigrateOptions.self
  ) { options, invocation in
    let typed = options.typedTarget
    do {
      let backend = try await OfflineBackend(directory: options.directory, until: invocation.lockDeadline)
      let migration = StorageMigration(meta: try backend.meta())
      let meta = try migration.migratedMeta(to: options.target, isForced: invocation[isForced])
      if let meta { _ = try await invocation.cancellingOnSignal { try backend.rewrite(newMeta: meta) } }
      invocation.report(["folder": .text(options.directory), "version": .text(typed), "changed": .flag(meta != nil)]) {}
      invocation.console.writeErrorLine(
        "\(options.directory) \(meta == nil ? "already has" : "now has") the storage format of etcd \(typed)")
    } catch {
      throw ShellError(etcdutlError: error)
    }
  }
}

private struct MigrateOptions: CommandOptions {
  let directory: String
  let target: MinorVersion
  let typedTarget: String

  init(_ arguments: some Arguments) throws {
    try arguments.require(Command.directory)
    try arguments.require(Command.targetVersion)
    let typed = arguments[Command.targetVersion]
    guard let target = MinorVersion(typed), typed.filter({ $0 == "." }).count == 1 else {
      throw ShellError.badArguments(
        "wrong target version format, expected \"X.Y\", got \"\(typed)\"",
        remedy: "specify a major and minor version, as in `--target-version 3.6`",
        at: arguments.word(of: Command.targetVersion))
    }
    guard target >= .etcd35 else {
      throw ShellError.badArguments(
        "target version \"\(typed)\" not supported. Minimal \"3.5\"", at: arguments.word(of: Command.targetVersion))
    }
    self.target = target
    typedTarget = typed
    directory = arguments[Command.directory]
  }
}

/// Converts between the storage formats of etcd releases. Since 3.6, the `meta` bucket records the storage version.
private struct StorageMigration {
  private static let versionKey = "storageVersion"
  private static let newest = MinorVersion.etcd37

  let meta: [String: [UInt8]]

  /// The contents of the `meta` bucket after a migration to `target`, or nil if the data already has that version.
  func migratedMeta(to target: MinorVersion, isForced: Bool) throws(ShellError) -> [String: [UInt8]]? {
    if try currentVersion() == target { return nil }
    guard target <= Self.newest || isForced else {
      throw ShellError(
        "version \"\(target.text)\" is not supported",
        cause: "the latest etcd version that etch supports is 3.\(Self.newest.minor)",
        remedy: "use the etcdutl that comes with the target version")
    }
    var changed = meta
    changed[Self.versionKey] = target < .etcd36 ? nil : Array(target.text.utf8)
    return changed
  }

  private func currentVersion() throws(ShellError) -> MinorVersion {
    if let version = meta[Self.versionKey].flatMap({ MinorVersion(String(decoding: $0, as: UTF8.self)) }) {
      return version
    }
    guard meta["term"] != nil else {  // etcd has stored the term since 3.5.
      throw ShellError(
        "cannot detect the storage version: missing term information",
        cause: "the data was written by etcd 3.4 or older",
        remedy: "first run etcd 3.5 on this data directory until it writes a Raft snapshot")
    }
    return .etcd35
  }
}
