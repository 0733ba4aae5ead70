import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage

/// Where `import` and `diff --with` read keys from.
enum KeySource {
  /// An embedded server on a copy of a backup, or the cluster of a context.
  case store(any Etcd, name: String)
  /// The keys of a file or folder. They may be in any order, and may repeat.
  case file(any KeyPages)

  static let contextMark = "context:"
}

extension Invocation {
  /// Opens the source `name` for `body`: a backup, a file or folder of keys, `-` or `context:NAME`.
  ///
  /// - Parameter checksFileFirst: true to check a whole file for errors before calling `body`. That is unnecessary if
  ///   `body` reads all keys before it acts on any.
  func withKeySource(_ name: Word, checksFileFirst: Bool, _ body: (KeySource) async throws -> Void) async throws {
    let path = name.text
    let salvages = self[GlobalFlags.salvage]
    let etcd: any Etcd
    if path == "-" {
      return try await body(.file(keyFile(try await session.input.data(), named: path)))
    } else if path.hasPrefix(KeySource.contextMark), !PeekedFile.exists(path) {
      var context = name
      context.bytes.removeFirst(KeySource.contextMark.utf8.count)
      etcd = try session.open(try await session.connection(toContext: context)).etcd
    } else if PeekedFile.isDirectory(path) {
      let folder = KeyFolder(path)
      let mayBeKeyFolder = !salvages && !folder.isDataDirectory
      // Require --format or --into, so that the parent of a data directory isn't imported as keys by mistake.
      if mayBeKeyFolder, isGiven(KeyFileFlags.format) || !self[KeyFileFlags.into].isEmpty {
        return try await body(.file(keys(in: folder, named: name)))
      }
      do {
        etcd = try await copy(of: BackupSource(path, salvages: salvages))
      } catch var error as ShellError where mayBeKeyFolder {
        let backupRemedy = error.remedy.map { "; otherwise, \($0)" } ?? ""
        error.remedy = "if the directory contains one file per key, add --into or --format folder\(backupRemedy)"
        throw error
      }
    } else {
      let file = try PeekedFile(path)
      if !salvages, try await !file.isDatabase {
        return try await body(
          .file(checksFileFirst ? checkedKeyFile(file) : keyFile(ScriptReader.file(file), named: path)))
      }
      etcd = try await copy(of: BackupSource(path, salvages: salvages, opened: file))
    }
    do {
      try refuse(KeyFileFlags.mapFlags + Flag.list(KeyFileFlags.format), for: name)
      if !isDiff, let failure = session.node.privacyFailure { throw failure }
      try await body(.store(ReadOnlyEtcd(etcd), name: path))
      await etcd.close()
    } catch {
      await etcd.close()
      throw error
    }
  }

  private func copy(of backup: BackupSource) async throws -> any Etcd {
    let node = try await session.localNodes.boot(.copy(of: backup, directory: nil), EmbeddedOptions())
    if let notice = node.notice { console.writeErrorLine(notice) }
    return node.etcd
  }

  private func keys(in folder: KeyFolder, named name: Word) throws -> InMemoryKeys {
    let isOtherFormat = (self[KeyFileFlags.format] ?? .folder) != .folder
    try refuse(KeyFileFlags.mapFlags + (isOtherFormat ? Flag.list(KeyFileFlags.format) : []), for: name)
    return try folder.keys(in: baseDirectoryForNames, warn: warn, note: note)
  }

  private func refuse(_ flags: [Flag], for source: Word) throws(ShellError) {
    for flag in flags where isGiven(flag) {
      throw .badArguments(
        """
        --\(flag.name) cannot be used with \(source.shown), because it applies only to text files such as JSON \
        or YAML
        """, remedy: "omit --\(flag.name)",
        at: word(of: flag))
    }
  }
}

extension PeekedFile {
  /// True for an etcd database, even a damaged one that begins with zeros, but not for a device's endless zeros.
  fileprivate var isDatabase: Bool {
    get async throws {
      // Rule out JSON by its first byte, so as not to wait for more input from a pipe.
      guard let first = try await head(1).first, !"{[".utf8.contains(first) else { return false }
      let head = try await head(20)
      return ForeignFile.isDatabase(head: head) || (size != nil && head.starts(with: [0, 0, 0, 0]))
    }
  }
}

extension Invocation {
  /// The keys that some names select. Wildcards are literal if they come from the current directory or a variable.
  func selection(of names: ArraySlice<Word>) -> KeySelection {
    func isWildcard(_ byte: UInt8) -> Bool { "*?[\\".utf8.contains(byte) }
    return KeySelection(
      names.map { name -> [UInt8] in
        var literalRanges = name.valueParts
        if name.bytes.starts(with: viewpoint.directory) { literalRanges.append(viewpoint.directory.indices) }
        return name.bytes.enumerated().flatMap { index, byte in
          isWildcard(byte) && literalRanges.contains { $0.contains(index) } ? [UInt8(ascii: "\\"), byte] : [byte]
        }
      })
  }
}
