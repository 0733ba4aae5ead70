import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  private static let revision = Flag.integer("rev", "hash up to this revision instead of the newest")

  package static let hashFile = Command(
    "hashkv", group: .maintenance, summary: "Hashes the keys and their history in a database file",
    parameters: [Parameter("file", .file)], flags: [revision, GlobalFlags.lockTimeout],
    details: """
      Takes a snapshot, or the file member/snap/db of a stopped member. Prints the hash, the revision up to which the
      history was hashed, and the compacted revision. `endpoint hashkv` prints the same hash for a member that has the
      same data.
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
      throw ShellError(ofFile: error)
    }
  }
}
