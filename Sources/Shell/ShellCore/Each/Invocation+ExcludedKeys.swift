import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage

extension Invocation {
  /// Leaves out the keys that the loop's listing has excluded, as if the command had that `--exclude` too. This applies
  /// if it selects many keys for a write, through a variable or a `cd` within the loop.
  mutating func spareExcludedKeys(of loop: RunningLoop) async throws {
    guard loop.hasExclusions, command.effects.contains(.writesKeys) || selectsForWrite,
      let first = command.parameters.first, first.isKey || first.kind == .directory,
      selectsMany || flags[Scope.directory] || first.isPrefix,
      command.flags.contains(where: { $0.name == Scope.exclusions.flag.name })
    else { return }
    guard words.first?.valueParts.isEmpty == false || (isFirstNameRelative && loop.hasChangedDirectory) else { return }
    let prefix = prefix(at: 0)
    let inherited = loop.exclusions.flatMap { $0.patterns(for: prefix) }
    if inherited.isEmpty { return }

    let range = KeyRange(prefix: prefix)
    let found = try await survey(range, excluding: inherited)
    // Without a filter, a range is deleted in one request. The history has keys that the survey doesn't see.
    guard found.hasExcluded || command.group == .revisions else { return }
    let named = KeyRange(key: directory(at: 0))
    let coversItem = loop.exclusions.contains { $0.listsName(in: range) || $0.listsName(in: named) }
    if found.hasExcluded, !found.hasOthers, !coversItem {  // An empty result would pass for the named keys.
      throw ShellError.badArguments(
        "\(quoted(prefix)) has no keys but those that the loop's listing has excluded",
        remedy: "if you mean the excluded keys, name them in a line of their own, outside this loop", at: words.first)
    }
    loopExclusions = inherited
    session.note(Warning("the loop leaves out the keys that its listing has excluded", repetition: .once))
  }

  /// Reads the names again, because the command may see other keys than the listing: it runs later, and may have `--rev`.
  private func survey(_ range: KeyRange, excluding patterns: [KeyPattern]) async throws
    -> (hasExcluded: Bool, hasOthers: Bool)
  {
    var found = (hasExcluded: false, hasOthers: false)
    let restored = command.effects.contains(.writesKeys) ? flags.given(Revision.start) : nil
    for revision in Set([viewpoint.revision, restored ?? viewpoint.revision]) {
      var scan = KeyScan(range, on: listingClient, at: revision, keysOnly: true)
      while found != (true, true), let page = try await scan.next() {
        let excludedCount = page.count { kv in patterns.contains { $0.match(in: kv.key) != nil } }
        if excludedCount > 0 { found.hasExcluded = true }
        if excludedCount < page.count { found.hasOthers = true }
      }
    }
    return found
  }
}
