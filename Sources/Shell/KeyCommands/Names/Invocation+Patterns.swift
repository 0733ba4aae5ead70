import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

// At the prompt, a name with wildcards selects several keys, unless something has exactly that name.
extension Invocation {
  /// The keys and directories that a pattern matches. A directory has its trailing slash.
  struct Matches {
    var keys: [Data] = []
    var directories: [Data] = []

    var isEmpty: Bool { keys.isEmpty && directories.isEmpty }
  }

  /// The pattern that an argument stands for; nil if it is a literal name. A variable never makes a pattern.
  func pattern(in word: Word) async throws(EtcdError) -> KeyPattern? {
    guard session.isAttended, word.valueParts.isEmpty else { return nil }
    let pattern = KeyPattern(wholeKey: word.bytes, in: viewpoint.directory)
    guard pattern.hasWildcards else { return nil }
    let below = KeyRange(prefix: flags[Scope.prefix] ? word.data : DirectoryPath.prefix(of: word.data))
    for range in [KeyRange(key: word.data), below] where try await mayHaveKeys(in: range) { return nil }
    return pattern
  }

  func matches(of pattern: KeyPattern) async throws(EtcdError) -> Matches {
    var matches = Matches()
    var previous = Data()
    var pages = scan(KeyRange(prefix: pattern.head), keysOnly: true)
    while let page = try await pages.next() {
      // A leading star must not match the empty text before a key's first slash.
      for kv in page where !pattern.head.isEmpty || kv.key.first != DirectoryPath.separator {
        matches.directories += DirectoryPath.directories(of: kv.key, notContaining: previous).filter { directory in
          // `/app/*` does not match /app/ itself, although a star can match no text.
          pattern.matches(pattern.endsInSlash ? directory : directory.dropLast())
        }
        if kv.key.last != DirectoryPath.separator, pattern.matches(kv.key) { matches.keys.append(kv.key) }
        previous = kv.key
      }
    }
    return matches
  }

  /// Reads a last argument such as `/app/*` as `--prefix /app/`. Only for commands that don't write.
  func expandingStar(at index: Int = 0) async throws(EtcdError) -> Invocation {
    guard index == words.count - 1, words[index].bytes.last == UInt8(ascii: "*"),
      let prefix = try await pattern(in: words[index])?.head, prefix == words[index].data.dropLast()
    else { return self }
    return selecting(prefix: prefix, at: index)
  }

  /// Also reads `/app/` as `--prefix /app/`, unless a key has that name.
  func expandingDirectory() async throws(EtcdError) -> Invocation {
    guard session.isAttended, words.count == 1, words[0].valueParts.isEmpty else { return self }
    let name = words[0].data
    guard name.last == DirectoryPath.separator else { return try await expandingStar() }
    guard !self[Scope.prefix], try await !mayHaveKeys(in: KeyRange(key: name)) else { return self }
    return selecting(prefix: name, at: 0)
  }

  /// Also true if the user is not permitted to find out, so that the name keeps its literal meaning.
  func mayHaveKeys(in range: KeyRange) async throws(EtcdError) -> Bool {
    let request = RangeRequest(range, at: viewpoint.revision) {
      $0.countOnly = true
      $0.serializable = flags[Consistency.flag] == .serializable
    }
    do throws(EtcdError) {
      return try await etcd.range(request).count > 0
    } catch {
      guard error.code == .permissionDenied else { throw error }
      return true
    }
  }
}

extension ShellError {
  static func noMatch(for word: Word) -> ShellError {
    ShellError("no keys match \(word.shown)", status: ExitStatus.badFeature, at: word)
  }
}
