import Platform
import ShellLanguage

/// Replaces `~` at the start of a path by the home directory, as a shell does. Leaves the program's arguments
/// unchanged, because the calling shell has already expanded them.
package enum HomePath {
  package static func expanded(_ path: [UInt8], in word: Word) -> [UInt8] {
    word.isFromCommandLine ? path : expanded(path)
  }

  package static func expanded(_ path: [UInt8]) -> [UInt8] {
    guard path.first == UInt8(ascii: "~"), path.count == 1 || path[1] == UInt8(ascii: "/"),
      let home = getenv("HOME")
    else { return path }
    return Array(String(cString: home).utf8) + path.dropFirst()
  }
}
