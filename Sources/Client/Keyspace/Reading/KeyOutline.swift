import Essentials

/// Turns a sorted list of keys into an outline, in which each directory stands once above its contents.
///
///     /app/db/host            /app/
///     /app/db/port              db/
///     /app/name                   host
///                                 port
///                               name
package struct KeyOutline {
  package struct Line: Equatable {
    package var depth: Int
    /// The last segment, with a slash if it is a directory.
    package var name: Data
  }

  private let prefix: Data
  /// The full names of the directories that contain the last key, outermost first.
  private var openDirectories: [Data] = []

  package init(below prefix: Data) { self.prefix = prefix }

  /// Returns the lines that a key or directory adds.
  ///
  /// - Parameter isKey: true if a name that ends with a slash is a key too, which is shown as a dot in that directory.
  package mutating func add(_ key: Data, isKey: Bool = false) -> [Line] {
    var lines: [Line] = []
    var path = prefix
    var depth = 0
    while path.count < key.count {
      let (entry, isDirectory) = DirectoryPath.entry(of: key, below: path)
      if depth == openDirectories.count || openDirectories[depth] != entry {
        openDirectories.removeSubrange(depth...)
        lines.append(Line(depth: depth, name: entry.dropFirst(path.count)))
        if isDirectory { openDirectories.append(entry) }
      }
      path = entry
      depth += 1
    }
    let isRootKey = key.count == 1 && prefix.isEmpty
    if isKey, key.last == DirectoryPath.separator, !isRootKey {
      lines.append(Line(depth: depth, name: Data(".".utf8)))
    }
    return lines
  }
}
