import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

/// An `rm` of several names or of a pattern, which only the prompt accepts.
struct Removal {
  private let invocation: Invocation
  private let patterns: [KeyPattern?]
  private var isRecursive: Bool { invocation[Scope.directory] }

  /// Nil for a single literal name. As in a Unix shell, quotes make a name literal.
  init?(_ invocation: Invocation) async throws {
    var patterns: [KeyPattern?] = []
    for word in invocation.words {
      let isLiteral = word.origin != .bare || !word.endsBare || word.verbatim != nil || invocation[Scope.prefix]
      patterns.append(isLiteral ? nil : try await invocation.pattern(in: word))
    }
    guard patterns.count > 1 || patterns[0] != nil else { return nil }
    self.invocation = invocation
    self.patterns = patterns
  }

  /// Deletes nothing unless every argument selects a key, since a stray word may be half of a name with a space.
  func run() async throws {
    var selected: Set<Data> = []
    for (word, pattern) in zip(invocation.words, patterns) {
      if let pattern {
        selected.formUnion(try await keys(matching: pattern, word))
      } else {
        selected.formUnion(try await keys(named: word))
      }
    }
    let keys = selected.sorted { $0.lexicographicallyPrecedes($1) }
    let plan = Plan(invocation: invocation)
    let revision = try await plan.baseRevision()
    let changes = ChangeSet { take in
      var rest = keys[...]
      var batch = ValueBatch()
      while !rest.isEmpty {
        let some = Array(rest.prefix(batch.count))
        rest = rest.dropFirst(some.count)
        let found = try await invocation.etcd.pairs(of: some, at: revision)
        batch.learn(from: found.values)
        for kv in some.compactMap({ found[$0] }) { try await take(.guarded(KeyChange(key: kv.key, old: kv))) }
      }
    }
    try await plan.warnOfUndoLimit(before: changes)
    guard let outcome = try await plan.carryOut(changes, as: "deleted") else { return }
    invocation.report("deleted \(keyCount(outcome.summary.stepCount))", outcome.fields)
  }

  private func keys(matching pattern: KeyPattern, _ word: Word) async throws -> [Data] {
    let matches = try await invocation.matches(of: pattern)
    if matches.isEmpty { throw ShellError.noMatch(for: word) }
    var found = matches.keys
    var skipped = ChangeSet.Sample()
    for directory in matches.directories {
      if isRecursive { found += try await keys(withPrefix: directory) } else { skipped.add(directory) }
    }
    if found.isEmpty, let directory = skipped.first.first { throw Self.directoryError(directory, at: 0, word: word) }
    if skipped.count > 0 {
      invocation.console.writeErrorLine("skipping directories, because -r was not specified: \(skipped.listed)")
    }
    return found
  }

  private func keys(named word: Word) async throws -> [Data] {
    let name = word.data
    let (key, revision) = try await invocation.etcd.pair(name)
    var found = key == nil ? [] : [name]
    if isRecursive || invocation[Scope.prefix] {
      found += try await keys(withPrefix: isRecursive ? DirectoryPath.prefix(of: name) : name)
    }
    if !found.isEmpty { return found }
    if try await !invocation.etcd.isDirectoryEmpty(name) { throw Self.directoryError(name, at: revision, word: word) }
    throw invocation.failure(V2Error.keyNotFound(name).error(at: revision, word: word), leaving: "nothing was deleted")
  }

  private func keys(withPrefix prefix: Data) async throws -> [Data] {
    var keys: [Data] = []
    var scan = KeyScan(KeyRange(prefix: prefix), on: invocation.etcd, keysOnly: true)
    while let page = try await scan.next() { keys += page.map(\.key) }
    return keys
  }

  static func directoryError(_ name: Data, at revision: Int64, word: Word) -> ShellError {
    V2Error.notAFile(name).error(
      at: revision, word: word, remedy: "use `rm --recursive` to remove a directory and everything in it")
  }
}
