import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  private static let revision = Flag.integer(
    "rev", "hash the history up to this revision instead of the latest revision")

  package static let hashFile = Command(
    "hashkv", group: .maintenance, summary: "Hashes the keys and their history in a database file",
    parameters: [Parameter("file", .file)], flags: [revision, GlobalFlags.lockTimeout],
    details: """
      Specify a snapshot file, or the member/snap/db file in a stopped member's data directory. Prints the hash, the
      last revision included in the hash, and the compaction revision. To compare the file with a running member, use
      `endpoint hashkv`.
      """,
    examples: ["snapshot save backup.db", "hashkv backup.db"], output: .endpoints, place: .offline
  ) { invocation in
    let path = invocation.words[0].text
    do {
      let lock = try await BackendLock(path, isShared: true, until: invocation.lockDeadline)
      defer { withExtendedLifetime(lock) {} }
      try SnapshotFile(path: path).check(skippingHash: true)
      let hash = try invocation.session.localNodes.hash(path, try invocation.count(revision))
      try await invocation.show(.fileHash(hash))
    } catch {
      throw ShellError(etcdutlError: error)
    }
  }
}
