import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

extension Command {
  package static let find = Command(
    "find", group: .navigation, summary: "Finds keys by name",
    parameters: [Parameter("pattern", .text), Parameter("directory", .directory, optional: true)],
    flags: [Scope.prefix],
    details: """
      Lists the keys whose last path segments match the pattern. For example, `port` finds /app/port and /app/db/port,
      and `db/*` finds the keys in any directory named db. In a pattern, * matches any text within a segment, ?
      matches one byte, and [a-z] matches one byte in that range.

      A pattern that begins with a slash must match the whole key. A pattern that ends with a slash finds directories.
      You can also put the directory first, as in `find /app port`. The search reads the name of every key under the
      directory.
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
    let also = listing.isEmpty ? "" : "also "
    if directories.count == 1 {
      return invocation.note(
        "1 directory \(also)matches: \(directories.listed)", run: [invocation.suggestion("ls -r", keys: [first])])
    }
    let start: SuggestedCommand = invocation[Scope.prefix] && !prefix.isEmpty ? "find --prefix" : "find"
    var operands = [Data(text + [DirectoryPath.separator])]
    if invocation.words.count == 2 { operands.append(invocation.argument(forKey: prefix)) }
    let listAll: SuggestedCommand = "\(start) \(operands: operands)"
    invocation.note(
      "\(directories.count) directories \(also)match: \(directories.listed)",
      run: directories.count > directories.first.count ? [listAll] : [])
  }
}
