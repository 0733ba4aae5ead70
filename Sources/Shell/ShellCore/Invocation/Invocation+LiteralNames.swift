import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage

// A script takes `/app/*` and `/app/` literally, so that it can use keys with such names. If there is no such key, but
// the name stands for other keys, the command is refused instead of succeeding without an effect.
extension Invocation {
  /// True if the argument has an unquoted wildcard or final slash, which the script takes literally.
  package func mayMissKeys(at index: Int) -> Bool {
    guard index < words.count, words[index].hasActiveWildcard || words[index].endsInUnquotedSlash else { return false }
    return !isTypedAtPrompt && !context.isForEtcdctl && !words[index].isFromCommandLine && !specifiesKeyRange
  }

  /// Checks an argument before the command runs.
  func refuseIfNameMissesKeys(at index: Int, for use: Parameter.KeyUse, isNested: Bool) async throws {
    let parameter = command.parameter(at: index)
    let isCheckedLater = parameter.isCheckedAfterMiss && !isNested && !flags[DryRun.flag]
    guard mayMissKeys(at: index), !isCheckedLater else { return }
    let waits = !command.effects.isDisjoint(with: Session.waitingEffects)
    // Any other command fails by itself if a key such as `/app/` is missing.
    let checksSlash = waits || parameter.isCheckedAfterMiss
    guard let refusal = literalName(at: index, for: use, checksSlash: checksSlash),
      await exists(words[index].data, as: parameter, at: viewpoint.revision) == false
    else { return }
    // A command that waits is meant for keys that don't exist yet.
    if waits { throw refusal }
    if await standsForKeys(at: index) { throw refusal }
  }

  /// Call this after the first argument has selected no key. A command that succeeds then needs no lookup.
  package func refuseIfMissedKeys() async throws {
    guard mayMissKeys(at: 0), let refusal = literalName(at: 0, for: command.parameters[0].use, checksSlash: true) else {
      return
    }
    if await standsForKeys(at: 0) { throw refusal }
  }

  /// Throws if the key in a comparison such as `version(/app/*) = 0` is a pattern or a directory. The comparison would
  /// hold for the missing key of that name, whatever keys exist.
  package func refuseSeveralKeys(inComparison key: Word) async throws {
    let pattern = KeyPattern(wholeKey: key.patternText)
    guard pattern.hasWildcards || key.endsInUnquotedSlash, !context.isForEtcdctl else { return }
    let counting = "to count the keys in a directory, use `assert count(DIRECTORY/) >= 1`"
    if pattern.hasWildcards, expandsPatterns {
      throw ShellError.unexpandedPattern(key, in: command, taking: "one key; \(counting)")
    }
    guard (try? await etcd.pairs(of: [key.data]).isEmpty) == true else { return }
    let filter = pattern.hasWildcards ? KeyFilter(patterns: [pattern]) : KeyFilter()
    guard await hasKeys(under: pattern.hasWildcards ? pattern.head : key.data, filter) else { return }
    throw ShellError.badArguments(
      "a comparison is about one key, but \(key.shown) stands for several",
      remedy: "name one key; \(counting); to compare the missing key with exactly this name, quote the name", at: key)
  }

  /// The error for an argument that would select many keys at the prompt, or that looks as if it did.
  private func literalName(at index: Int, for use: Parameter.KeyUse, checksSlash: Bool) -> ShellError? {
    let word = words[index]
    let parameter = command.parameter(at: index)
    guard [.reads, .readsOne, .changes].contains(use), !parameter.isPattern else { return nil }
    if hasPattern(at: index) {
      if expandsPatterns { return nil }
      return .badArguments(
        "no key is named \(word.shown), and a script takes wildcards literally",
        remedy: "quote the name for that one key; for every key that it matches, add `:set patterns on`", at: word)
    }
    let namesOneKey = parameter.kind == .key && !parameter.isPrefix && !flags[Scope.prefix] && !flags[Scope.directory]
    // With patterns, a read takes the name for a directory. `let` needs the exact key, as at the prompt.
    let isTakenAsDirectory = use == .reads && (expandsPatterns || console.result != nil)
    guard checksSlash, word.endsInUnquotedSlash, namesOneKey, !isTakenAsDirectory else { return nil }
    // A listing may also have keys, which --prefix would extend to their neighbours.
    var remedy = "add --prefix for the keys in the directory" + (word.endsBare ? ", or quote the name" : "")
    if word.endsInListedDirectory { remedy = "add -r for the keys in the directory; `rm -r` deletes a listed key too" }
    return .badArguments(
      "no key is named \(word.shown), and \(command.name) would not apply to the keys in that directory",
      remedy: remedy, at: word)
  }

  private func hasPattern(at index: Int) -> Bool { KeyPattern(wholeKey: patternText(at: index)).hasWildcards }

  /// True if the argument selects keys as a pattern or a directory.
  private func standsForKeys(at index: Int) async -> Bool {
    var expanded = self
    if hasPattern(at: index) { expanded.usePattern(at: index) }
    return await hasKeys(under: expanded.prefix(at: index), expanded.filter(at: index))
  }

  /// False also if the user may not read the keys.
  private func hasKeys(under prefix: Data, _ filter: KeyFilter) async -> Bool {
    guard var names = try? await scan(KeyRange(prefix: prefix), filter, keysOnly: true) else { return false }
    while let page = try? await names.next() {
      if !page.isEmpty { return true }
    }
    return false
  }
}

extension Word {
  /// A directory from a listing counts too, because it doesn't stand for a key with that name either.
  package var endsInUnquotedSlash: Bool { bytes.last == DirectoryPath.separator && (endsBare || endsInListedDirectory) }
}
