import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellSyntax

extension Completer {
  /// Suggests the revisions at which `key` changed. Text that is not a revision is completed as `KEY@REVISION`.
  func revisions(in line: TypedLine, of key: Word?) async -> Matches {
    let typed = line.typed
    let now = Matches.Word("now", "the newest revision")
    guard let key else { return Matches(words: [now]) }
    guard typed.isEmpty || TypedRevision(typed) != nil else { return await keysOrRevisions(.pastKeys, in: line) }
    var found = await search("changes \(key.bytes)") { [self] query in
      try await listChanges(of: key.bytes, for: query)
    }
    found.words.append(now)
    return found
  }

  /// Suggests keys, and after an `@` the revisions at which the key changed.
  func keysOrRevisions(_ kind: NameKind, in line: TypedLine) async -> Matches {
    let typed = line.typed
    // Complete a key's name if its last segment has no `@`, or if the name continues after the cursor.
    guard line.rest.isEmpty, let sign = typed.lastIndex(of: UInt8(ascii: "@")),
      !typed[sign...].contains(DirectoryPath.separator)
    else { return await names(kind, in: line) }
    return await search("past \(kind) \(typed)") { [self] query in
      // Where a revision is the exception, names such as `ann@example.com` come first, and need no scan of the history.
      if kind == .keys, await isStartOfKey(typed) { return try await listKeys(typed, in: line, for: query) }
      // Errors are ignored: the `@` may be part of a key's name, and the text before it a key that is not readable.
      try? await listChanges(of: Array(typed[..<sign]), includingKey: true, for: query)
      if !query.found.words.contains(where: { $0.bytes.starts(with: typed) }) {
        query.update { $0 = Matches() }
        try await listKeys(typed, kind, in: line, for: query)
      }
    }
  }

  /// False only if it is known that no key begins with this text.
  private func isStartOfKey(_ typed: [UInt8]) async -> Bool {
    let viewpoint = session.viewpoint
    let request = RangeRequest(KeyRange(prefix: Data(viewpoint.key(typed))), at: viewpoint.revision) {
      $0.countOnly = true
      $0.serializable = !hasQuorum
    }
    return (try? await session.permittedEtcd.range(request).count) != 0
  }

  /// Lists the newest changes of a key first, each with the value that was written.
  /// `includingKey` makes each word `KEY@REVISION`.
  private func listChanges(of key: [UInt8], includingKey: Bool = false, for query: CompletionQuery) async throws {
    let viewpoint = session.viewpoint
    let history = KeyHistory(
      range: KeyRange(key: Data(viewpoint.key(key))), etcd: session.etcd, last: viewpoint.revision)
    var values: [Data?] = []  // One for each of the query's words; nil for a deletion.
    _ = try await history.read { entry in
      let keyLabel = includingKey ? key + [UInt8(ascii: "@")] : []
      var word = Matches.Word(keyLabel + "\(entry.revision)".utf8, entry.type.name, rule: .prefixOnly)
      if includingKey { word.source = Quoting.name(key, at: entry.revision) }
      values.insert(entry.type == .put ? entry.kv.value : nil, at: 0)
      query.update { found in
        found.words.insert(word, at: 0)
        guard found.words.count > KeyLister.limit else { return }
        found.words.removeLast()
        values.removeLast()
        found.hasMore = true
      }
    }
    // Describe only the versions that stay in the menu, because checking each value for credentials is slow.
    for case (let index, let value?) in values.enumerated() {
      let previous = index + 1 < values.count ? values[index + 1] : nil
      let text = description(of: value, after: previous, named: viewpoint.key(key))
      query.update { $0.words[index].description = text }
    }
  }

  /// Previews a value. A long one is described by its changes instead, because its versions mostly begin alike.
  private func description(of value: Data, after previous: Data?, named key: [UInt8]) -> String {
    let policy = session.secretPolicy
    // Large values are not compared, because one Tab compares every version in the menu.
    let comparedSizeMax = 16 << 10
    guard let previous, value.count > ValuePreview.length,
      [previous, value].allSatisfy({ $0.count <= comparedSizeMax && !policy.hides($0, named: key) })
    else { return ValuePreview.text(of: value, named: key, under: policy) }
    let change = ValueChange(from: previous, to: value, isNew: false, style: TerminalStyle(color: false))
    let words = change.lines(after: "").flatMap { $0.split(separator: " ") }
    return words.joined(separator: " ")  // One line without indentation, to fit a menu row.
  }
}

extension Command {
  var acceptsKeyAtRevision: Bool { flags.contains { $0.role == .revision } }
}
