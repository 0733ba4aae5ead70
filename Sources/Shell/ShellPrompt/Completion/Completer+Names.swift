import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellSyntax

/// Special cases of key completion, each of which costs one extra request.
extension Completer {
  private static let separator = DirectoryPath.separator
  /// The maximum number of keys to read when matching on the client, because etcd can only search by prefix.
  private static let scanLimit: Int64 = 2000

  /// Returns the names that begin with the text before the cursor and end with the text after it, however many
  /// segments lie between. Empty if there are too many keys to tell.
  func names(around line: TypedLine, directoriesOnly: Bool) async throws(EtcdError) -> [Matches.Word] {
    let prefix = session.viewpoint.key(line.typed)
    // Skip `.` and `..`: they resolve to a prefix that ends in a slash, so names can't be appended to the typed text.
    let lacksSlash = !line.typed.isEmpty && line.typed.last != prefix.last
    guard !lacksSlash, let keys = try await firstKeys(startingWith: prefix), !keys.more else { return [] }
    var seen: Set<[UInt8]> = []
    var words: [Matches.Word] = []
    for key in keys.kvs.map({ Array($0.key.dropFirst(prefix.count)) }) {
      // The user may name a directory with its slash, or without.
      let slashes = key.indices.filter { key[$0] == Self.separator }
      let directoryLengths = slashes.flatMap { [$0, $0 + 1] }
      for length in directoryLengths + (directoriesOnly ? [] : [key.count]) {
        let name = key[..<length]
        guard name.suffix(line.rest.count).elementsEqual(line.rest), seen.insert(Array(name)).inserted else { continue }
        let isEntireKey = length == key.count
        // A trailing slash means a directory, unless the slash is quoted.
        let isKey = name.last == Self.separator ? line.endsQuoted : isEntireKey
        var word = Matches.Word(path: line.typed + name, isWhole: isKey)
        word.includesTextAfterCursor = true
        words.append(word)
      }
    }
    return words
  }

  /// Completes the last segment of a pattern such as `/app/*/po`. Returns nil if no earlier segment has a wildcard.
  func names(afterPatternIn line: TypedLine) async throws(EtcdError) -> Matches? {
    guard line.isBare, let slash = line.typed.lastIndex(of: Self.separator) else { return nil }
    let parent = Array(line.typed[...slash])
    let pattern = KeyPattern(wholeKey: session.viewpoint.key(parent), in: session.viewpoint.directory)
    guard pattern.hasWildcards, let keys = try await firstKeys(startingWith: Array(pattern.head)) else { return nil }
    let entries = keys.kvs.compactMap { kv -> [UInt8]? in
      guard let directory = pattern.match(in: kv.key) else { return nil }
      return Array(DirectoryPath.entry(of: kv.key, below: directory).name.dropFirst(directory.count))
    }
    let matching = Set(entries.filter { !$0.isEmpty && $0.starts(with: line.typed[parent.count...]) })
    let words = matching.sorted { $0.lexicographicallyPrecedes($1) }.map { entry in
      var word = Matches.Word(path: parent + entry, isWhole: entry.last != Self.separator)
      word.source = String(decoding: parent, as: UTF8.self) + Quoting.name(entry)
      return word
    }
    return Matches(words: words, stoppedAfter: keys.more ? Self.scanLimit : nil)
  }

  /// Replaces each directory that holds the keys of a lock or election with the lock's name, and drops those keys.
  /// The name has no trailing slash, because `jobs/` and `jobs` are different locks.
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
    return zip(words, firstKeys).compactMap { word, response in
      guard let kv = response.kvs.first, let lock = lockName(of: kv.key, on: kv.lease) else { return word }
      if word.isWhole { return nil }  // The key of a holder or waiter.
      guard lock + [Self.separator] == viewpoint.key(word.bytes) else { return word }  // The lock is further down.
      var name = Matches.Word(path: word.bytes.dropLast(), isWhole: true)
      name.description = "held"
      return name
    }
  }

  /// Returns the longest common prefix of all keys that start with `typed`, of which `listed` has only the first ones.
  ///
  /// Asking etcd for the last key would make it read them all. Instead, for each byte that the listed keys share, a
  /// request counts the keys that have a greater byte there. The prefix ends at the first count that is not zero.
  func commonPrefixOfAllKeys(startingWith typed: [UInt8], listed: [Matches.Word]) async -> [UInt8]? {
    let viewpoint = session.viewpoint
    let lengthMax = typed.count + KeyLister.limit  // Bounds the number of requests.
    let start = Self.commonPrefix(of: listed.map { $0.bytes[...] }).prefix(lengthMax)
    guard start.count > typed.count else { return nil }
    func end(after count: Int) -> Data { KeyRange(prefix: Data(viewpoint.key(Array(start.prefix(count))))).end }
    let requests = (typed.count..<start.count).map { length in
      RangeRequest(KeyRange(key: end(after: length + 1), end: end(after: length))) { $0.countOnly = true }
    }
    guard let responses = try? await read(requests) else { return nil }
    let sharedByteCount = responses.prefix { $0.count == 0 }.count
    return Array(start.prefix(typed.count + sharedByteCount))
  }

  /// Reads up to `scanLimit` keys without their values. Returns nil if the user may not read the prefix.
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
