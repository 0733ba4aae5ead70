import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

// At the prompt, a command that only reads accepts a name that lacks its first or last slash.
extension Invocation {
  /// Reads the argument `app` as `/app`, and `app/*` as `/app/*`, if only the latter selects any keys.
  func addingLeadingSlash(at index: Int = 0) async throws(EtcdError) -> Invocation {
    guard let name = correctableName(at: index), name.first != DirectoryPath.separator,
      viewpoint.directory.isEmpty
    else { return self }
    let pattern = KeyPattern(wholeKey: Array(name), in: [])
    let isDirectory = !pattern.hasWildcards && !flags[Scope.prefix]
    let prefix = isDirectory ? DirectoryPath.prefix(of: name) : pattern.head
    let slash = Data([DirectoryPath.separator])
    let request = RangeRequest(KeyRange(prefix: slash + prefix), at: viewpoint.revision) { $0.countOnly = true }
    guard !prefix.isEmpty, let count = try? await etcd.range(request).count, count > 0,
      try await !mayHaveKeys(in: KeyRange(prefix: prefix)), try await !mayHaveKeys(in: KeyRange(key: name))
    else { return self }
    note(using: slash + name, insteadOf: name)
    return replacingArgument(at: index, with: slash + name)
  }

  /// The command for the key or directory that was meant by a key that does not exist; nil if there is none.
  func correctingMissingKey() async -> Invocation? {
    guard let name = correctableName(at: 0) else { return nil }
    var names = [name]
    if name.first != DirectoryPath.separator, viewpoint.directory.isEmpty {
      names.append(Data([DirectoryPath.separator]) + name)
    }
    for other in names {
      if other != name, (try? await etcd.pair(other, at: viewpoint.revision).0) != nil {
        note(using: other, insteadOf: name)
        return replacingArgument(at: 0, with: other)
      }
      // A program expects one value.
      if audience == .person, (try? await etcd.isDirectoryEmpty(other, at: viewpoint.revision)) == false {
        let directory = DirectoryPath.prefix(of: other)
        console.writeErrorLine(
          "\(Quoting.quoted(name)) is not a key; showing the directory \(Quoting.quoted(directory))")
        return selecting(prefix: directory, at: 0)
      }
    }
    return nil
  }

  /// A key in the same directory whose name differs by a typing mistake.
  func misspelledKey(for key: Data) async -> Data? {
    let name = Data(key.reversed().prefix { $0 != DirectoryPath.separator }.reversed())
    // Any two short names look alike.
    guard session.isAttended, name.count >= 4 else { return nil }
    let directory = Data(key.dropLast(name.count))
    // The first letter is rarely wrong, and keeps the range small.
    let request = RangeRequest(KeyRange(prefix: directory + name.prefix(1)), at: viewpoint.revision) {
      $0.keysOnly = true
      $0.limit = 200
    }
    guard let kvs = try? await etcd.range(request).kvs else { return nil }
    let names = kvs.filter { $0.key != key }.compactMap {
      String(validating: $0.key.dropFirst(directory.count), as: UTF8.self)
    }
    return NearMiss.best(for: String(decoding: name, as: UTF8.self), among: names).map { directory + $0.utf8 }
  }

  /// Nil if the name must be taken literally: it is quoted or comes from a variable, or `let` stores the result.
  private func correctableName(at index: Int) -> Data? {
    guard session.isAttended, audience.hasPerson, console.result == nil, index == words.count - 1 else { return nil }
    let word = words[index]
    return word.origin == .bare && word.valueParts.isEmpty && !word.bytes.isEmpty ? word.data : nil
  }

  private func note(using name: Data, insteadOf typed: Data) {
    console.writeErrorLine("\(Quoting.quoted(typed)) not found; using \(Quoting.quoted(name))")
  }
}
