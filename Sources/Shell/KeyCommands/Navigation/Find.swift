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
      directory db. One that begins with a slash must match the whole key, and one that ends with a slash finds
      directories. Reads the name of every key below the
      directory. The directory may also come first, as in `find /app port`.
      """,
    examples: ["put /app/db/port 5432", "find port", "find 'd*/port' /app"], effects: .readsKeys, output: .records
  ) { invocation in
    var text = invocation.words[0].bytes
    var prefix = invocation.prefix(at: 1)
    if invocation.words.count == 2, !KeyPattern(text).canMatch(below: prefix) {
      // No key in this directory can match, so the words are in Unix's order: the directory, then the name.
      var name = invocation.words[1].bytes[...]
      if name.starts(with: invocation.viewpoint.directory) { name.removeFirst(invocation.viewpoint.directory.count) }
      if invocation[Scope.directory] { name = name.dropLast() }
      text = Array(name)
      prefix = Data(invocation.viewpoint.directory(invocation.words[0].bytes))
      if invocation[Scope.directory] || !invocation[Scope.prefix] { prefix = DirectoryPath.prefix(of: prefix) }
    }
    var listing = Listing(["key"], by: invocation)
    let findsDirectories = text.last == DirectoryPath.separator
    let pattern = KeyPattern(text)
    let directoryPattern = KeyPattern(DirectoryPath.prefix(of: Data(text)).map(\.self))
    var directories = ChangeSet.Sample()
    var previous = prefix
    let head = pattern.head
    // A pattern for whole keys may need only some of the directory's keys.
    let range = KeyRange(prefix: head.starts(with: prefix) ? head : prefix)
    var pages = invocation.scan(range, keysOnly: true)
    while let page = try await pages.next() {
      for kv in page {
        for directory in DirectoryPath.directories(of: kv.key, notContaining: previous)
        where directoryPattern.matches(directory) {
          if findsDirectories { listing.add(directory) } else { directories.add(directory) }
        }
        if !findsDirectories, pattern.matches(kv.key) { listing.add(kv.key) }
        previous = kv.key
      }
    }
    try await listing.end()
    guard let first = directories.first.first, listing.isEmpty || invocation.audience.hasPerson else { return }
    if directories.count == 1 {
      let also = listing.isEmpty ? "" : " too"
      return invocation.console.writeErrorLine("a directory is named so\(also): ls -r \(Quoting.argument(first))")
    }
    let place = prefix.isEmpty ? "" : " \(invocation[Scope.prefix] ? "--prefix " : "")\(Quoting.argument(prefix))"
    invocation.console.writeErrorLine(
      """
      \(directories.count) directories are named so\(listing.isEmpty ? "" : " too"), such as \
      \(Quoting.quoted(first)): 
      """
        + "find \(Quoting.argument(text + [DirectoryPath.separator]))\(place)")
  }
}
