import Essentials
import Keyspace
import ShellCore
import ShellLanguage

extension Completer {
  /// Suggests the revisions at which the previous word's key changed, or another key at a revision.
  func revisions(_ typed: [UInt8], of key: Word?) async -> Matches {
    let now = Matches.Word("now", "the newest revision")
    guard let key else { return Matches(words: [now]) }
    guard typed.isEmpty || TypedRevision(typed) != nil else { return await pastKeys(typed) }
    var found = await changes(of: key.bytes)
    found.words.append(now)
    return found
  }

  /// Suggests keys, and after an `@` the revisions at which the key changed.
  func pastKeys(_ typed: [UInt8]) async -> Matches {
    guard let sign = typed.lastIndex(of: UInt8(ascii: "@")) else { return await keys(typed) }
    var found = await changes(of: Array(typed[..<sign]))
    // The key's name may contain the `@`.
    if found.words.isEmpty { return await keys(typed) }
    found.words = found.words.map { .init(typed[...sign] + $0.bytes, $0.description) }
    return found
  }

  /// The newest changes of a key first, each with the value that was written.
  private func changes(of key: [UInt8]) async -> Matches {
    let viewpoint = session.viewpoint
    let key = viewpoint.key(key)
    return await search("changes \(key)") { [session] query in
      let history = KeyHistory(range: KeyRange(key: Data(key)), etcd: session.etcd, last: viewpoint.revision)
      _ = try? await history.read { entry in
        let text = entry.type == .put ? Quoting.shown(Array(entry.kv.value)) : entry.type.name
        query.learn { found in
          found.words.insert(.init("\(entry.revision)", text), at: 0)
          guard found.words.count > KeyLister.limit else { return }
          found.words.removeLast()
          found.hasMore = true
        }
      }
    }
  }
}
