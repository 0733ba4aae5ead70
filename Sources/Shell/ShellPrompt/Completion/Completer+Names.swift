import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

/// Refines a list of keys. Each step takes one request, and only where it can change what Tab inserts.
extension Completer {
  private static let separator = DirectoryPath.separator
  /// A search for the keys that end in a certain way gives up after this many.
  private static let scanLimit: Int64 = 2000

  /// Returns the names that begin with the text before the cursor and end with the text after it, however many
  /// segments lie between. Empty if there are too many keys to tell.
  func names(around line: TypedLine, directoriesOnly: Bool) async throws(EtcdError) -> [Matches.Word] {
    let prefix = session.viewpoint.key(line.typed)
    guard line.typed.isEmpty || line.typed.last == prefix.last, let keys = try await firstKeys(startingWith: prefix),
      !keys.more
    else { return [] }
    var seen: Set<[UInt8]> = []
    var words: [Matches.Word] = []
    for key in keys.kvs.map({ Array($0.key.dropFirst(prefix.count)) }) {
      // The user may name a directory with its slash, or without.
      let slashes = key.indices.filter { key[$0] == Self.separator }
      for length in slashes.flatMap({ [$0, $0 + 1] }) + (directoriesOnly ? [] : [key.count]) {
        let name = key[..<length]
        guard name.suffix(line.rest.count).elementsEqual(line.rest), seen.insert(Array(name)).inserted else { continue }
        let isKey = name.last == Self.separator ? line.endsQuoted : length == key.count
        var word = Matches.Word(path: line.typed + name, isWhole: isKey)
        word.hasRest = true
        words.append(word)
      }
    }
    return words
  }

  /// Completes the last segment of a pattern such as `/app/*/po`; nil if the text is none.
  func names(afterPatternIn line: TypedLine) async throws(EtcdError) -> Matches? {
    guard line.isBare, let slash = line.typed.lastIndex(of: Self.separator) else { return nil }
    let lead = Array(line.typed[...slash])
    let pattern = KeyPattern(wholeKey: session.viewpoint.key(lead), in: session.viewpoint.directory)
    guard pattern.hasWildcards, let keys = try await firstKeys(startingWith: Array(pattern.head)) else { return nil }
    let entries = keys.kvs.compactMap { kv in
      pattern.match(in: kv.key).map { Array(DirectoryPath.entry(of: kv.key, below: $0).name.dropFirst($0.count)) }
    }
    let matching = Set(entries.filter { !$0.isEmpty && $0.starts(with: line.typed[lead.count...]) })
    let words = matching.sorted { $0.lexicographicallyPrecedes($1) }.map { entry in
      var word = Matches.Word(path: lead + entry, isWhole: entry.last != Self.separator)
      word.source = String(decoding: lead, as: UTF8.self) + Quoting.name(entry)
      return word
    }
    return Matches(words: words, stoppedAfter: keys.more ? Self.scanLimit : nil)
  }

  /// Turns the directories that are the queues of locks or elections into their names. With its slash, such a name
  /// would be another lock.
  func locks(among words: [Matches.Word]) async throws(EtcdError) -> [Matches.Word] {
    let viewpoint = session.viewpoint
    let firstKeys = try await read(
      words.map { word in
        let key = Data(viewpoint.key(word.bytes))
        return RangeRequest(word.isWhole ? KeyRange(key: key) : KeyRange(prefix: key)) {
          $0.keysOnly = true
          $0.limit = 1
        }
      })
    return zip(words, firstKeys).compactMap { word, found in
      guard let kv = found.kvs.first, let lock = lockName(of: kv.key, on: kv.lease) else { return word }
      if word.isWhole { return nil }
      guard lock + [Self.separator] == viewpoint.key(word.bytes) else { return word }
      var name = Matches.Word(path: word.bytes.dropLast(), isWhole: true)
      name.description = "held"
      return name
    }
  }

  /// The common start of all keys with a prefix, of which only the first are listed. Asking etcd for the last key
  /// would make it read them all, so this counts the keys that part from the listed ones at each byte.
  func commonStart(ofAllKeys typed: [UInt8], listed: [Matches.Word]) async -> [UInt8]? {
    let viewpoint = session.viewpoint
    let start = Self.commonPrefix(of: listed.map { $0.bytes[...] }).prefix(typed.count + KeyLister.limit)
    guard start.count > typed.count else { return nil }
    func end(after count: Int) -> Data { KeyRange(prefix: Data(viewpoint.key(Array(start.prefix(count))))).end }
    let lengths = typed.count..<start.count
    let requests = lengths.map {
      RangeRequest(KeyRange(key: end(after: $0 + 1), end: end(after: $0))) { $0.countOnly = true }
    }
    guard let responses = try? await read(requests) else { return nil }
    return Array(start.prefix(typed.count + responses.prefix { $0.count == 0 }.count))
  }

  /// Nil if the user may not read them.
  private func firstKeys(startingWith prefix: [UInt8]) async throws(EtcdError) -> RangeResponse? {
    let request = RangeRequest(KeyRange(prefix: Data(prefix)), at: session.viewpoint.revision) {
      $0.keysOnly = true
      $0.limit = Self.scanLimit
      $0.serializable = !hasQuorum
    }
    do throws(EtcdError) { return try await session.permittedEtcd.range(request) } catch  where error.isRefusal {
      return nil
    }
  }

  private func read(_ requests: [RangeRequest]) async throws(EtcdError) -> [RangeResponse] {
    let operations = requests.map { request in
      RequestOp.with {
        $0.requestRange = request
        $0.requestRange.revision = session.viewpoint.revision
      }
    }
    if operations.isEmpty { return [] }
    return try await session.etcd.txn(.with { $0.success = operations }).responses.map(\.responseRange)
  }
}
