import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage

extension Comparer {
  /// Runs `diff --with`, and returns true if there are differences. It shows what an import would change. With a key
  /// argument and without `--prune`, the sides are swapped, to show how the stored keys have changed since the source
  /// (typically a backup) was saved.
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
      let storedName = invocation.shownKey(change.key, at: revision)
      let sourceName = invocation.shownKey(change.key) + Array(" in \(source.shown)".utf8)
      differences.show(shown, named: isImport ? (storedName, sourceName) : (sourceName, storedName))
    }
    var summary = ChangeSet.Summary()
    if isImport {
      summary = try await importer.changes(isGuarded: true, at: revision).walk { step in
        for change in step.changes { show(change, storedAt: change.old?.modRevision) }
      }
    } else {
      let skipsLeased = LeasedKeys(for: invocation) == .skip
      let hasKeys = try await importer.compare(at: revision) { change, revision in
        guard skipsLeased, change.leavesLease else { return show(change, storedAt: revision) }
        summary.add(ChangeSet.Step(remark: .hasLease(change.key)))
      }
      // Fail if neither side has the key, so that a mistyped name isn't reported as having no differences.
      guard hasKeys else {
        let key = invocation.words[0].data
        throw ShellError("no key matches \(invocation.quoted(key)), either in the cluster or in the --with source")
      }
    }
    Plan(invocation: invocation).showSkippedKeys(of: summary)
    return isDifferent
  }
}
