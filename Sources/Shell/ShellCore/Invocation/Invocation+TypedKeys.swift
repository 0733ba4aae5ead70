import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage

// Resolves key arguments at the prompt, and in scripts with `:set patterns on`. The columns are `Parameter.KeyUse`.
//
//                   reads           readsOne     changes        other uses
//     '/app/*'      that key        that key     that key       that key
//     /app/*/x      the matches     one match    the matches    is refused
//     /app/         the directory   -            -              -
//
// At the prompt, an unquoted name is also checked for mistakes, such as a missing leading slash. If a parameter is
// "tried as typed", that check is postponed: the command sends the name, and checks it only if the key is missing.
extension Invocation {
  /// - Parameter isNested: true in a transaction. It can't be retried with a corrected name, so no check is postponed.
  func resolvingTypedKeys(isNested: Bool) async throws -> Invocation {
    if specifiesKeyRange || command.flags.contains(where: { $0.makesKeysLiteral && isGiven($0) }) { return self }
    var invocation = self
    for index in ownArgumentIndices {
      let parameter = command.parameter(at: index)
      let isRevision = parameter.kind == .revision && TypedRevision(words[index].bytes, withTimes: true) != nil
      guard parameter.isKey || [.directory, .revision].contains(parameter.kind), !isRevision else { continue }
      invocation = try await invocation.resolvingTypedKey(at: index, for: parameter.use, isNested: isNested)
    }
    return invocation
  }

  /// Resolves one key argument. Commands call this directly if they only learn at run time which argument is a key.
  package func resolvingTypedKey(at index: Int, for use: Parameter.KeyUse, isNested: Bool = false) async throws
    -> Invocation
  {
    guard use != .literal, index < words.count, !words[index].bytes.isEmpty else { return self }
    try await refuseIfNameMissesKeys(at: index, for: use, isNested: isNested)
    guard expandsPatterns else { return self }
    let word = words[index]
    let parameter = command.parameter(at: index)
    let onlyReads = use == .reads || use == .readsOne
    // If `let` captures the result, don't correct the name or read it as a directory: later lines expect the exact key.
    let needsExactKey = onlyReads && console.result != nil
    var invocation = self
    if KeyPattern(wholeKey: patternText(at: index)).hasWildcards {
      try checkPattern(word, for: use)
      invocation.usePattern(at: index)
      if session.isTypedAtPrompt { await informOfKey(namedLikePattern: word, as: parameter) }
    } else if use == .names, session.isTypedAtPrompt, word.endsInUnquotedSlash {  // Such as a lock's name.
      try explainFinalSlash(of: word, as: parameter)
    } else if use == .reads, parameter.isKey, !parameter.isPrefix, !flags[Scope.prefix], !needsExactKey {
      if word.endsInUnquotedSlash { invocation.flags.switchOn(Scope.directory.flag, word: word) }  // As if with `-r`.
    }
    if session.isTypedAtPrompt, word.isBare, !needsExactKey, !(onlyReads && context.decidesBranch) {
      if parameter.isTriedAsTyped, !isNested {
        invocation.isFirstNameUnchecked = true
      } else if onlyReads {
        invocation = try await invocation.correctingNameForRead(at: index) ?? invocation
      } else {
        try await invocation.checkWrittenName(at: index, for: use)
      }
    }
    if use == .readsOne, invocation.isPattern(at: index) { try await invocation.useOnlyMatch(at: index) }
    return invocation
  }

  /// Tells the user if a pattern with brackets is also the literal name of an existing key, such as `/pages/[id]`.
  private func informOfKey(namedLikePattern word: Word, as parameter: Parameter) async {
    guard word.bytes.contains(UInt8(ascii: "[")), await exists(word.data, as: parameter, at: viewpoint.revision) == true
    else { return }
    inform("\(word.shown) is a pattern here; for the key or directory of that name, type \(Quoting.name(word.bytes))")
  }

  /// Rejects or explains a trailing slash in the name of a lock or permission, where it doesn't select a directory.
  private func explainFinalSlash(of word: Word, as parameter: Parameter) throws(ShellError) {
    let name = Quoting.name(word.bytes)
    switch parameter.subject {
    case .lock:
      throw .badArguments(
        "with its final slash, \(name) is a different name than \(Quoting.name(word.bytes.dropLast()))",
        remedy: "remove the slash, or quote the name to use it as typed", at: word)
    case .permission where !command.flags.contains { $0.role == .scope && isGiven($0) }:
      inform("\(name) is a single key here; add --prefix for the keys in that directory")
    default: break
    }
  }

  func patternText(at index: Int) -> [UInt8] {
    let word = words[index]
    guard command.parameter(at: index).isPattern, word.valueParts.isEmpty else { return word.patternText }
    // A pattern parameter keeps its wildcards even in quotes, so escape only the current directory before it.
    let directory = word.bytes.starts(with: viewpoint.directory) ? viewpoint.directory : []
    return Word(directory, origin: .quoted).patternText + word.bytes.dropFirst(directory.count)
  }

  private func checkPattern(_ word: Word, for use: Parameter.KeyUse) throws(ShellError) {
    guard [.reads, .readsOne, .changes].contains(use) else {
      let names = command.flags.hasScope(Scope.prefix.flag) ? "one key, or a prefix with --prefix" : "one key"
      throw .unexpandedPattern(word, in: command, taking: names)
    }
  }

  mutating func usePattern(at index: Int) {
    func pattern(_ text: [UInt8]) -> KeyPattern {
      if flags[Scope.prefix] { return KeyPattern(wholeKey: text + "*".utf8) }
      // Require one more character with `?`, so that `/app/*` doesn't match a key named `/app/`.
      return KeyPattern(wholeKey: text.suffix(2).elementsEqual("/*".utf8) ? text + "?".utf8 : text)
    }
    let text = patternText(at: index)
    var filter = KeyFilter(patterns: [pattern(text)])
    if filter.patterns[0].head.isEmpty {
      // A pattern that begins with a wildcard also matches after a leading slash, as `ls` shows both `a` and `/a`. A
      // command that changes keys excludes the keys with that slash again, to keep `rm -r *` safe.
      if command.parameter(at: index).use == .changes { filter.exclusions = [KeyPattern([DirectoryPath.separator])] }
      filter.patterns.insert(pattern([DirectoryPath.separator] + text), at: 0)
    }
    patterns[index] = filter
  }

  /// Replaces a pattern by the one key or directory that it matches. Throws if there are several matches, or none.
  private mutating func useOnlyMatch(at index: Int) async throws {
    let word = words[index]
    let filter = filter(at: index)
    var matches: KeySet = []
    var names = try await scan(KeyRange(prefix: prefix(at: index)), filter, keysOnly: true)
    while matches.count < 2, let page = try await names.next() {
      matches.formUnion(page.compactMap { filter.match(in: $0.key).map(HashedKey.init) })
    }
    guard let match = matches.first?.data else { throw noMatch(for: word) }
    guard matches.count == 1 else {
      throw ShellError.badArguments(
        "\(command.name) takes one name, but several match \(word.shown)", remedy: "use `ls` to list the matches",
        at: word)
    }
    patterns[index] = nil
    words[index].rewrite(to: Array(match.last == DirectoryPath.separator ? match.dropLast() : match))
  }

  package func noMatch(for word: Word) -> ShellError {
    // Advise quoting only in scripts, because at the prompt `informOfKey(namedLikePattern:as:)` has already done so.
    let mayBeName = !session.isTypedAtPrompt && word.hasActiveWildcard && word.bytes.contains(UInt8(ascii: "["))
    let remedy = mayBeName ? "if this is a key's name, quote it" : nil
    return ShellError("no keys match \(word.shown)", remedy: remedy, status: ExitStatus.conditionFailed, at: word).asNo
  }
}

extension ShellError {
  static func unexpandedPattern(_ word: Word, in command: Command, taking names: String) -> ShellError {
    .badArguments(
      "\(command.name) does not expand the pattern \(word.shown)",
      remedy: "name \(names); to use this text as a name, quote it", at: word)
  }
}
