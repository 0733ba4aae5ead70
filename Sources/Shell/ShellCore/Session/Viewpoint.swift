import Keyspace
import ShellLanguage

/// The session's position: `cd` changes the directory, `at` the revision.
///
///     directory   typed       key
///     (none)      port        port
///     /app/       port        /app/port
///     /app/       /other      /other
///     /app/       .           /app/
///     /app/       ../web      /web
package struct Viewpoint: Sendable, Equatable {
  /// The current directory with its trailing slash. It is empty at the top level, which unlike `/` covers all keys.
  package var directory: [UInt8] = []
  /// The line of a `cd` that has failed in a script, so that ``directory`` is not the one that later lines expect.
  var lineOfFailedChange: Int?
  /// The revision to read; 0 for the newest.
  package var revision: Int64 = 0

  package init(directory: [UInt8] = [], revision: Int64 = 0) {
    self.directory = directory
    self.revision = revision
  }

  private static let separator = DirectoryPath.separator

  /// The position as the prompt shows it: `/app/@812`. Empty at the top level and the newest revision.
  package var shown: String { Quoting.shown(directory) + (revision == 0 ? "" : "@\(revision)") }

  /// The key that a typed word stands for.
  package func key(_ typed: [UInt8]) -> [UInt8] {
    // Keep an absolute key as it is, and also a zero byte, which is etcd's mark for the first or last possible key.
    if typed.first == Self.separator || typed == [0] { return typed }
    let segments = typed.split(separator: Self.separator, omittingEmptySubsequences: false)
    // Resolve `.` and `..` only in a name that begins with one, and not at the top level. Otherwise they are literal.
    guard !directory.isEmpty, let first = segments.first, Self.isDotSegment(first) else { return directory + typed }
    let path = Self.normalized(directory + typed)
    // A path that ends in `.` or `..` names a directory, so it gets a trailing slash, except for `/` and the top level.
    guard Self.isDotSegment(segments[segments.count - 1]), !path.isEmpty, path != [Self.separator] else { return path }
    return path + [Self.separator]
  }

  /// The directory that a typed word stands for, with `.` and `..` as in a file system.
  package func directory(_ typed: [UInt8]) -> [UInt8] {
    Self.normalized(typed.first == Self.separator ? typed : directory + typed)
  }

  /// True for `.` and `..`.
  private static func isDotSegment(_ segment: ArraySlice<UInt8>) -> Bool {
    segment.count <= 2 && !segment.isEmpty && segment.allSatisfy { $0 == UInt8(ascii: ".") }
  }

  private static func normalized(_ path: [UInt8]) -> [UInt8] {
    let start = path.first == Self.separator ? 1 : 0
    var segments: [ArraySlice<UInt8>] = []
    for segment in path[start...].split(separator: Self.separator, omittingEmptySubsequences: false) {
      switch segment {
      case [UInt8(ascii: ".")]: break
      case [UInt8(ascii: "."), UInt8(ascii: ".")]: _ = segments.popLast()
      default: segments.append(segment)
      }
    }
    return Array(path[..<start]) + segments.joined(separator: [Self.separator])
  }
}
