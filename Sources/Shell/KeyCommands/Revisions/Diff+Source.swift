import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

extension Comparer {
  /// Shows how the keys of the first word differ from those of a source, which is the old side.
  func showDifferences(from name: Word, isPrefix: Bool, keysOnly: Bool) async throws {
    guard invocation.words.count == 1 else {
      throw ShellError.badArguments(
        "with --with, diff takes one key",
        remedy: "a revision follows the key: \(Quoting.argument(invocation.words[0].bytes))@-1",
        at: invocation.words[1])
    }
    let (key, revision) = (invocation.words[0].data, invocation.given(Revision.start))
    let selected = isPrefix || key.isEmpty ? KeySelection(prefix: key) : invocation.selection(of: invocation.words[...])
    try await invocation.withKeySource(name, checksFileFirst: false) { source in
      var old = Cursor(pages: try await source.sortedPages(of: selected))
      var new = Cursor(pages: StoredKeys(selected, on: invocation.etcd, at: revision ?? invocation.viewpoint.revision))
      var isEmpty = true
      while true {
        if old.page.isEmpty { try await old.fill() }
        if new.page.isEmpty { try await new.fill() }
        guard let key = Data.first(of: old.page.first?.key, new.page.first?.key) else { break }
        isEmpty = false
        if old.skipKeys(sameIn: &new) { continue }
        let change = KeyChange(key: key, old: old.take(key), new: new.take(key))
        if keysOnly {
          Differences(invocation).showKey(of: change)
        } else {
          let there = invocation.shownKey(key) + Array(" in \(name.shown)".utf8)
          Differences(invocation).show(
            change, named: (there, invocation.shownKey(key, at: (new.pages as? StoredKeys)?.revision)))
        }
      }
      // A mistyped name would look like one without differences.
      if isEmpty {
        throw ShellError(
          "neither side has a key \(isPrefix ? "that begins with" : "at or below") \(Quoting.quoted(key))")
      }
    }
  }
}

/// Goes through keys in order.
private struct Cursor {
  var pages: any KeyPages
  var page: ArraySlice<KeyValue> = []
  var isAtEnd = false

  /// Leaves the page empty only after the last key.
  mutating func fill() async throws {
    while page.isEmpty, !isAtEnd {
      if let next = try await pages.next() { page = next[...] } else { isAtEnd = true }
    }
  }

  /// Skips the leading keys that are equal in both cursors.
  ///
  /// - Returns: false if there was none.
  mutating func skipKeys(sameIn other: inout Cursor) -> Bool {
    let count = zip(page.indices, other.page.indices).prefix { [page, others = other.page] in
      page[$0].key == others[$1].key && page[$0].hasSameContent(as: others[$1])
    }.count
    page.removeFirst(count)
    other.page.removeFirst(count)
    return count > 0
  }

  /// Moves on if this is the next key.
  mutating func take(_ key: Data) -> KeyValue? { page.first?.key == key ? page.removeFirst() : nil }
}

extension KeySource {
  /// A file is read whole. Of a key that it has twice, the last counts, as for `import`.
  fileprivate func sortedPages(of selection: KeySelection) async throws -> any KeyPages {
    var pages = pages(of: selection)
    guard case .file = self else { return pages }
    var (all, last, isAscending) = ([[KeyValue]](), Data(), true)
    while let page = try await pages.next() {
      all.append(page)
      for index in page.indices where isAscending {
        (isAscending, last) = (last.lexicographicallyPrecedes(page[index].key), page[index].key)
      }
    }
    if isAscending { return KeptPages(pages: all[...]) }
    let latest = Dictionary(all.joined().lazy.map { ($0.key, $0) }) { $1 }
    return KeptPages(pages: [latest.values.sorted { $0.key.lexicographicallyPrecedes($1.key) }])
  }
}

private struct KeptPages: KeyPages {
  var pages: ArraySlice<[KeyValue]>
  let lives: [Int64: Int64] = [:]
  let hasDistinctKeys = true

  mutating func next() -> [KeyValue]? { pages.popFirst() }
}
