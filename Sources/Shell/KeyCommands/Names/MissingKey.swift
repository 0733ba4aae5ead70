import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

/// What the user may have meant by a key that does not exist.
struct KeyHint {
  var text: String
  var advice = ScopeAdvice()

  var commands: [SuggestedCommand] { advice.commands }
  var textWithRemedy: String { advice.remedy.map { "\(text); \($0)" } ?? text }
}

extension Invocation {
  /// The error for a key that doesn't exist. A person is also told of a similar key that exists.
  ///
  /// - Parameters:
  ///   - revision: the store's revision, which is part of the etcdctl v2 text.
  ///   - isDirectory: true if keys below this name were expected.
  func missingKey(_ key: Data, at revision: Int64, isDirectory: Bool = false) async -> ShellError {
    if let index = words.indices.first(where: { isPattern(at: $0) && words[$0].data == key }) {
      return noMatch(for: words[index])
    }
    var error = ShellError(
      emptiness(of: key, isDirectory: isDirectory) ?? "key \(quoted(key)) not found",
      status: ExitStatus.conditionFailed, at: words.first)
    // A hint costs further requests, so look for one only if a person reads it.
    if personReadsResults { await addHint(to: &error, for: key, isDirectory: isDirectory) }
    return error.asNo.copyingEtcdctl(V2Error.keyNotFound(key).error(at: revision).message)
  }

  /// The message for a prefix or directory without keys; nil if the name stands for one key.
  private func emptiness(of name: Data, isDirectory: Bool) -> String? {
    if flags[Scope.prefix] { return "no key begins with \(quoted(name))" }
    return isDirectory ? "\(quoted(DirectoryPath.prefix(of: name))) is empty" : nil
  }

  private func addHint(to error: inout ShellError, for key: Data, isDirectory: Bool) async {
    if viewpoint.revision != 0 { error.cause = "revision \(viewpoint.revision) was read, and not the latest data" }
    if let outside = await leadingSlashHint(outside: key) {
      error.cause = outside.text
      error.commands = outside.commands
    } else if let hint = await similarNameHint(for: key) {
      error.message += "; \(hint.text)"
      error.remedy = hint.advice.remedy
      error.commands = hint.commands
    } else if !isDirectory, let other = await similarlySpelledKey(for: key) {
      error.message += "; did you mean \(quotedForPasting(other))?"
    } else if isTypedAtPrompt, String(decoding: key, as: UTF8.self).hasListInBraces {
      error.remedy = "etch does not expand braces, so write out each name"
    }
  }

  /// A hint for a name that wasn't found because its wildcards were taken literally.
  func wildcardHint(for key: Data) async -> KeyHint? {
    guard filter.patterns.isEmpty else { return nil }
    // Suggest --prefix for a final *. Don't do so for a write in a session that expands patterns, because there a
    // literal * was quoted on purpose.
    let offersPrefix = key.last == UInt8(ascii: "*") && !(expandsPatterns && command.effects.writes)
    if offersPrefix, let hint = await prefixHint(for: key) { return hint }
    return await quotingHint(for: key)
  }

  /// A hint for a quoted name that would match keys as a pattern without its quotes.
  private func quotingHint(for key: Data) async -> KeyHint? {
    let pattern = KeyPattern(wholeKey: Array(key))
    guard session.isTypedAtPrompt, pattern.hasWildcards, words.contains(where: { $0.origin == .quoted }) else {
      return nil
    }
    let request = RangeRequest(KeyRange(prefix: pattern.head), at: viewpoint.revision) {
      $0.keysOnly = true
      $0.limit = 1000
    }
    guard let kvs = try? await etcd.range(request).kvs, !kvs.contains(where: { $0.key == key }),
      kvs.contains(where: { pattern.match(in: $0.key) != nil })
    else { return nil }
    let text = "wildcards in quotes are ordinary characters; without the quotes, this pattern matches keys"
    return KeyHint(text: text)
  }

  /// A hint to use `--prefix`, if some keys begin with the text before a final `*`.
  private func prefixHint(for key: Data) async -> KeyHint? {
    let range = KeyRange(prefix: key.dropLast())
    let request = RangeRequest(range, at: viewpoint.revision) { $0.countOnly = true }
    guard let count = try? await etcd.range(request).count, count > 0 else { return nil }
    let verb = count == 1 ? "begins" : "begin"
    let fact = "\(keyCount(Int(count))) \(verb) with \(quoted(key.dropLast()))"
    return KeyHint(
      text: "* is not a wildcard here, but \(fact)", advice: adviceToSelect(key.dropLast(), with: Scope.prefix))
  }

  /// Suggests `--prefix` if the name is a directory and not a key.
  func hintAtDirectory(_ key: Data) async {
    let directory = DirectoryPath.prefix(of: key)
    guard !key.isEmpty, (try? await etcd.isDirectoryEmpty(directory)) == false,
      (try? await etcd.pairs(of: [key]).isEmpty) == true
    else { return }
    inform(
      "\(quoted(key)) is a directory; use --prefix to select the keys in it",
      run: adviceToSelect(directory, with: Scope.prefix).commands)
  }

  /// A key in the same directory whose name differs by a typing mistake.
  private func similarlySpelledKey(for key: Data) async -> Data? {
    let name = Data(key.reversed().prefix { $0 != DirectoryPath.separator }.reversed())
    // Skip short names, because any two of them look alike.
    guard personTypesAndReads, name.count >= 4 else { return nil }
    let directory = Data(key.dropLast(name.count))
    // To keep the range small, assume that the first letter is right.
    let request = RangeRequest(KeyRange(prefix: directory + name.prefix(1)), at: viewpoint.revision) {
      $0.keysOnly = true
      $0.limit = 200
    }
    guard let kvs = try? await etcd.range(request).kvs else { return nil }
    let names = kvs.filter { $0.key != key }.compactMap {
      String(validating: $0.key.dropFirst(directory.count), as: UTF8.self)
    }
    return NearMiss.best(for: String(decoding: name, as: UTF8.self), among: names).map { directory + $0.utf8 }
  }

  /// A hint about a literal wildcard, a directory of this name, or a name that differs in its first or last slash.
  private func similarNameHint(for key: Data) async -> KeyHint? {
    if let hint = await wildcardHint(for: key) { return hint }
    let slash = DirectoryPath.separator
    let leadingSlashToggled = key.first == slash ? key.dropFirst() : Data([slash]) + key
    let names = [key, Data(leadingSlashToggled)].map { $0.last == slash ? Data($0.dropLast()) : $0 }
    if names.contains(where: \.isEmpty) { return nil }
    let requests = names.flatMap { name in
      [KeyRange(key: name), KeyRange(prefix: DirectoryPath.prefix(of: name))].map { range in
        RangeRequest(range, at: viewpoint.revision) { $0.countOnly = true }
      }
    }
    // A user who may not read these keys gets the plain error.
    guard let counts = try? await etcd.ranges(requests).map({ Int($0.count) }) else { return nil }
    // Each name has two counts: as a key, and as a directory.
    for (index, name) in names.enumerated() {
      if counts[2 * index] > 0 {
        return KeyHint(text: "did you mean \(quotedForPasting(name))?")
      }
      let count = counts[2 * index + 1]
      if count > 0 { return await hint(atDirectory: name, withKeyCount: count) }
    }
    return nil
  }

  /// A hint that `name`, which has no final slash, is a directory, with the correction that suits the current command.
  private func hint(atDirectory name: Data, withKeyCount count: Int) async -> KeyHint {
    let directory = DirectoryPath.prefix(of: name)
    let advice: ScopeAdvice
    if command.group == .navigation {
      let lines = words.count == 1 ? correctedLines(replacing: [0: name]) : [suggestion("ls", keys: [name])]
      advice = ScopeAdvice(commands: lines)
    } else if flags[Scope.prefix] {
      advice = adviceToCorrectSlash(of: name)
    } else if command === Command.get {
      advice = adviceToSelect(directory, with: Scope.prefix)
    } else {
      advice = await adviceToSelect(directory: name)
    }
    return KeyHint(
      text: "\(quoted(directory)) is a directory with \(keyCount(count))", advice: advice)
  }
}

extension String {
  /// True if Bash would expand `{a,b}` or `{1..3}` in this text.
  var hasListInBraces: Bool { contains(/\{[^{}]*(,|\.\.)[^{}]*\}/) }
}
