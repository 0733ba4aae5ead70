import Essentials
import Keyspace
import ShellFlags
import ShellLanguage
import ShellOutput

extension Completer {
  /// Suggests the revisions at which the previous word's key changed, or another key at a revision.
  func revisions(in line: TypedLine, of key: Word?) async -> Matches {
    let typed = line.typed
    let now = Matches.Word("now", "the newest revision")
    guard let key else { return Matches(words: [now]) }
    guard typed.isEmpty || TypedRevision(typed) != nil else { return await pastKeys(in: line) }
    var found = await search("changes \(key.bytes)") { [self] query in try await listChanges(of: key.bytes, for: query)
    }
    found.words.append(now)
    return found
  }

  /// Suggests keys, and after an `@` the revisions at which the key changed.
  func pastKeys(in line: TypedLine) async -> Matches {
    let typed = line.typed
    // If the name continues after the cursor, the `@` is part of the name.
    guard line.rest.isEmpty, let sign = typed.lastIndex(of: UInt8(ascii: "@")),
      !typed[sign...].contains(DirectoryPath.separator)
    else { return await names(.pastKeys, in: line) }
    return await search("past \(typed)") { [self] query in
      // The key's name may contain the `@`, and the user may have no right to read what comes before it.
      try? await listChanges(of: Array(typed[..<sign]), asLabels: true, for: query)
      if !query.found.words.contains(where: { $0.bytes.starts(with: typed) }) {
        query.learn { $0 = Matches() }
        try await listKeys(typed, .pastKeys, for: query)
      }
    }
  }

  /// Lists the newest changes of a key first, each with the value that was written.
  ///
  /// - Parameter asLabels: puts the key and an `@` before each revision.
  private func listChanges(of key: [UInt8], asLabels: Bool = false, for query: CompletionQuery) async throws {
    let viewpoint = session.viewpoint
    let history = KeyHistory(
      range: KeyRange(key: Data(viewpoint.key(key))), etcd: session.etcd, last: viewpoint.revision)
    var values: [Data?] = []
    _ = try await history.read { entry in
      let lead = asLabels ? key + [UInt8(ascii: "@")] : []
      var word = Matches.Word(lead + "\(entry.revision)".utf8, entry.type.name, rule: .prefixOnly)
      if asLabels { word.source = Quoting.name(key, at: entry.revision) }
      values.insert(entry.type == .put ? entry.kv.value : nil, at: 0)
      query.learn { found in
        found.words.insert(word, at: 0)
        guard found.words.count > KeyLister.limit else { return }
        found.words.removeLast()
        values.removeLast()
        found.hasMore = true
      }
    }
    // Checking every value of a long history for credentials would be slow.
    for case (let index, let value?) in values.enumerated() {
      let previous = values.dropFirst(index + 1).first ?? nil
      let text = description(of: value, after: previous, named: viewpoint.key(key))
      query.learn { $0.words[index].description = text }
    }
  }

  /// The versions of a long value mostly begin alike, so they are described by their changes, as in `log`.
  private func description(of value: Data, after previous: Data?, named key: [UInt8]) -> String {
    let policy = session.secretPolicy
    // Tab compares a whole menu of versions.
    let comparedSizeMax = 16 << 10
    guard let previous, value.count > ValuePreview.length,
      [previous, value].allSatisfy({ $0.count <= comparedSizeMax && !policy.hides($0, named: key) })
    else { return ValuePreview.text(of: value, named: key, under: policy) }
    let change = ValueChange(from: previous, to: value, isNew: false, style: TerminalStyle(color: false))
    return change.lines(after: "").flatMap { $0.split(separator: " ") }.joined(separator: " ")
  }
}
