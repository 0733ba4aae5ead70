import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage
import ShellOutput

// The rules for inexact names at the prompt. A name that exists, or that comes from a variable, is always literal.
//
//                  reads          readsOne       changes        creates        names
//     app/x        /app/x         /app/x         is corrected   is corrected   is corrected
//     /app/*/x     the matches    one match      the matches    is refused     is refused
//     /app         /app/          -              -              asks           -
extension Invocation {
  func resolvingTypedKeys() async throws -> Invocation {
    if namesRange || command.flags.contains(where: { $0.makesKeysLiteral && isGiven($0) }) { return self }
    var invocation = self
    for index in keyIndices {
      let parameter = command.parameter(at: index)
      let isRevision = parameter.kind == .revision && TypedRevision(words[index].bytes, withTimes: true) != nil
      guard parameter.isKey || [.directory, .revision].contains(parameter.kind), !isRevision else { continue }
      invocation = try await invocation.resolvingTypedKey(at: index, for: parameter.use)
    }
    return invocation
  }

  /// Applies the rules to one argument. A command calls this itself only if it must first find out which that is.
  package func resolvingTypedKey(at index: Int, for use: Parameter.KeyUse) async throws -> Invocation {
    guard session.isAttended, use != .literal, index < words.count else { return self }
    let word = words[index]
    let onlyReads = use == .reads || use == .readsOne
    // As in a Unix shell, quotes protect a name that is written to. People quote the patterns of reads out of habit.
    guard word.valueParts.isEmpty, !word.bytes.isEmpty, word.isBare || onlyReads else { return self }
    // `let` keeps a result for later lines, which expect the exact key.
    let mayGuess = word.isBare && (console.result == nil || !onlyReads)
    var invocation = self
    if mayGuess, try await lacksLeadingSlash(word.data, isPrefix: isPrefix(at: index)) {
      let meant = Data([DirectoryPath.separator]) + word.data
      guard onlyReads else { throw missingSlash(before: word.data, in: word) }
      console.writeErrorLine("\(Quoting.quoted(word.bytes)) not found; using \(Quoting.quoted(meant))")
      invocation = replacingArgument(at: index, with: meant)
    }
    let name = invocation.words[index].data
    if pattern(name).hasWildcards, try await exists(name, asPrefix: isPrefix(at: index)) != true {
      try await invocation.usePattern(at: index, for: use)
    } else if use == .creates {
      if asks, !flags[DryRun.flag], try await isOnlyDirectory(name) {
        try await confirm("\(Quoting.quoted(name)) is a directory; create a key with the same name?")
      }
    } else if use == .reads, console.result == nil, !isPrefix(at: index), !flags[Scope.directory] {
      try await invocation.widen(at: index, mayGuess: mayGuess)
    } else if command.parameter(at: index).isPrefix, !flags[Scope.prefix], !flags[Scope.directory] {
      try await noteNeighbours(ofDirectory: name)
    }
    return invocation
  }

  // MARK: A missing slash

  /// The rule for the key in `mod(app/x) = 3`. A transaction must not compare one key and then write another.
  package func checkSlash(of key: Data, inComparison word: Word) async throws {
    guard session.isAttended, word.isBare, word.valueParts.isEmpty, try await lacksLeadingSlash(key, isPrefix: false)
    else { return }
    throw missingSlash(before: key, in: word, at: word.bytes.prefix { $0 != UInt8(ascii: "(") }.count + 1)
  }

  /// True if the name exists only with a slash before it. For a new key, its outermost directory decides.
  private func lacksLeadingSlash(_ typed: Data, isPrefix: Bool) async throws(EtcdError) -> Bool {
    let pattern = pattern(typed)
    let name = pattern.hasWildcards ? pattern.head : typed
    guard viewpoint.directory.isEmpty, let first = name.first, first != DirectoryPath.separator else { return false }
    let asPrefix = pattern.hasWildcards || isPrefix
    let slash = Data([DirectoryPath.separator])
    let outermost = DirectoryPath.entry(of: name, below: Data()).name
    guard try await exists(slash + outermost, asPrefix: asPrefix) == true,
      try await exists(name, asPrefix: asPrefix) != true
    else { return false }
    if try await exists(outermost, asPrefix: asPrefix) != true { return true }
    return try await exists(slash + name, asPrefix: asPrefix) == true
  }

  private func missingSlash(before name: Data, in word: Word, at offset: Int = 0) -> ShellError {
    let top = DirectoryPath.entry(of: name, below: Data()).name
    var error = ShellError(
      "\(Quoting.shown(Array(name))) has no leading slash, unlike \(Quoting.quoted([DirectoryPath.separator] + top)) in the cluster",
      remedy: "add the slash, or quote the name to use it as typed", at: word)
    error.missingSlashOffset = offset
    return error
  }

  // MARK: A pattern

  private func pattern(_ name: Data) -> KeyPattern { KeyPattern(wholeKey: Array(name), in: viewpoint.directory) }

  private mutating func usePattern(at index: Int, for use: Parameter.KeyUse) async throws {
    let word = words[index]
    if use == .creates || use == .names {
      let hasPrefix = command.flags.hasScope(Scope.prefix.flag)
      throw ShellError.badArguments(
        "\(command.name) does not expand the pattern \(word.shown)",
        remedy:
          "name \(hasPrefix ? "one key, or a prefix with --prefix" : "one key"); to use this text as a name, quote it",
        at: word)
    }
    let text = flags[Scope.prefix] ? word.data + "*".utf8 : word.data
    var filter = KeyFilter(patterns: [pattern(text)])
    if filter.patterns[0].head.isEmpty {
      // The top level also shows the names that begin with a slash, but `rm -r *` must not delete them all.
      if use == .changes { filter.exclusions = [KeyPattern([DirectoryPath.separator])] }
      filter.patterns.insert(pattern([DirectoryPath.separator] + text), at: 0)
    }
    patterns[index] = filter
    guard use == .readsOne else { return }
    var matches: Set<Data> = []
    var names = scan(KeyRange(prefix: prefix(at: index)), filter, keysOnly: true)
    while matches.count < 2, let page = try await names.next() {
      matches.formUnion(page.compactMap { filter.match(in: $0.key) })
    }
    guard let match = matches.first else { throw ShellError.noMatch(for: word) }
    guard matches.count == 1 else {
      throw ShellError.badArguments(
        "\(command.name) takes one name, but several match \(word.shown)", remedy: "use `ls` to list the matches",
        at: word)
    }
    patterns[index] = nil
    words[index].rewrite(to: Array(match.last == DirectoryPath.separator ? match.dropLast() : match))
  }

  // MARK: A directory

  /// Reads a directory that was typed in place of a key, and a prefix such as `user:` in place of a directory.
  private mutating func widen(at index: Int, mayGuess: Bool) async throws(EtcdError) {
    let word = words[index]
    let name = word.data
    if command.parameter(at: index).kind == .directory {
      guard mayGuess, words.count == index + 1, ":.-_".utf8.contains(name[name.count - 1]),
        try await exists(name, asPrefix: false) == false, try await exists(name, asPrefix: true) == true
      else { return }
      return flags.switchOn(Scope.prefix.flag, word: word)
    }
    if name.last == DirectoryPath.separator {
      guard try await hasKeys(in: KeyRange(key: name)) == false else { return }
    } else {
      guard mayGuess, try await isOnlyDirectory(name) else { return }
      // A program or a file that gets the output of `get` expects one value.
      if console.isRedirected, command.effects.contains(.readsKeys) {
        return note("\(Quoting.quoted(name)) is a directory; to pass on its values, add -r --print-value-only")
      }
      console.writeErrorLine(
        "\(Quoting.quoted(name)) is not a key; using the directory \(Quoting.quoted(DirectoryPath.prefix(of: name)))")
    }
    flags.switchOn(Scope.directory.flag, word: word)
  }

  /// `export /app` takes a prefix, so it includes `/apple`.
  private func noteNeighbours(ofDirectory name: Data) async throws(EtcdError) {
    let directory = DirectoryPath.prefix(of: name)
    guard directory != name, let inside = try await count(in: KeyRange(prefix: directory)), inside > 0,
      let all = try await count(in: KeyRange(prefix: name)), all > inside
    else { return }
    let outside = keyCount(Int(all - inside))
    note("this prefix includes \(outside) outside \(Quoting.quoted(directory)); add the slash for only that directory")
  }

  // MARK: What exists

  private func isPrefix(at index: Int) -> Bool { flags[Scope.prefix] || command.parameter(at: index).isPrefix }

  private func isOnlyDirectory(_ name: Data) async throws(EtcdError) -> Bool {
    guard try await hasKeys(in: KeyRange(key: name)) == false else { return false }
    return try await hasKeys(in: KeyRange(prefix: DirectoryPath.prefix(of: name))) == true
  }

  /// Whether a key or directory has this name; nil if the user is not permitted to find out.
  private func exists(_ name: Data, asPrefix: Bool) async throws(EtcdError) -> Bool? {
    if !asPrefix, try await hasKeys(in: KeyRange(key: name)) == true { return true }
    return try await hasKeys(in: KeyRange(prefix: asPrefix ? name : DirectoryPath.prefix(of: name)))
  }

  private func hasKeys(in range: KeyRange) async throws(EtcdError) -> Bool? {
    try await count(in: range).map { $0 > 0 }
  }

  private func count(in range: KeyRange) async throws(EtcdError) -> Int64? {
    // Without a quorum, a write should fail with its own error.
    let request = RangeRequest(range, at: viewpoint.revision) {
      $0.countOnly = true
      $0.serializable = command.effects.writes || flags[Consistency.flag] == .serializable
    }
    do throws(EtcdError) {
      return try await etcd.range(request).count
    } catch {
      guard error.code == .permissionDenied else { throw error }
      return nil
    }
  }
}

extension Word {
  fileprivate var isBare: Bool { origin == .bare && endsBare && verbatim == nil }
}

extension ShellError {
  package static func noMatch(for word: Word) -> ShellError {
    ShellError("no keys match \(word.shown)", status: ExitStatus.badFeature, at: word)
  }
}
