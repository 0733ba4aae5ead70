import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage

/// Normalizes the different ways to name revisions and keys, so that a command's body sees only one form.
///
///     typed                                   the body gets
///     ls /app@-1     ls /app --rev -1         /app, and the revision in its viewpoint
///     log /a@3       log /a 3                 /a --rev 3
///     del -r /app                             --prefix /app/
struct ArgumentResolver: Sendable {
  private let takesRevision: Bool
  /// True if `-r` becomes `--prefix`. `rm` and `ls` declare their own `-r`, which keeps its meaning from etcdctl v2.
  private let turnsDirectoryIntoPrefix: Bool

  private let takesDestination: Bool

  /// True if the command takes `--rev` or `-r`.
  let hasFlagsToResolve: Bool

  init(_ parameters: [Parameter], own: [Flag], all: [Flag]) {
    takesDestination = parameters.last?.use == .receives
    let takesDirectory = all.hasScope(Scope.directory.flag)
    takesRevision = all.contains { $0.role == .revision }
    turnsDirectoryIntoPrefix = takesDirectory && !own.hasScope(Scope.directory.flag)
    hasFlagsToResolve = takesRevision || takesDirectory
  }

  func resolve(_ typed: Invocation, isNested: Bool = false) async throws -> Invocation {
    var invocation = typed
    try checkScope(of: typed)
    if takesRevision, let (revision, word) = try await takeRevision(from: &invocation) {
      if typed.command.effects.contains(.readsKeys) { invocation.viewpoint.revision = revision }
      try invocation.flags.replace(Revision.start.flag, with: Array("\(revision)".utf8), word: word)
    }
    if typed.hasExclusions {
      invocation.exclusions = Exclusions(
        typed.flags.all(Scope.exclusions), optional: typed.flags.all(Scope.optionalExclusions), from: typed.viewpoint)
    }
    if typed.mayHavePatterns { invocation = try await invocation.resolvingTypedKeys(isNested: isNested) }
    invocation = resolvingDirectories(in: invocation)
    if takesDestination { invocation.resolveDeclaredDirectory() }
    if let loop = RunningLoop.current, !isNested { try await invocation.spareExcludedKeys(of: loop) }
    return invocation
  }

  func checkScope(of typed: Invocation) throws {
    if typed.flags[Scope.directory], typed.flags[Scope.prefix] {
      throw ShellError.badArguments("--prefix and --recursive cannot be combined", at: typed.word(of: Scope.directory))
    }
    for flag in [Scope.exclusions, Scope.optionalExclusions] where typed.flags.all(flag).contains(where: \.isEmpty) {
      throw ShellError.badArguments(
        "--\(flag.flag.name) needs a pattern, but its value is empty", at: typed.word(of: flag))
    }
  }

  /// Rewrites `-r /app` as `--prefix /app/`. Patterns are left as they are.
  func resolvingDirectories(in typed: Invocation) -> Invocation {
    var invocation = typed
    if turnsDirectoryIntoPrefix, invocation.flags[Scope.directory], let word = invocation.word(of: Scope.directory) {
      for (index, parameter) in zip(invocation.ownArgumentIndices, typed.command.parameters)
      where (parameter.isKey || parameter.kind == .directory) && invocation.patterns[index] == nil {
        invocation.words[index].bytes = Array(DirectoryPath.prefix(of: invocation.words[index].data))
        if invocation.words[index].bytes != typed.words[index].bytes { invocation.hasAddedSlash = true }
      }
      invocation.flags.switchOn(Scope.prefix.flag, word: word)
    }
    return invocation
  }

  /// Finds the revision in `--rev`, after the first key's `@` or in the next word, and removes it from the words.
  private func takeRevision(from invocation: inout Invocation) async throws -> (Int64, Word)? {
    let parameters = invocation.command.parameters
    var specified: (Int64, Word)?
    if let word = invocation.word(of: Revision.start) {
      specified = (try await invocation.revisionFromFlag(at: word), word)
    } else if let index = parameters.firstIndex(where: { $0.isKey || $0.kind == .directory }),
      invocation.ownArgumentIndices.contains(index),
      case (let key, let revision?) = try await invocation.keyAtRevision(invocation.words[index], of: parameters[index])
    {
      specified = (revision, invocation.words[index])
      invocation.words[index].rewrite(to: Array(key))
    }
    guard invocation.words.count > 1, let second = parameters.dropFirst().first, second.kind == .revision else {
      return specified
    }
    let word = invocation.words[1]
    if specified == nil, let typed = invocation.typedRevision(word) {
      invocation.words.remove(at: 1)
      return (try await invocation.revision(typed, at: word), word)
    }
    guard second.isStart else { return specified }  // If it is not a start revision, the word may be a key.
    if specified == nil { throw invocation.badRevision(word) }
    throw ShellError.badArguments(
      "\(invocation.command.name) takes only one revision, but two were specified", at: word)
  }
}

extension Invocation {
  /// The indices of the command's own arguments, without those of a program after `--`.
  var ownArgumentIndices: Range<Int> {
    guard command.syntax == .programAfterDashes, let wordsBeforeDashes else { return words.indices }
    return 0..<wordsBeforeDashes
  }

  /// When one key is copied or moved, a destination that `mkdir` has declared is a directory, even without keys.
  fileprivate mutating func resolveDeclaredDirectory() {
    guard !selectsMany, let directory = words.last.map({ DirectoryPath.prefix(of: $0.data) }),
      session.declaredDirectories.contains(directory)
    else { return }
    words[words.count - 1].bytes = Array(directory)
  }

  fileprivate func revisionFromFlag(at word: Word) async throws -> Int64 {
    let isExtended = session.conventions.extendsArguments
    func isAllowed(_ typed: TypedRevision) -> Bool { typed == .now ? isExtended : isTypedAtPrompt }
    if let typed = try flags.revision(of: Revision.start, isAllowed: isAllowed) {
      return try await revision(typed, at: word)
    }
    let number = flags[Revision.start]
    // When running as etcdctl, pass even a negative number to a read, as etcdctl's `get` does. etcd ignores it.
    if !isExtended, command.effects.contains(.readsKeys) { return number }
    if number < 0, number != .min { return try await revision(.before(-number), at: word) }  // `-Int64.min` would trap.
    return try count(Revision.start)
  }

  /// Splits a word such as `/app/port@812`. The revision is nil if the word has none, or if the `@` belongs to the key.
  ///
  /// Only the last `@` is considered, so `mail@7@now` is the current version of the key `mail@7`.
  package func keyAtRevision(_ word: Word, of parameter: Parameter) async throws -> (key: Data, revision: Int64?) {
    guard let (key, typed) = word.splitAtRevision(withTimes: isTypedAtPrompt) else { return (word.data, nil) }
    let atSignOffset = key.count
    if expandsPatterns, !word.activeSymbols.contains(atSignOffset) { return (word.data, nil) }  // A literal @.
    let isFromVariable = word.valueParts.contains { $0.contains(atSignOffset) }
    if isFromVariable, !word.itemParts.isEmpty { return (word.data, nil) }  // An item of `each` is data.
    let expectsRevision = parameter.kind == .pastKey || parameter.kind == .revision
    if !expectsRevision {
      // Accept `KEY@REVISION` where patterns expand, or in a read whose results a person sees, as it may be copied from
      // `log`. In a script, `user@2` is just a key. An existing key of that full name always takes precedence.
      let acceptsRevisionSuffix =
        expandsPatterns || (personReadsResults && command.effects.subtracting(.readsKeys).isEmpty)
      guard acceptsRevisionSuffix, !context.isForEtcdctl, !isFromVariable, !specifiesKeyRange else {
        return (word.data, nil)
      }
      if await exists(word.data, as: parameter, at: viewpoint.revision) == true {
        if session.isTypedAtPrompt, await exists(Data(key), as: parameter, at: viewpoint.revision) == true {
          inform("using the key \(Quoting.name(word.bytes)); for a revision of \(Quoting.name(key)), use --rev")
        }
        return (word.data, nil)
      }
    } else if isFromVariable, !word.isOneVariable {
      // In `/users/$name`, an `@` in the variable's value is part of the key.
      return (word.data, nil)
    } else if isFromVariable, await exists(word.data, as: parameter, at: viewpoint.revision) == true {
      return (word.data, nil)
    }
    let revision = try await revision(typed, at: word)
    if isFromVariable {
      if await exists(word.data, as: parameter, at: revision) == true { return (word.data, nil) }
      throw ShellError.badArguments(
        "there is no key \(word.shown), and the @ in a variable could be part of a name or begin a revision",
        remedy: "for a revision, write the @ outside the variable, as in $key@$revision", at: word)
    }
    return (Data(key), revision)
  }

  var mayHavePatterns: Bool {
    expandsPatterns || mayMissKeys(at: 0) || mayMissKeys(at: 1)
  }

  /// Resolves the arguments and runs the command. If the command throws ``Retry``, runs it with the corrected name.
  func resolveAndRun() async throws {
    let resolved = try await command.resolver.resolve(self)
    do {
      do {
        try await command.run(resolved)
      } catch let error as EtcdError where error.code == .permissionDenied && !command.effects.writes {
        try await resolved.retryAfterMiss()  // A mistyped name may lie outside the user's permissions.
        throw error
      }
    } catch let retry as Retry {
      try await command.run(command.resolver.resolvingDirectories(in: retry.invocation))
    }
    try resolved.noteUnusedExclusions()
  }

  /// True if the first key is the start of a range, and so need not exist.
  var specifiesKeyRange: Bool {
    let keys = command.parameters.prefix(ownArgumentIndices.count).filter(\.isKey)
    let hasRangeEnd = keys.dropFirst().contains(where: \.isOptional)  // As in `get KEY [END]`.
    return command.flags.contains { $0.name == "from-key" && isGiven($0) } || hasRangeEnd
  }

  /// Whether any key matches the name. Nil if the lookup fails; the command's own request then reports the error.
  func exists(_ name: Data, as parameter: Parameter, at revision: Int64) async -> Bool? {
    var ranges = [KeyRange(key: name)]
    if flags[Scope.directory] || (parameter.kind == .directory && !flags[Scope.prefix]) {
      ranges.append(KeyRange(prefix: DirectoryPath.prefix(of: name)))
    } else if flags[Scope.prefix] || parameter.isPrefix {
      ranges = [KeyRange(prefix: name)]
    }
    let requests = ranges.map { range in
      RangeRequest(range, at: revision) { $0.countOnly = true }
    }
    return (try? await etcd.ranges(requests))?.contains { $0.count > 0 }
  }
}
