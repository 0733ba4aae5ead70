import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage

extension Invocation {
  /// Leaves out the keys that the loop's listing has excluded, as if the command had that `--exclude` too. This applies
  /// to each argument that selects many keys for a write or a stored result, through a variable or a `cd` within
  /// the loop.
  mutating func spareExcludedKeys(of loop: RunningLoop) async throws {
    guard loop.hasExclusions, command.effects.contains(.writesKeys) || selectsForWrite || ValueTrace.current != nil,
      let start = command.parameters.firstIndex(where: { $0.isKey || $0.kind == .directory }),
      command.flags.contains(where: { $0.name == Scope.exclusions.flag.name })
    else { return }
    let first = command.parameters[start]
    let hasScope = flags[Scope.prefix] || flags[Scope.directory] || first.isPrefix || first.kind == .directory
    let followsCD = hasRelativeName && loop.hasChangedDirectory
    for index in start..<(command.takesSeveralNames ? max(start + 1, words.count) : start + 1) {
      let hasVariable = words.dropFirst(index).first?.valueParts.isEmpty == false
      guard hasScope || isPattern(at: index), hasVariable || followsCD else { continue }
      loopExclusions[index] = try await inheritedPatterns(at: index, from: loop.exclusions)
    }
  }

  /// Nil if the argument selects no excluded key. Throws if it selects nothing else, and is no item.
  private func inheritedPatterns(at index: Int, from listings: [ListingExclusions]) async throws -> [KeyPattern]? {
    let prefix = prefix(at: index)
    let inherited = listings.flatMap { $0.patterns(for: prefix) }
    if inherited.isEmpty { return nil }

    let range = KeyRange(prefix: prefix)
    let found = try await survey(range, excluding: inherited)
    // Without a filter, a range is deleted in one request. The history has keys that the survey doesn't see.
    guard found.hasExcluded || command.group == .revisions else { return nil }
    let named = KeyRange(key: directory(at: index))
    let coversItem = listings.contains { $0.listsName(in: range) || $0.listsName(in: named) }
    if found.hasExcluded, !found.hasOthers, !coversItem {  // An empty result would pass for the named keys.
      throw ShellError.badArguments(
        "\(quoted(prefix)) has no keys but those that the loop's listing has excluded",
        remedy: "if you mean the excluded keys, name them in a line of their own, outside this loop",
        at: words.dropFirst(index).first)
    }
    session.note(Warning("the loop leaves out the keys that its listing has excluded", repetition: .once))
    return inherited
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
