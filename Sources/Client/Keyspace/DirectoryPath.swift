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

  /// The directories that contain `key` but not `other`, the outermost first.
  package static func directories(of key: Data, notContaining other: Data) -> [Data] {
    let sharedLength = zip(key, other).prefix { $0 == $1 }.count
    // Skip at least one byte, because a leading slash doesn't end a directory.
    return key.indices.dropFirst(max(sharedLength, 1)).filter { key[$0] == separator }.map { Data(key[...$0]) }
  }

  /// The entry directly below `prefix` that contains `key`: the key itself, or a directory with its slash.
  package static func entry(of key: Data, below prefix: Data) -> (name: Data, isDirectory: Bool) {
    // At the top level a leading slash is part of the name: /app/port is in /app/.
    key.withUnsafeBytes { bytes in
      guard let slash = bytes.dropFirst(max(1, prefix.count)).firstIndex(of: separator) else { return (key, false) }
      return (Data(bytes: bytes.baseAddress!, count: slash + 1), true)
    }
  }

  /// The entry `depth` levels below `prefix` that contains `key`. The prefix `/app` counts as the directory `/app/`.
  package static func entry(of key: Data, below prefix: Data, depth: Int64) -> Data {
    var name = key.starts(with: self.prefix(of: prefix)) ? self.prefix(of: prefix) : prefix
    for _ in 0..<min(depth, Int64(key.count)) { name = entry(of: key, below: name).name }
    return name
  }
}
