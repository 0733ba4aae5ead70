import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

/// Keys that come a page at a time.
protocol KeyPages {
  /// The time to live of the leases that have been met, in seconds.
  var lives: [Int64: Int64] { get }
  /// True if it is certain that no key comes twice.
  var hasDistinctKeys: Bool { get }

  /// Returns the next keys; nil at the end.
  mutating func next() async throws -> [KeyValue]?
}

/// The other side of `import` and `diff`.
enum KeySource {
  /// A copy of a backup, or the cluster of a context.
  case store(any Etcd, name: String)
  /// Keys in any order, and perhaps more than once.
  case file(any KeyPages)

  static let contextMark = "context:"

  func pages(of selection: KeySelection) -> any KeyPages {
    switch self {
    case .store(let etcd, let name): StoredKeys(selection, on: etcd, named: name)
    case .file(let keys): SelectedKeys(selection: selection, base: keys)
    }
  }
}

extension Invocation {
  /// Opens what a user has named: a backup, a file of keys, `-` or `context:NAME`.
  ///
  /// - Parameter checksFileFirst: false if `body` reads all keys before it acts on any.
  func withKeySource<Value>(
    _ name: Word, checksFileFirst: Bool = true, _ body: (KeySource) async throws -> Value
  ) async throws -> Value {
    let (path, salvages) = (name.text, self[GlobalFlags.salvage])
    let etcd: any Etcd
    if path == "-" {
      return try await body(.file(keyFile(try await session.input.data(), named: path)))
    } else if path.hasPrefix(KeySource.contextMark), !PeekedFile.exists(path) {
      var context = name
      context.bytes.removeFirst(KeySource.contextMark.utf8.count)
      etcd = try session.open(try await session.connection(toContext: context)).etcd
    } else {
      let file = PeekedFile.isFolder(path) ? nil : try PeekedFile(path)
      if let file, !salvages, try await !file.isDatabase {
        let keys = checksFileFirst ? try await checkedKeyFile(file) : keyFile(ScriptReader.file(file), named: path)
        return try await body(.file(keys))
      }
      let backup = try await BackupSource(path, salvages: salvages, opened: file)
      let node = try await session.localNodes.boot(.copy(of: backup, folder: nil), [])
      if let notice = node.notice { console.writeErrorLine(notice) }
      etcd = node.etcd
    }
    do {
      for flag in KeyFileFlags.all where isGiven(flag) {
        throw ShellError.badArguments(
          "--\(flag.name) is for files of keys, and \(name.shown) is none", remedy: "export the keys there first",
          at: word(of: flag))
      }
      let value = try await body(.store(ReadOnlyEtcd(etcd), name: path))
      await etcd.close()
      return value
    } catch {
      await etcd.close()
      throw error
    }
  }
}

extension PeekedFile {
  /// A database begins with zeros, also if its first page is damaged; but a device's zeros may never end. A pipe of JSON
  /// isn't waited for.
  fileprivate var isDatabase: Bool {
    get async throws {
      guard try await head(1).first.map({ !"{[".utf8.contains($0) }) ?? false else { return false }
      let head = try await head(20)
      return ForeignFile.isDatabase(head: head) || size != nil && head.starts(with: [0, 0, 0, 0])
    }
  }
}

/// Selected keys of a store in order, all at one revision.
struct StoredKeys: KeyPages {
  private let selection: KeySelection
  private let etcd: any Etcd
  private let name: String?
  private var ranges: ArraySlice<KeyRange>
  private var scan: KeyScan?
  private var leases: Set<Int64> = [0]
  private(set) var lives: [Int64: Int64] = [:]
  let hasDistinctKeys = true
  /// Known after the first page.
  private(set) var revision: Int64

  /// - Parameter name: for errors, which would otherwise seem to come from the session's cluster; nil for that one.
  init(_ selection: KeySelection, on etcd: any Etcd, named name: String? = nil, at revision: Int64 = 0) {
    (self.selection, self.etcd, self.name, self.revision) = (selection, etcd, name, revision)
    ranges = selection.ranges[...]
  }

  mutating func next() async throws -> [KeyValue]? {
    do throws(EtcdError) {
      return try await read()
    } catch {
      guard let name, error.code != .cancelled else { throw error }
      throw ShellError(error).rewording { "cannot read \(name): \($0)" }
    }
  }

  private mutating func read() async throws(EtcdError) -> [KeyValue]? {
    while true {
      let page = try await scan?.next()
      revision = scan?.revision ?? revision
      guard let selected = page.map(selection.keys) else {
        guard let range = ranges.popFirst() else { return nil }
        scan = KeyScan(range, on: etcd, at: revision)
        continue
      }
      if name != nil { try await noteLeases(of: selected) }
      if !selected.isEmpty { return selected }
    }
  }

  private mutating func noteLeases(of page: [KeyValue]) async throws(EtcdError) {
    for kv in page where leases.insert(kv.lease).inserted {
      let life = try await etcd.leaseTimeToLive(.with { $0.id = kv.lease }).grantedTtl
      if life > 0 { lives[kv.lease] = life }
    }
  }
}

private struct SelectedKeys: KeyPages {
  let selection: KeySelection
  var base: any KeyPages

  var lives: [Int64: Int64] { base.lives }
  var hasDistinctKeys: Bool { base.hasDistinctKeys }

  mutating func next() async throws -> [KeyValue]? {
    while let page = try await base.next() {
      let selected = selection.keys(in: page)
      if !selected.isEmpty { return selected }
    }
    return nil
  }
}

extension KeyFile: KeyPages {}

extension Invocation {
  /// The keys that some names select. A name is a pattern, but for the session's directory and the values of variables.
  func selection(of names: ArraySlice<Word>) -> KeySelection {
    func isWildcard(_ byte: UInt8) -> Bool { "*?[\\".utf8.contains(byte) }
    return KeySelection(
      names.map { name in
        var literal = name.valueParts
        // Released scripts keep a whole pattern in a variable.
        if name.isOneVariable {
          if name.bytes[literal.removeFirst()].contains(where: isWildcard) {
            console.writeErrorLine("warning: \(name.shown) comes from a variable, and is taken for a pattern")
          }
        }
        if name.bytes.starts(with: viewpoint.directory) { literal.append(viewpoint.directory.indices) }
        return name.bytes.enumerated().flatMap { index, byte in
          isWildcard(byte) && literal.contains { $0.contains(index) } ? [UInt8(ascii: "\\"), byte] : [byte]
        }
      })
  }

  /// Reports the names that have selected nothing. That is an error if all have, and in strict mode.
  func checkUnused(_ unused: [Word], of names: ArraySlice<Word>, in source: Word) throws(ShellError) {
    guard let first = unused.first else { return }
    let message = "\(source.shown) has no key at or below \(unused.map(\.shown).joined(separator: " or "))"
    guard unused.count == names.count || refusesIncomplete else { return console.writeErrorLine("warning: \(message)") }
    throw ShellError(
      message, remedy: "a name ends at a slash; add * for all keys that begin with it", at: first)
  }
}
