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
    let range = KeyRange(prefix: prefix(at: 0))
    guard words.first?.valueParts.isEmpty == false || (isFirstNameRelative && loop.hasChangedDirectory) else { return }
    spared = loop.spared(by: range)
    if spared.isEmpty { return }
    let coversItem = loop.listsName(in: range) || loop.listsName(in: KeyRange(key: directory(at: 0)))
    if !coversItem { try await refuseIfAllAreSpared(in: range) }
    session.note(Warning("the loop leaves out the keys that its listing has excluded", repetition: .once))
  }

  /// An empty result would pass for the keys that the command has named.
  private func refuseIfAllAreSpared(in range: KeyRange) async throws {
    let count = try await etcd.range(RangeRequest(range, at: viewpoint.revision) { $0.countOnly = true }).count
    guard spared.contains(where: { $0.count(in: range) >= count }) else { return }
    throw ShellError.badArguments(
      "\(quoted(range.key)) has no keys but those that the loop's listing has excluded",
      remedy: "if you mean the excluded keys, name them in a line of their own, outside this loop", at: words.first)
  }
}
