import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

/// Deletes keys that no single range describes: several names, a pattern, or a range with exclusions.
struct Removal {
  private let plan: Plan
  private var invocation: Invocation { plan.invocation }
  private var isRecursive: Bool { invocation[Scope.directory] }

  init(_ plan: Plan) { self.plan = plan }

  /// Runs `rm`. Deletes nothing if any argument selects no key, since it may be part of an unquoted name with a space.
  func run() async throws {
    var selected: KeySet = []
    for index in invocation.words.indices {
      let isPattern = invocation.isPattern(at: index)
      selected.formUnion(KeySet(keys: try await isPattern ? keys(matchingAt: index) : keys(namedAt: index)))
    }
    guard let outcome = try await delete(selected.sortedKeys) else { return }
    invocation.report("deleted \(keyCount(outcome.summary.stepCount))", outcome.fields)
  }

  /// Runs `del` with a pattern or `--exclude`.
  ///
  /// - Returns: nil after a dry run.
  func run(_ request: DeleteRangeRequest) async throws -> DeleteRangeResponse? {
    if request.prevKv { throw ShellError.badArguments("--prev-kv cannot be combined with a pattern or --exclude") }
    let selected =
      try await invocation.isPattern(at: 0) ? keys(matchingAt: 0, allowsNoMatch: true) : keys(in: request.range, at: 0)
    guard let outcome = try await delete(selected) else { return nil }
    return .with {
      $0.header.revision = outcome.revision ?? 0
      $0.deleted = Int64(outcome.summary.stepCount)
    }
  }

  private func delete(_ keys: [Data]) async throws -> Plan.Outcome? {
    let revision = try await plan.baseRevision()
    let changes = ChangeSet { take in
      var rest = keys[...]
      var batch = ValueBatch()  // Adapts the number of keys per read to the size of their values.
      while !rest.isEmpty {
        let batchKeys = Array(rest.prefix(batch.count))
        rest = rest.dropFirst(batchKeys.count)
        let found = try await invocation.etcd.pairs(of: batchKeys, at: revision)
        batch.learn(from: found.values)
        for kv in batchKeys.compactMap({ found[$0] }) { try await take(.guarded(KeyChange(key: kv.key, old: kv))) }
      }
    }
    try await plan.informOfUndoLimit(before: changes)
    return try await plan.carryOut(changes, as: "deleted")
  }

  /// The keys that a pattern argument selects. As in a Unix shell, matching directories are included only with -r.
  private func keys(matchingAt index: Int, allowsNoMatch: Bool = false) async throws -> [Data] {
    let word = invocation.words[index]
    let filter = invocation.filter(at: index)
    var found: [Data] = []
    var skipped = ChangeSet.Sample()
    var lastSkipped: Data?
    for key in try await keys(in: KeyRange(prefix: invocation.prefix(at: index)), at: index) {
      let skipsDirectories = !isRecursive && !invocation[Scope.prefix]
      if skipsDirectories, let match = filter.match(in: key), match.last == DirectoryPath.separator {
        if match != lastSkipped { skipped.add(match) }  // A directory's keys are adjacent, so this adds it once.
        lastSkipped = match
      } else {
        found.append(key)
      }
    }
    if found.isEmpty {
      let sampledDirectories = skipped.first
      if let directory = sampledDirectories.first { throw Self.directoryError(directory, at: 0, word: word) }
      guard allowsNoMatch else { throw invocation.noMatch(for: word) }
      invocation.inform(invocation.session.describe(invocation.noMatch(for: word)))
    }
    if skipped.count > 0 {
      invocation.console.writeErrorLine("skipping directories, because -r was not specified: \(skipped.listed)")
    }
    return found
  }

  private func keys(namedAt index: Int) async throws -> [Data] {
    let word = invocation.words[index]
    let name = word.data
    let (key, revision) = try await invocation.etcd.pair(name)
    var found = key != nil && invocation.filter(at: index).contains(name) ? [name] : []
    if isRecursive || invocation[Scope.prefix] {
      found += try await keys(in: KeyRange(prefix: invocation.prefix(at: index)), at: index)
    }
    if !found.isEmpty { return found }
    if !invocation.filter(at: index).isEmpty { throw invocation.noMatch(for: word) }
    if try await !invocation.etcd.isDirectoryEmpty(name) { throw Self.directoryError(name, at: revision, word: word) }
    throw invocation.failure(V2Error.keyNotFound(name).error(at: revision, word: word), leaving: "nothing was deleted")
  }

  private func keys(in range: KeyRange, at index: Int) async throws -> [Data] {
    var keys: [Data] = []
    var scan = FilteredScan(range, invocation.filter(at: index), on: invocation.etcd, keysOnly: true)
    while let page = try await scan.next() { keys += page.map(\.key) }
    return keys
  }

  static func directoryError(_ name: Data, at revision: Int64, word: Word) -> ShellError {
    V2Error.notAFile(name).error(
      at: revision, word: word, remedy: "use `rm --recursive` to remove a directory and everything in it")
  }
}
