import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  private static let folder = Flag.file("data-dir", "the data folder of a stopped member")
  private static let targetVersion = Flag.text(
    "target-version", "the release that is to open the data, from 3.5 on, for example 3.6")
  private static let isForced = Flag.bool("force", "set the storage version even of an unknown release")

  package static let migrate = Command(
    "migrate", group: .maintenance, summary: "Prepares the data folder of a stopped member for another release of etcd",
    flags: [folder, targetVersion, isForced, GlobalFlags.lockTimeout],
    details: """
      etcd from 3.6 on keeps a storage version in its data. This sets it, or removes it for 3.5, and changes nothing else.
      To take a running cluster back, use `downgrade enable`.
      """,
    examples: [
      "snapshot save backup.db", "snapshot restore backup.db --data-dir restored.etcd",
      "migrate --data-dir restored.etcd --target-version 3.6",
    ], effects: .writesFiles, place: .offline, checkForm: { _ = try migrationTarget(of: $0) }
  ) { invocation in
    let target = try migrationTarget(of: invocation)
    let typed = invocation[targetVersion]
    do {
      let backend = try await OfflineBackend(folder: invocation[folder], until: invocation.lockDeadline)
      let migration = StorageMigration(meta: try backend.meta())
      let meta = try migration.meta(of: target, isForced: invocation[isForced])
      if let meta { try backend.rewrite(newMeta: meta) }
      invocation.report(["folder": .text(invocation[folder]), "version": .text(typed), "changed": .flag(meta != nil)]) {
      }
      invocation.console.writeErrorLine(
        "\(invocation[folder]) \(meta == nil ? "already had" : "now has") the form of etcd \(typed)")
    } catch {
      throw ShellError(ofFile: error)
    }
  }

  private static func migrationTarget(of invocation: Invocation) throws(ShellError) -> MinorVersion {
    try invocation.require(folder)
    try invocation.require(targetVersion)
    let typed = invocation[targetVersion]
    guard let target = MinorVersion(typed), typed.filter({ $0 == "." }).count == 1 else {
      throw ShellError.badArguments(
        "wrong target version format, expected \"X.Y\", got \"\(typed)\"", remedy: "for example --target-version 3.6",
        at: invocation.word(of: targetVersion))
    }
    guard target >= .etcd35 else {
      throw ShellError.badArguments(
        "target version \"\(typed)\" not supported. Minimal \"3.5\"", at: invocation.word(of: targetVersion))
    }
    return target
  }
}

/// Converts between the storage formats of etcd releases. Since 3.6, the `meta` bucket records the storage version.
private struct StorageMigration {
  private static let versionKey = "storageVersion"
  private static let newest = MinorVersion.etcd37

  let meta: [String: [UInt8]]

  /// The bucket's pairs for a release; nil if it has them already.
  func meta(of target: MinorVersion, isForced: Bool) throws(ShellError) -> [String: [UInt8]]? {
    if try release() == target { return nil }
    guard target <= Self.newest || isForced else {
      throw ShellError(
        "version \"\(target.text)\" is not supported", cause: "the newest release known here is 3.\(Self.newest.minor)",
        remedy: "use the etcdutl of that release")
    }
    var changed = meta
    changed[Self.versionKey] = target < .etcd36 ? nil : Array(target.text.utf8)
    return changed
  }

  private func release() throws(ShellError) -> MinorVersion {
    if let version = meta[Self.versionKey].flatMap({ MinorVersion(String(decoding: $0, as: UTF8.self)) }) {
      return version
    }
    guard meta["term"] != nil else {
      throw ShellError(
        "cannot detect the storage version: missing term information", cause: "etcd 3.4 or older wrote the data",
        remedy: "start etcd 3.5 with it first, until it has written a snapshot")
    }
    return .etcd35
  }
}
