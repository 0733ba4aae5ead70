import Essentials
import EtcdAPI
import Keyspace
import ShellOutput

/// Completes keys and directories.
extension Completer {
  private static let separator = DirectoryPath.separator

  private var hasQuorum: Bool { session.node.lab?.quorum.isReached ?? (session.outage == nil) }

  func keys(_ typed: [UInt8], directoriesOnly: Bool = false) async -> Matches {
    await search("key \(typed) \(directoriesOnly)") { [self] query in
      try await listKeys(typed, directoriesOnly: directoriesOnly, for: query)
    }
  }

  /// Searches inexactly only if nothing has the typed prefix, so that the usual case needs no extra requests.
  func listKeys(_ typed: [UInt8], directoriesOnly: Bool = false, for query: CompletionQuery) async throws {
    var denial: EtcdError?
    do throws(EtcdError) {
      if try await listByPrefix(typed, directoriesOnly: directoriesOnly, for: query) { return }
    } catch {
      // The user may still have access to the path that the text abbreviates.
      guard error.code == .permissionDenied else { throw error }
      denial = error
    }
    let found = try await inexactKeys(typed, directoriesOnly: directoriesOnly)
    if let denial, found.words.isEmpty { throw denial }
    query.learn { $0 = found }
  }

  /// - Returns: false if there is certainly no match.
  private func listByPrefix(
    _ typed: [UInt8], directoriesOnly: Bool, for query: CompletionQuery
  ) async throws(EtcdError) -> Bool {
    let viewpoint = session.viewpoint
    let prefix = viewpoint.key(typed)
    // Only `.` and `..` don't end like the key they stand for: its slash is still missing.
    let typed = typed.isEmpty || typed.last == prefix.last ? typed : typed + [Self.separator]
    var hasMatch = false
    func show(_ entry: [UInt8]) {
      if directoriesOnly, entry.last != Self.separator { return }
      hasMatch = true
      query.learn { $0.words.append(word(for: entry, below: prefix, typedAs: typed)) }
    }
    let etcd = session.permittedEtcd
    let hasMore =
      hasQuorum && viewpoint.revision == 0
      ? try await listings.list(prefix, on: etcd, show)
      : try await KeyLister.list(prefix, on: etcd, at: viewpoint.revision, hasQuorum: hasQuorum, show).hasMore
    query.learn { $0.hasMore = hasMore }
    return hasMatch || hasMore
  }

  private func inexactKeys(_ typed: [UInt8], directoriesOnly: Bool) async throws(EtcdError) -> Matches {
    // A leading `/`, `./` or `../` selects the directory in which the search starts.
    let punctuation = typed.prefix { $0 == Self.separator || $0 == UInt8(ascii: ".") }
    if punctuation.count == typed.count { return Matches() }
    let lead = punctuation.lastIndex(of: Self.separator).map { Array(typed[...$0]) } ?? []
    let viewpoint = session.viewpoint
    let base = viewpoint.key(lead)
    var search = InexactKeySearch(on: session.permittedEtcd, at: viewpoint.revision, isSerializable: !hasQuorum)
    let entries = try await search.find(Array(typed[lead.count...]), in: base, directoriesOnly: directoriesOnly)
    return Matches(
      words: entries.prefix(KeyLister.limit).map { word(for: $0, below: base, typedAs: lead) },
      hasMore: entries.count > KeyLister.limit, stoppedAfter: search.hasStopped ? search.keyCount : nil)
  }

  /// Keeps the prefix as the user typed it, which may be relative to the session's directory.
  private func word(for entry: [UInt8], below prefix: [UInt8], typedAs typed: [UInt8]) -> Matches.Word {
    let isKey = entry.last != Self.separator || entry.count == prefix.count
    var word = Matches.Word(path: typed + entry.dropFirst(prefix.count), isWhole: isKey)
    if isKey { word.preview = { [self] in await preview(of: entry) } }
    return word
  }

  /// Nil if the key can't be read.
  private func preview(of key: [UInt8]) async -> String? {
    if Secrets.isSecretName(key) { return ValuePreview.hidden }
    let request = RangeRequest(KeyRange(key: Data(key)), at: session.viewpoint.revision) {
      $0.serializable = !hasQuorum
    }
    guard let kv = try? await session.etcd.range(request).kvs.first else { return nil }
    return ValuePreview.text(of: kv.value, named: key)
  }
}
