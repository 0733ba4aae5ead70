import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage
import StoredValues

extension Invocation {
  /// The beginning of all keys that an argument stands for: a directory with its slash, a prefix as it is, or the text
  /// before a pattern's first wildcard.
  package func prefix(at index: Int) -> Data {
    if let pattern = patterns[index]?.patterns.last { return pattern.head }  // The last is the pattern as typed.
    let isPrefix = flags[Scope.prefix] || command.parameter(at: index).isPrefix
    return isPrefix ? directory(at: index) : DirectoryPath.prefix(of: directory(at: index))
  }

  package func isPattern(at index: Int) -> Bool { patterns[index] != nil }

  /// True if the first argument stands for more than one key.
  package var selectsMany: Bool { flags[Scope.prefix] || isPattern(at: 0) }

  var selectsForWrite: Bool { context.selectsForWrite(in: command) }

  /// The argument's pattern, and those of `--exclude`.
  package func filter(at index: Int) -> KeyFilter {
    var filter = patterns[index] ?? KeyFilter()
    if let exclusions {
      filter.exclusions += exclusions.patterns
      let list = feedsLoop ? ItemList.current : nil
      list?.record(exclusions: exclusions.patterns, under: prefix(at: index))
      filter.didExclude = { key in
        exclusions.recordExcluded(key)
        list?.add(excluded: key)
      }
    }
    if let inherited = loopExclusions[index] { filter.exclusions += inherited }
    return filter
  }

  /// The filter of a command that selects keys with one argument.
  package var filter: KeyFilter {
    filter(at: patterns.keys.first ?? command.parameters.firstIndex { $0.isKey || $0.kind == .directory } ?? 0)
  }

  /// The key relative to the session's directory if a person reads the output, and otherwise the full key.
  ///
  ///     in /app/     /app/port  ->  port        /web  ->  /web
  package func displayedKey(_ key: Data) -> Data {
    // Don't shorten keys in `/`, because `/app` would look like the different key `app`.
    if viewpoint.directory == [DirectoryPath.separator] { return key }
    guard personReadsResults, key.starts(with: viewpoint.directory) else { return key }
    let name = key.dropFirst(viewpoint.directory.count)
    // Use the relative name only if typing it would select this key. With a leading dash, it would be a flag.
    guard !name.isEmpty, name.first != UInt8(ascii: "-") else { return key }
    return viewpoint.key(Array(name)) == Array(key) ? Data(name) : key
  }

  /// The times of revisions, for a column with the age of each key. Nil in scripts, in formats other than simple and
  /// table, and if no time is known.
  package var knownAges: RevisionTimes? {
    guard showsTypedTables, format == .simple || format == .table else { return nil }
    let times = session.revisionTimes
    return times.hasTimes ? times : nil
  }

  /// Nil if the word is neither a revision nor, at the prompt, a time.
  package func typedRevision(_ word: Word) -> TypedRevision? { TypedRevision(word.bytes, withTimes: isTypedAtPrompt) }

  package func badRevision(_ word: Word) -> ShellError { .badRevision(word, withTimes: isTypedAtPrompt) }

  /// Resolves an absolute or relative revision, or a time, to a revision number. 0 means the newest.
  package func revision(_ typed: TypedRevision, at word: Word) async throws -> Int64 {
    switch typed {
    case .now: return 0
    case .number(let number): return number
    case .before(let count):
      let current = viewpoint.revision == 0 ? try await etcd.currentRevision() : viewpoint.revision
      guard current > count else {
        throw ShellError(
          "\(word.shown) goes back too far: the current revision is \(current)", at: word)
      }
      return current - count
    case .time(let time): return try await revision(at: time, word)
    }
  }

  /// Finds the revision that was current at `time`, and prints it, because the lookup is approximate.
  private func revision(at time: ClockTime, _ word: Word) async throws(ShellError) -> Int64 {
    let times = session.revisionTimes
    guard let (revision, lastSeenBeforeGap) = times.revision(at: time) else {
      if let (revision, renewed) = await KubernetesClock(of: etcd)?.renewal(before: time) {
        console.writeErrorLine(KubernetesClock.note(revision: revision, renewed: renewed, for: time))
        return revision
      }
      var cause = "etcd does not store timestamps, and etch has not recorded the time of any revision yet"
      if let start = times.start {
        cause =
          "etcd does not store timestamps, so etch can only look up times after \(start), when it began recording them"
      }
      throw ShellError(
        "no revision is known for \(time)", cause: cause,
        remedy: "specify a revision number instead; `log KEY` lists the revisions of a key", at: word)
    }
    if let lastSeenBeforeGap {
      throw ShellError(
        "no revision is known for \(time)",
        cause: "etch could not record the revision at that time, because it got no response from the cluster",
        remedy:
          "use revision \(revision), which was current at \(lastSeenBeforeGap), or find a later revision with `log KEY`",
        at: word)
    }
    console.writeErrorLine("using revision \(revision), which was current at about \(time)")
    return revision
  }

  /// The client for listing keys. For a person with limited permissions, it lists the readable keys, with a note.
  package var listingClient: any Etcd {
    guard session.isTypedAtPrompt || personReadsResults, let user = session.node.user else { return etcd }
    return PermittedEtcd(etcd, user: user) { [console] in console.writeErrorLine($0.accessText(of: user)) }
  }

  /// Reads the selected keys of a range for a list, at the session's revision.
  package func scan(_ range: KeyRange, _ customFilter: KeyFilter? = nil, keysOnly: Bool = false) async throws
    -> FilteredScan
  {
    try await checkExclusions(in: range, customFilter, at: viewpoint.revision)
    return FilteredScan(range, customFilter ?? filter, on: listingClient, at: viewpoint.revision, keysOnly: keysOnly) {
      [console] in
      console.writeErrorLine(
        "the history was compacted during the read, so the remaining keys come from a later revision")
    }
  }

  /// The argument that selects `key` from the current directory. In `app/`, the key `app/port` becomes `./port`.
  package func argument(forKey key: Data) -> Data {
    let directory = viewpoint.directory
    guard !directory.isEmpty, key.first != DirectoryPath.separator, key.starts(with: directory) else { return key }
    return Data("./".utf8) + key.dropFirst(directory.count)
  }
}

extension Session {
  /// The client for completion and `browse`, which silently omits the keys that the user may not read.
  package var permittedEtcd: any Etcd {
    guard let user = node.user else { return etcd }
    return PermittedEtcd(etcd, user: user) { _ in }
  }
}

extension Word {
  /// Splits `/app/port@812`; nil if the word doesn't end in a revision.
  func splitAtRevision(withTimes: Bool) -> (key: [UInt8], revision: TypedRevision)? {
    guard let sign = bytes.lastIndex(of: UInt8(ascii: "@")) else { return nil }
    return TypedRevision(bytes[(sign + 1)...], withTimes: withTimes).map { (Array(bytes[..<sign]), $0) }
  }

  package var hasUnquotedRevision: Bool {
    splitAtRevision(withTimes: false).map { key, _ in activeSymbols.contains(key.count) } ?? false
  }

  /// True if the whole word is the value of one variable.
  var isOneVariable: Bool {
    origin == .variable && valueParts.first?.upperBound == bytes.count
  }
}

extension CommandTable.Parsed {
  /// The words, with keys and directories resolved from the session's directory.
  package func words(from viewpoint: Viewpoint, withTimes isAtPrompt: Bool) -> [Word] {
    if viewpoint.directory.isEmpty, !command.parameters.contains(where: { $0.kind == .directory }) { return words }
    // Leave the words after `--` unchanged if they belong to a program that the command runs.
    let runsProgram = command.parameters.last.map { $0.kind == .text && $0.isRepeated } ?? false
    let end = runsProgram ? leadingWordCount : words.count
    return words.enumerated().map { index, word in
      guard index < end, !word.hasListedName(at: 0) else { return word }
      // Don't resolve a here-document that takes the place of a repeated last parameter.
      let isTrailingDocument =
        word.origin == .hereDocument && index >= command.parameters.count - 1 && command.maximumWords == .max
      if isTrailingDocument { return word }
      var word = word
      let parameter = command.parameter(at: index)
      let kind = parameter.kind
      // Some revision parameters also take a key, as in `diff A B`. A literal one does not.
      let isRevision =
        kind == .revision && (parameter.use == .literal || TypedRevision(word.bytes, withTimes: isAtPrompt) != nil)
      guard [.key, .pastKey, .revision, .directory].contains(kind), !isRevision else { return word }
      // Split off the revision first, so that the `..` in `..@3` is resolved.
      let mayHaveRevision = kind == .pastKey || kind == .revision || (isAtPrompt && command.resolver.hasFlagsToResolve)
      let split = mayHaveRevision ? word.splitAtRevision(withTimes: isAtPrompt) : nil
      let name = split?.key ?? word.bytes
      let isDirectory = kind == .directory && !flags[Scope.prefix]
      let resolved = isDirectory ? viewpoint.directory(name) : viewpoint.key(name)
      word.rewrite(to: resolved + word.bytes[name.count...])
      return word
    }
  }
}
