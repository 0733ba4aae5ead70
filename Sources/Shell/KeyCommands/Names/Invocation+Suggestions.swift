import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellOutput

extension Invocation {
  /// Quotes a key for the shell in which the user has typed the command.
  func quotedForPasting(_ key: Data) -> String { session.mode == .oneShot ? shellQuoted(key) : quoted(key) }

  /// Builds a suggested command with `keys` as its last arguments. To amend the current command, use `correctedLines`.
  ///
  /// - Parameter areKeys: true if each name means a single key and not a directory, even if it ends with a slash.
  func suggestion(_ start: SuggestedCommand, keys: [Data], areKeys: Bool = false) -> SuggestedCommand {
    let needsDashes = keys.contains { argument(forKey: $0).first == UInt8(ascii: "-") }
    let names = keys.map { suggestedName($0, isKey: areKeys) }
    return SuggestedCommand(joining: (needsDashes ? [start, "--"] : [start]) + names)
  }

  /// Tells a person what was not found, since an empty result prints nothing.
  func hintAtEmptyResult(_ text: String, under prefix: Data) async {
    hint(prefix.isEmpty ? text : "\(text) under \(quoted(prefix))")
    await hintAtKeysOutside(prefix)
  }

  /// Tells a person who has found nothing in `/` that it doesn't contain all keys, unlike the root of a file system.
  func hintAtKeysOutside(_ prefix: Data) async {
    if let found = await leadingSlashHint(outside: prefix) { inform(found.text, run: found.commands) }
  }

  /// Counts the keys without a leading slash. Nil if there are none, if `prefix` is not `/`, or if no person reads it.
  func leadingSlashHint(outside prefix: Data) async -> (text: String, commands: [SuggestedCommand])? {
    guard personReadsResults, prefix == Data([DirectoryPath.separator]) else { return nil }
    let ranges = [
      KeyRange(key: KeyRange.all.key, end: prefix),
      KeyRange(key: KeyRange.end(ofPrefix: prefix), end: KeyRange.all.end),
    ]
    let requests = ranges.map { range in
      RangeRequest(range, at: viewpoint.revision) { $0.countOnly = true }
    }
    guard let count = try? await etcd.ranges(requests).reduce(0, { $0 + Int($1.count) }), count > 0 else { return nil }
    let isSessionsRevision = viewpoint.revision == session.viewpoint.revision
    let list: SuggestedCommand = isSessionsRevision ? "ls" : "ls --rev \(viewpoint.revision)"
    return (
      "\(keyCount(count)) \(count == 1 ? "has" : "have") no leading slash, and / does not contain such keys",
      viewpoint.directory.isEmpty ? [list] : ["cd", list]
    )
  }

  /// Tells a person that the wildcards in a name were taken literally, if they would have matched keys.
  func hintAtWildcard(in name: Data) async {
    await ifHintsAreShown {
      if let found = await wildcardHint(for: name) { inform(found.textWithRemedy, run: found.commands) }
    }
  }
}
