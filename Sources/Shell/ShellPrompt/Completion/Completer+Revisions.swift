import Essentials
import Keyspace
import ShellFlags
import ShellLanguage
import ShellOutput

extension Completer {
  /// Suggests the revisions at which the previous word's key changed, or another key at a revision.
  func revisions(_ typed: [UInt8], of key: Word?) async -> Matches {
    let now = Matches.Word("now", "the newest revision")
    guard let key else { return Matches(words: [now]) }
    guard typed.isEmpty || TypedRevision(typed) != nil else { return await pastKeys(typed) }
    var found = await search("changes \(key.bytes)") { [self] query in try await listChanges(of: key.bytes, for: query)
    }
    found.words.append(now)
    return found
  }

  /// Suggests keys, and after an `@` the revisions at which the key changed.
  func pastKeys(_ typed: [UInt8]) async -> Matches {
    guard let sign = typed.lastIndex(of: UInt8(ascii: "@")) else { return await keys(typed) }
    return await search("past \(typed)") { [self] query in
      // The key's name may contain the `@`, and the user may have no right to read what comes before it.
      let count = try? await listChanges(of: Array(typed[..<sign]), after: Array(typed[...sign]), for: query)
      if count ?? 0 == 0 { try await listKeys(typed, for: query) }
    }
  }

  /// Lists the newest changes of a key first, each with the value that was written.
  ///
  /// - Parameter lead: the text before each revision.
  /// - Returns: the number of changes.
  @discardableResult
  private func listChanges(of key: [UInt8], after lead: [UInt8] = [], for query: CompletionQuery) async throws -> Int {
    let viewpoint = session.viewpoint
    let history = KeyHistory(
      range: KeyRange(key: Data(viewpoint.key(key))), etcd: session.etcd, last: viewpoint.revision)
    var count = 0
    var values: [Data?] = []
    _ = try await history.read { entry in
      count += 1
      values.insert(entry.type == .put ? entry.kv.value : nil, at: 0)
      query.learn { found in
        found.words.insert(.init(lead + "\(entry.revision)".utf8, entry.type.name, rule: .prefixOnly), at: 0)
        guard found.words.count > KeyLister.limit else { return }
        found.words.removeLast()
        values.removeLast()
        found.hasMore = true
      }
    }
    // Checking every value of a long history for credentials would be slow.
    for case (let index, let value?) in values.enumerated() {
      let text = ValuePreview.text(of: value, named: viewpoint.key(key))
      query.learn { $0.words[index].description = text }
    }
    return count
  }
}
