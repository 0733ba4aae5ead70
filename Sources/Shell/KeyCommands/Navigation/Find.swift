import Essentials
import Keyspace
import ShellCore
import ShellLanguage

extension Command {
  package static let find = Command(
    "find", group: .navigation, summary: "Finds keys by name",
    parameters: [Parameter("pattern", .text), Parameter("directory", .directory, optional: true)],
    flags: [Scope.prefix],
    details: """
      In a pattern, * stands for anything within a segment, ? for one byte, [a-z] for one of these. A pattern is
      matched against the last segments of a key: port finds /app/port and /app/db/port, db/* everything in a
      directory db. One that begins with a slash must match the whole key. Reads the name of every key below the
      directory. The directory may also come first, as in `find /app port`.
      """,
    examples: ["put /app/db/port 5432", "find port", "find 'd*/port' /app"], effects: .readsKeys, output: .records
  ) { invocation in
    var pattern = KeyPattern(invocation.words[0].bytes)
    var prefix = invocation.prefix(at: 1)
    if invocation.words.count == 2, !pattern.canMatch(below: prefix) {
      // No key in this directory can match, so the words are in Unix's order: the directory, then the name.
      var name = invocation.words[1].bytes[...]
      if name.starts(with: invocation.viewpoint.directory) { name.removeFirst(invocation.viewpoint.directory.count) }
      if invocation[Scope.directory] { name = name.dropLast() }
      pattern = KeyPattern(Array(name))
      prefix = Data(invocation.viewpoint.directory(invocation.words[0].bytes))
      if invocation[Scope.directory] || !invocation[Scope.prefix] { prefix = DirectoryPath.prefix(of: prefix) }
    }
    var listing = Listing(["key"], by: invocation)
    let head = pattern.head
    // A pattern for whole keys may need only some of the directory's keys.
    let range = KeyRange(prefix: head.starts(with: prefix) ? head : prefix)
    var pages = invocation.scan(range, keysOnly: true)
    while let page = try await pages.next() {
      for kv in page where pattern.matches(kv.key) { listing.add(kv.key) }
    }
    try await listing.end()
  }
}
