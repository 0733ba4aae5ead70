import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage
import ShellOutput

extension Command {
  private static let keysOnly = Flag.bool(
    "keys-only", "list only key names, marked - (removed), + (added) or ~ (changed); applies to --prefix and --with")

  fileprivate static let source = Flag.file(
    "with", "compare with a file, a local directory, a backup or another cluster (context:NAME)"
  ).withLiteralKeys
  static let exitCodeFlag = Flag.bool("exit-code", "exit with status 4 if there are differences")

  package static let diff = Command(
    "diff", group: .revisions, summary: "Compares keys across revisions or against a backup",
    no: .marked.onlyIfAsked { !$0.flags[exitCodeFlag] },
    parameters: [
      Parameter("key", .pastKey, .reads, optional: true), Parameter("from", .revision, .readsOne, optional: true),
      Parameter("to", .revision, .readsOne, optional: true),
    ],
    flags: Flag.list(Scope.prefix, keysOnly, exitCodeFlag, source) + KeyFileFlags.diffFlags
      + Flag.list(Flag.revision("rev", "the revision to compare from; -3 means three revisions ago")),
    details: """
      With only a key, shows the key's most recent change. Lines that begin with - are from the old version, and lines
      that begin with + are from the new version.

      To compare specific revisions, pass a revision number, `now`, or -N for N revisions ago. The second revision
      defaults to `now`. You can also append a revision to a key, so these commands are equivalent:

        diff /app/port 3 5
        diff /app/port@3 /app/port@5

      At the prompt, you can use a time instead of a revision: `diff --prefix /app/ 5m` shows the changes of the last
      five minutes.

      To compare two directories, write `diff -r /config/prod /config/staging`, or end both names with a slash.

      Use --with to compare the cluster with any source that `import` can read. If you specify a key, directory or
      pattern, the source is shown as the old version and the cluster as the new version:

        diff /app/ --with backup.db
        diff '/registry/*/shop/' --with context:prod --keys-only

      If you use --with without a key, or add --prune, diff previews what `import` would change with the same flags.
      The cluster is then shown as the old version, and the source as the new version:

        diff --with config --into /app --prune --exit-code

      At a terminal, or with -w yaml, Kubernetes objects are compared in the form that kubectl prints.
      """,
    examples: [
      "put /app/port 8080", "put /app/port 8081", "diff /app/port", "diff /app/port@2 /app/port@3",
      "diff --prefix /app/ 2 3",
    ], output: .differences, options: DiffOptions.self
  ) { options, invocation in
    let failsIfDifferent = invocation[exitCodeFlag] || invocation.context.wantsAnswer
    let isDifferent: Bool
    do {
      isDifferent = try await showDifferences(options, invocation)
    } catch var error as ShellError where failsIfDifferent && error.status == ExitStatus.conditionFailed {
      // Status 4 then means "there are differences", so a missing key needs another status.
      error.isNo = false
      error.status = ExitStatus.error
      throw error
    }
    // Without a key or --prune, keys that exist only in the cluster are not compared.
    let isOneSided = invocation.words.isEmpty && !invocation[KeyFileFlags.prunes]
    if !isDifferent {
      invocation.hint(isOneSided ? "an import would change nothing" : "no differences found")
    }
    if isDifferent, failsIfDifferent {
      throw ExitAfterReport(status: ExitStatus.conditionFailed, no: "there are differences")
    }
  }

  /// Shows the differences, and returns true if there are any.
  private static func showDifferences(_ options: DiffOptions, _ invocation: Invocation) async throws -> Bool {
    if let path = options.source {
      return try await Comparer(invocation: invocation).showDifferences(
        from: Word(path), isPrefix: invocation[Scope.prefix], keysOnly: invocation[keysOnly])
    }
    let comparer = Comparer(invocation: invocation)
    let (old, new) = try await comparer.sides(isPrefix: invocation.selectsMany)
    if try await comparer.comparesPrefixes(old, new) {
      return try await comparer.showPrefixDifferences(old, new, keysOnly: invocation[keysOnly])
    }
    return try await comparer.showKeyDifference(old, new)
  }
}

extension Comparer {
  /// Two names with a final slash are directories, unless a key has one of these names.
  fileprivate func comparesPrefixes(_ old: Side, _ new: Side) async throws -> Bool {
    if invocation.selectsMany { return true }
    guard old.key != new.key, [old, new].allSatisfy({ $0.key.last == DirectoryPath.separator }) else { return false }
    let requests = [old, new].map { side in
      RangeRequest(KeyRange(key: side.key), at: side.revision) { $0.countOnly = true }
    }
    return try await invocation.etcd.ranges(requests).allSatisfy { $0.count == 0 }
  }

  /// Compares one prefix at two revisions, or two prefixes. Returns true if they differ.
  fileprivate func showPrefixDifferences(_ old: Side, _ new: Side, keysOnly: Bool) async throws -> Bool {
    let differences = Differences(invocation)
    if old.key != new.key, invocation.isPattern(at: 0) {
      throw ShellError.badArguments("a pattern can only be compared at two revisions", at: invocation.words[1])
    }
    if old.key != new.key {
      try await reportIfOnePrefixIsEmpty(old, new)
      return try await showDifferences(betweenPrefixes: old, new, keysOnly: keysOnly)
    }
    var changes = KeyChanges(
      KeyRange(prefix: invocation.prefix(at: 0)), invocation.filter, on: invocation.etcd, from: old.revision,
      to: new.revision)
    var isDifferent = false
    while let batch = try await changes.next() {
      for change in batch {
        isDifferent = true
        if keysOnly { differences.showKey(of: change) } else { differences.show(change, between: changes.revisions) }
      }
    }
    if changes.isEmpty { differences.informOfEmptyPrefix(old.key) }
    return isDifferent
  }

  /// Compares one key at two revisions, or two keys. Returns true if they differ.
  fileprivate func showKeyDifference(_ old: Side, _ new: Side) async throws -> Bool {
    let differences = Differences(invocation)
    guard invocation.filter.contains(old.key) else { return false }
    let responses = try await invocation.etcd.ranges(
      [old, new].map { side in
        RangeRequest.with {
          $0.key = side.key
          $0.revision = side.revision
        }
      })
    let (oldResponse, newResponse) = (responses[0], responses[1])
    // Revision 0 means the present. Take its actual number from the response to the side that asked for it.
    let now = old.revision == 0 ? oldResponse.header.revision : newResponse.header.revision
    let revisions = (old: old.revision == 0 ? now : old.revision, new: new.revision == 0 ? now : new.revision)
    let change = KeyChange(key: old.key, old: oldResponse.kvs.first, new: newResponse.kvs.first)
    if change.old == nil, change.new == nil {
      var error = await invocation.missingKey(old.key, at: revisions.old)
      if let path = invocation.words.first(where: { PeekedFile.exists($0.text) }), old.key != new.key {
        error.remedy = "\(path.shown) is a local file; to compare it with keys, use `diff --with FILE --into DIR`"
      }
      throw error
    }
    if old.key != new.key, change.old == nil || change.new == nil {
      try explainMissing(change.old == nil ? old.key : new.key, as: "there is no key")
    }
    if !change.isNone { differences.show(change, between: revisions) }
    return !change.isNone
  }
}

private struct DiffOptions: CommandOptions {
  /// The value of `--with`; nil if both sides are in the cluster.
  let source: String?

  init(_ arguments: some Arguments) throws {
    if Set(arguments.flags.all(Command.source)).count > 1 {
      throw ShellError.badArguments(
        "--with can be given only once", remedy: "run a separate `diff` for each source",
        at: arguments.word(of: Command.source))
    }
    source = arguments.given(Command.source)
    if source != nil { return }
    if arguments.words.isEmpty {
      throw ShellError.badArguments(
        "diff needs a key, or --with", remedy: "use the form `diff KEY` or `diff --with SOURCE`")
    }
    let importFlags = Flag.list(KeyFileFlags.strip, KeyFileFlags.prunes, DeletionLimit.flag, LeasedKeys.skipFlag)
    for flag in importFlags + KeyFileFlags.mapFlags where arguments.isGiven(flag) {
      throw ShellError.badArguments("--\(flag.name) needs --with", at: arguments.word(of: flag))
    }
  }
}

/// Finds the two sides of a `diff`, and compares them.
struct Comparer {
  let invocation: Invocation

  typealias Side = (key: Data, revision: Int64)

  /// Tells the user if exactly one of two prefixes is empty, which makes all keys of the other look like differences.
  func reportIfOnePrefixIsEmpty(_ old: Side, _ new: Side) async throws {
    let responses = try await invocation.etcd.ranges(
      [old, new].map { side in RangeRequest(KeyRange(prefix: side.key), at: side.revision) { $0.countOnly = true } })
    guard responses.count(where: { $0.count == 0 }) == 1 else { return }
    try explainMissing(responses[0].count == 0 ? old.key : new.key, as: "there are no keys under")
  }

  /// Tells the user that a side doesn't exist. Throws if its name was probably meant as a local file or a time.
  func explainMissing(_ name: Data, as problem: String) throws(ShellError) {
    let text = "\(problem) \(Quoting.name(name))"
    let directory = invocation.viewpoint.directory
    var typed = name.starts(with: directory) ? name.dropFirst(directory.count) : name
    if typed.last == DirectoryPath.separator { typed = typed.dropLast() }
    let path = String(decoding: typed, as: UTF8.self)
    let isLocalFile = PeekedFile.exists(path) && !PeekedFile.exists(path + "/.")  // Only a directory contains ".".
    if invocation.session.mode != .oneShot || invocation.selectsMany {
      if isLocalFile {
        throw .badArguments(
          text,
          remedy: """
            to compare a value with the local file, use `get KEY | diff - FILE`; for a file of keys, use \
            `diff --with FILE --into DIR`
            """)
      }
      if TypedRevision(Array(typed), withTimes: true) != nil, TypedRevision(Array(typed)) == nil {
        throw .badArguments(text, remedy: "only the prompt knows the times of revisions; use a revision number")
      }
    }
    invocation.note(text)
  }

  /// Resolves the old and the new side. Each argument after the first is a revision of the same key, or another key.
  func sides(isPrefix: Bool) async throws -> (Side, Side) {
    let key = invocation.words[0].data
    var sides: [Side] = invocation.given(Revision.start).map { [(key, $0)] } ?? []
    for (index, word) in invocation.words.enumerated().dropFirst() {
      if let typed = invocation.typedRevision(word) {
        sides.append((key, try await invocation.revision(typed, at: word)))
      } else {
        if sides.isEmpty { sides.append((key, invocation.viewpoint.revision)) }
        let (other, revision) = try await invocation.keyAtRevision(word, of: invocation.command.parameters[1])
        if other.isEmpty, revision != nil {  // A word such as `@3`.
          throw ShellError.badArguments(
            "\(word.shown) has no key before its revision", remedy: "write the revision without the @",
            run: invocation.correctedLines(replacing: [index: Data(word.bytes.dropFirst())]), at: word)
        }
        let otherKey = invocation[Scope.directory] ? DirectoryPath.prefix(of: other) : other
        sides.append((otherKey, revision ?? invocation.viewpoint.revision))
      }
    }
    if sides.isEmpty, !isPrefix {  // `diff KEY` compares the previous value with the current value.
      let now =
        invocation.viewpoint.revision == 0 ? try await invocation.etcd.currentRevision() : invocation.viewpoint.revision
      sides = [(key, try await invocation.revisionOfPreviousValue(of: key, at: now)), (key, now)]
    }
    guard let first = sides.first else {
      throw ShellError.badArguments(
        "diff needs a revision", remedy: "specify a revision with --rev; --rev -1 compares with the previous revision",
        run: invocation.correctedLines(revision: -1), at: invocation.words.last)
    }
    guard sides.count <= 2 else {
      throw ShellError.badArguments(
        "diff compares two revisions, but three were specified", remedy: "remove one of them", at: invocation.words.last
      )
    }
    return (first, sides.count == 2 ? sides[1] : (key, invocation.viewpoint.revision))
  }
}
