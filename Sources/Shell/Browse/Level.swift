import Essentials
import EtcdAPI
import Keyspace

/// The entries directly below a prefix, as far as they have been read, in key order.
///
///     names      /a/1  /a/2  /a/db/        /a/web/ …
///     frontier                      ^      up to here every name is known
///
/// During a refresh the old names stay visible. A name that no longer exists is removed when the frontier passes it.
struct Level: Sendable, Equatable {
  /// A directory with its slash, or a directory and the beginning of a name.
  let prefix: Data
  /// Distinguishes this listing from earlier listings of the same prefix.
  private(set) var number: Int
  private(set) var names: [Data] = []
  /// The key before which all names have been read; nil if the listing is complete.
  private(set) var frontier: Data? = Data()
  /// The revision of the first read; nil before it.
  private(set) var revision: Int64?
  /// Names that are shown although this listing has not found them yet. They come from the last listing or `expect`.
  private var unconfirmed: KeySet = []

  init(below prefix: Data, number: Int) {
    self.prefix = prefix
    self.number = number
  }

  var isComplete: Bool { frontier == nil }

  /// The number of names before the frontier.
  var knownCount: Int { frontier.map { position(of: $0) } ?? names.count }

  /// Restarts the listing under a new number.
  mutating func readAgain(number: Int) {
    self.number = number
    unconfirmed = KeySet(keys: names)
    frontier = Data()
    revision = nil
  }

  /// Adds the names that a read has found, and removes the unconfirmed names that the new frontier has passed.
  mutating func add(_ newNames: [Data], upTo frontier: Data?, at revision: Int64) {
    unconfirmed.subtract(newNames.lazy.map(HashedKey.init))
    merge(newNames)
    let gone = unconfirmed.filter { name in frontier.map { name.data.lexicographicallyPrecedes($0) } ?? true }
    if !gone.isEmpty {
      names.removeAll { gone.contains($0) }
      unconfirmed.subtract(gone)
    }
    self.frontier = frontier
    self.revision = self.revision ?? revision
  }

  /// Returns the entry to which a changed key belongs, and adds the entry if a put has created it. Returns nil for a
  /// key outside the prefix, and for an unlisted entry that is beyond the frontier or whose key was deleted.
  mutating func findOrAddEntry(for event: Event) -> (name: Data, isNew: Bool)? {
    guard event.kv.key.starts(with: prefix) else { return nil }
    let name = DirectoryPath.entry(of: event.kv.key, below: prefix).name
    let position = position(of: name)
    if position < names.count, names[position] == name { return (name, false) }
    let isRead = frontier.map { name.lexicographicallyPrecedes($0) } ?? true
    guard event.type == .put, isRead else { return nil }
    names.insert(name, at: position)
    return (name, true)
  }

  /// Adds a name even beyond the frontier. It is removed if a later read does not find it.
  mutating func expect(_ name: Data) {
    merge([name])
    unconfirmed.insert(HashedKey(name))
  }

  mutating func remove(_ name: Data) {
    let position = position(of: name)
    if position < names.count, names[position] == name { names.remove(at: position) }
  }

  /// The index of a name, or the index at which it would be inserted.
  func position(of name: Data) -> Int { names.sortedPosition(of: name) }

  private mutating func merge(_ newNames: [Data]) {
    // Fast paths: append names that follow all known ones, and insert a few names without sorting everything.
    if let first = newNames.first, names.last?.lexicographicallyPrecedes(first) ?? true {
      names += newNames
      return
    }
    if newNames.count < 8 {
      for name in newNames {
        let position = position(of: name)
        if position == names.count || names[position] != name { names.insert(name, at: position) }
      }
      return
    }
    names = KeySet(keys: names + newNames).sortedKeys
  }
}

extension [Data] {
  /// The index of a key in a sorted list, or the index at which it would be inserted.
  func sortedPosition(of key: Data) -> Int { leadingCount { $0.lexicographicallyPrecedes(key) } }
}
