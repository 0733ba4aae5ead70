import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage

extension Comparer {
  /// Shows what an import would change. With a key and without `--prune`, shows instead how the stored keys have moved
  /// away from the source, as from a backup.
  ///
  /// - Returns: true if there are differences.
  func showDifferences(from source: Word, isPrefix: Bool, keysOnly: Bool) async throws -> Bool {
    guard invocation.words.count <= 1 else {
      throw ShellError.badArguments(
        "`diff --with` takes only one key",
        remedy: "to specify a revision, append it to the key, as in `KEY@-1`",
        at: invocation.words[1])
    }
    let options = try ImportOptions(
      invocation, from: source, document: invocation.documentForFlag,
      names: invocation.words.filter { !$0.bytes.isEmpty }, isPrefix: isPrefix)
    let importer = try Importer(options, for: invocation)
    let revision = invocation.given(Revision.start) ?? invocation.viewpoint.revision
    let isImport = importer.prunes || invocation.words.isEmpty
    let differences = Differences(invocation, isDryRun: isImport)
    var isDifferent = false
    func show(_ change: KeyChange, storedAt revision: Int64?) {
      isDifferent = true
      let shown = isImport ? change : KeyChange(key: change.key, old: change.new, new: change.old)
      if keysOnly { return differences.showKey(of: shown) }
      let here = invocation.shownKey(change.key, at: revision)
      let there = invocation.shownKey(change.key) + Array(" in \(source.shown)".utf8)
      differences.show(shown, named: isImport ? (here, there) : (there, here))
    }
    if isImport {
      try await importer.changes(isGuarded: true, at: revision).walk { step in
        for change in step.changes { show(change, storedAt: change.old?.modRevision) }
      }
    } else if try await !importer.compare(at: revision, show) {
      // A mistyped name would look like one without differences.
      let key = invocation.words[0].data
      throw ShellError(
        "neither side has a key \(isPrefix ? "that begins with" : "at or below") \(invocation.quoted(key))",
        plainly: "no key matches \(invocation.quoted(key)), either in the cluster or in the --with source")
    }
    return isDifferent
  }
}
