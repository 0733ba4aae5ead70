import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

// At the prompt, a command that only reads accepts a name that lacks its first or last slash.
extension Invocation {
  /// Reads the argument `app` as `/app`, if only that directory exists.
  func addingLeadingSlash(at index: Int = 0) async throws(EtcdError) -> Invocation {
    guard let name = correctableName(at: index), name.first != DirectoryPath.separator, viewpoint.directory.isEmpty
    else { return self }
    let absolute = Data([DirectoryPath.separator]) + name
    guard (try? await listedEtcd.isDirectoryEmpty(absolute, at: viewpoint.revision)) == false,
      try await !mayHaveKeys(in: KeyRange(prefix: DirectoryPath.prefix(of: name))),
      try await !mayHaveKeys(in: KeyRange(key: name))
    else { return self }
    note(using: DirectoryPath.prefix(of: absolute), insteadOf: name)
    return replacingArgument(at: index, with: absolute)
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
      if (try? await etcd.isDirectoryEmpty(other, at: viewpoint.revision)) == false {
        let directory = DirectoryPath.prefix(of: other)
        note(using: directory, insteadOf: name)
        return selecting(prefix: directory, at: 0)
      }
    }
    return nil
  }

  /// Nil if the name must be taken literally: it is quoted or comes from a variable, or a program reads the output.
  private func correctableName(at index: Int) -> Data? {
    guard session.isAttended, audience == .person, index == words.count - 1, !flags[Scope.prefix] else { return nil }
    let word = words[index]
    return word.origin == .bare && word.valueParts.isEmpty && !word.bytes.isEmpty ? word.data : nil
  }

  private func note(using name: Data, insteadOf typed: Data) {
    let kind = name.last == DirectoryPath.separator ? "directory" : "key"
    console.writeErrorLine("\(Quoting.quoted(typed)) not found; using the \(kind) \(Quoting.quoted(name))")
  }
}
