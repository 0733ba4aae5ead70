import Essentials
import EtcdAPI
import Keyspace
import ShellCore

/// One pass of `find` over the names under a prefix.
struct NameSearch {
  let text: [UInt8]
  let prefix: Data
  let ignoresCase: Bool

  var findsDirectories: Bool { text.last == DirectoryPath.separator }

  /// A case-insensitive search for names that contain the text: `db` becomes `*db*`, and `/db/` becomes `/db*/`.
  var partial: NameSearch {
    let star = UInt8(ascii: "*")
    var text = text
    text.insert(star, at: findsDirectories ? text.count - 1 : text.count)
    if text.first != DirectoryPath.separator { text.insert(star, at: 0) }
    return NameSearch(text: text, prefix: prefix, ignoresCase: true)
  }

  /// Visits the matching keys and directories in order.
  func run(by invocation: Invocation, _ visit: (_ name: Data, _ isDirectory: Bool) -> Void) async throws {
    let text = folded(Data(text))
    let pattern = KeyPattern(Array(text))
    let directoryPattern = KeyPattern(Array(DirectoryPath.prefix(of: text)))
    var previous = prefix  // The previous key, whose directories have already been visited.
    // Scan only the keys that begin with `pattern.head`, its text before any wildcard, if they lie within the prefix.
    let isNarrower = !ignoresCase && pattern.head.starts(with: prefix)
    var pages = try await invocation.scan(KeyRange(prefix: isNarrower ? pattern.head : prefix), keysOnly: true)
    while let page = try await pages.next() {
      for kv in page {
        try checkDirectoriesFit(of: kv.key)
        for directory in DirectoryPath.directories(of: kv.key, notContaining: previous)
        where directoryPattern.matches(folded(directory)) {
          visit(directory, true)
        }
        if !findsDirectories, pattern.matches(folded(kv.key)) { visit(kv.key, false) }
        previous = kv.key
      }
    }
  }

  private func folded(_ name: Data) -> Data {
    guard ignoresCase, let text = String(validating: name, as: UTF8.self) else { return name }
    return Data(text.lowercased().utf8)
  }
}
