import Essentials

/// Maps directories to a flat key space.
///
///     key /app/db/port    is in the directory /app/db/, which is in /app/, which is at the top
///     key name            is at the top as well
package enum DirectoryPath {
  package static let separator = UInt8(ascii: "/")

  /// The common prefix of all keys in a directory. The top level has no name and contains every key.
  package static func prefix(of directory: Data) -> Data {
    directory.isEmpty || directory.last == separator ? directory : directory + [separator]
  }

  /// The entry directly below a prefix that a key belongs to: the key itself, or its directory with the slash.
  package static func entry(of key: Data, below prefix: Data) -> (name: Data, isDirectory: Bool) {
    // At the top level a leading slash is part of the name: /app/port is in /app/.
    let first = key.startIndex + (prefix.isEmpty ? 1 : prefix.count)
    guard first < key.endIndex, let slash = key[first...].firstIndex(of: separator) else { return (key, false) }
    return (Data(key[key.startIndex...slash]), true)
  }
}
