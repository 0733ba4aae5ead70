import Essentials
import EtcdAPI
import KeyCommands
import Keyspace
import ShellCore
import ShellOutput
import ShellSyntax

/// Completes keys and directories.
extension Completer {
  private static let separator = DirectoryPath.separator

  /// The names that an argument accepts.
  enum NameKind: Sendable {
    case keys, directories, locks
    /// Current keys, and those that were deleted recently.
    case pastKeys
  }

  /// An embedded cluster (`lab`) knows its quorum. Any other has a quorum unless the prompt has observed an outage.
  var hasQuorum: Bool { session.node.lab?.quorum.isReached ?? (session.outage == nil) }

  /// Completes a key that is only a part of the word, as in `mod(/app/po`.
  func keys(_ typed: [UInt8]) async -> Matches {
    await search("key \(typed)") { [self] query in try await listKeys(typed, for: query) }
  }

  /// Completes a name. With the cursor inside a word, prefers names that also end in the text after it (`line.rest`).
  func names(_ kind: NameKind, in line: TypedLine) async -> Matches {
    await search("\(kind) \(line.typed) \(line.rest) \(line.isBare)") { [self] query in
      if !line.rest.isEmpty, kind != .locks {
        let fitting = try await names(around: line, directoriesOnly: kind == .directories)
        if !fitting.isEmpty {
          return query.update {
            $0 = Matches(words: Array(fitting.prefix(KeyLister.limit)), hasMore: fitting.count > KeyLister.limit)
          }
        }
      }
      try await listKeys(line.typed, kind, in: line, for: query)
      guard kind == .locks else { return }
      let locks = try await locks(among: query.found.words)
      query.update { $0.words = locks }
    }
  }

  /// Adds the matching keys to `query`. Falls back to the costlier inexact search if no key has the typed prefix.
  func listKeys(
    _ typed: [UInt8], _ kind: NameKind = .keys, in line: TypedLine? = nil, for query: CompletionQuery
  ) async throws {
    var denial: EtcdError?
    do throws(EtcdError) {
      try await listByPrefix(typed, kind, for: query)
    } catch {
      // Postpone a denial, because the inexact search may still find a path that the user can read.
      guard error.code == .permissionDenied else { throw error }
      denial = error
    }
    let listed = query.found
    // A truncated list doesn't show what all the keys have in common, so ask etcd how much Tab can safely insert. Skip
    // that request for locks, and with the cursor inside a word.
    if listed.hasMore, kind != .locks, line?.isInsideWord != true {
      let start = await commonPrefixOfAllKeys(startingWith: typed, listed: listed.words)
      query.update { $0.prefixOfAllWords = start }
    }
    if listed.hasMore || !listed.words.isEmpty { return }
    if let line, let matches = try await names(afterPatternIn: line) { return query.update { $0 = matches } }
    let found = try await inexactKeys(typed, directoriesOnly: kind == .directories)
    if let denial, found.words.isEmpty { throw denial }
    query.update { $0 = found }
  }

  private func listByPrefix(_ typed: [UInt8], _ kind: NameKind, for query: CompletionQuery) async throws(EtcdError) {
    let viewpoint = session.viewpoint
    let prefix = viewpoint.key(typed)  // Resolves the typed text from the current directory.
    // `.` and `..` resolve to a prefix that ends in a slash, which the typed text still lacks.
    let lacksSlash = !typed.isEmpty && typed.last != prefix.last
    let typed = lacksSlash ? typed + [Self.separator] : typed
    var seen: Set<[UInt8]> = []
    func show(_ entry: [UInt8]) {
      if kind == .directories, entry.last != Self.separator { return }
      guard seen.insert(entry).inserted else { return }
      query.update { $0.words.append(word(for: entry, below: prefix, typedAs: typed)) }
    }
    let etcd = session.permittedEtcd
    let canUseCache = hasQuorum && viewpoint.revision == 0
    let hasMore =
      canUseCache
      ? try await listings.list(prefix, on: etcd, show)
      : try await KeyLister.list(prefix, on: etcd, at: viewpoint.revision, hasQuorum: hasQuorum, show).hasMore
    query.update { $0.hasMore = hasMore }
    guard kind == .pastKeys, !hasMore else { return }
    if let revisionBeforeWrite = session.lastWrite?.revisionBefore, revisionBeforeWrite > 0 {
      // Errors are ignored, because that revision may be compacted.
      _ = try? await KeyLister.list(prefix, on: etcd, at: revisionBeforeWrite, hasQuorum: hasQuorum, show)
    }
    guard hasQuorum, let now = try? await etcd.currentRevision() else { return }
    await RecentPast(of: etcd, before: now).keys(in: KeyRange(prefix: Data(prefix))) { key in
      if seen.count < KeyLister.limit { show(Array(DirectoryPath.entry(of: key, below: Data(prefix)).name)) }
    }
  }

  private func inexactKeys(_ typed: [UInt8], directoriesOnly: Bool) async throws(EtcdError) -> Matches {
    // A leading `/`, `./` or `../` selects the directory in which the search starts.
    let punctuation = typed.prefix { $0 == Self.separator || $0 == UInt8(ascii: ".") }
    if punctuation.count == typed.count { return Matches() }
    let typedBase = punctuation.lastIndex(of: Self.separator).map { Array(typed[...$0]) } ?? []
    let viewpoint = session.viewpoint
    let base = viewpoint.key(typedBase)
    var search = InexactKeySearch(on: session.permittedEtcd, at: viewpoint.revision, isSerializable: !hasQuorum)
    let entries = try await search.find(Array(typed[typedBase.count...]), in: base, directoriesOnly: directoriesOnly)
    return Matches(
      words: entries.prefix(KeyLister.limit).map { word(for: $0, below: base, typedAs: typedBase) },
      hasMore: entries.count > KeyLister.limit, stoppedAfter: search.hasStopped ? search.keyCount : nil)
  }

  /// Makes the completion for a key or directory, with `prefix` spelled as the user typed it, which may be relative.
  private func word(for entry: [UInt8], below prefix: [UInt8], typedAs typed: [UInt8]) -> Matches.Word {
    let isKey = entry.last != Self.separator || entry.count == prefix.count  // A fully typed key may end in `/`.
    var word = Matches.Word(path: typed + entry.dropFirst(prefix.count), isWhole: isKey)
    if isKey { word.preview = { [self] in await preview(of: entry) } }
    return word
  }

  /// Returns a short form of the key's value for the menu, or nil if the key can't be read.
  private func preview(of key: [UInt8]) async -> String? {
    if session.secretPolicy.hidesValue(named: key) { return ValuePreview.hidden }
    let request = RangeRequest(KeyRange(key: Data(key)), at: session.viewpoint.revision) {
      $0.serializable = !hasQuorum
    }
    guard let kv = try? await session.etcd.range(request).kvs.first else { return nil }
    return ValuePreview.text(of: kv.value, named: key, under: session.secretPolicy)
  }
}
