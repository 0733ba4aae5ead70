import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  static let ignoresCase = Flag.bool("ignore-case", short: "i", "treat upper and lower case as the same")
  package static let find = Command(
    "find", group: .navigation, summary: "Finds keys by name",
    parameters: [
      Parameter("pattern", .text).naming(.keyPattern), Parameter("directory", .directory, .literal, optional: true),
    ],
    flags: [ignoresCase, Scope.prefix, Scope.exclusions, Scope.optionalExclusions],
    details: """
      Lists the keys whose last path segments match the pattern. For example, `port` finds /app/port and /app/db/port,
      and `db/*` finds the keys in any directory named db. In a pattern, * matches any text within a segment, ?
      matches one byte, and [a-z] matches one byte in that range.

      A pattern that begins with a slash must match the whole key. A pattern that ends with a slash finds directories.
      You can also put the directory first, as in `find /app port`. The search reads the name of every key under the
      directory.

      If nothing matches at the prompt, find lists the names that contain the pattern, ignoring case.
      """,
    examples: ["put /app/db/port 5432", "find port", "find 'd*/port' /app"], effects: .readsKeys, output: .records,
    listsItems: { _ in true }
  ) { typed in
    var invocation = typed
    var text = invocation.words[0].patternWithLiteralItems
    if invocation.words.count == 2, !KeyPattern(text).canMatch(below: invocation.prefix(at: 1)) {
      // No key in this directory can match, so the words are in Unix's order: the directory, then the name.
      // The name has been resolved as if it were the directory. Undo that, and resolve the first word instead.
      var name = invocation.words[1].bytes[...]
      if name.starts(with: invocation.viewpoint.directory) { name.removeFirst(invocation.viewpoint.directory.count) }
      if invocation[Scope.directory] { name = name.dropLast() }  // Removes the slash that -r has appended.
      text = Array(name)
      var directory = Data(invocation.viewpoint.directory(invocation.words[0].bytes))
      if invocation[Scope.directory] { directory = DirectoryPath.prefix(of: directory) }
      invocation = invocation.replacingArgument(at: 1, with: directory)
    }
    invocation = try await invocation.resolvingTypedKey(at: 1, for: .reads)
    let prefix = invocation.prefix(at: 1)
    var listing = Listing(["key"], by: invocation)
    let search = NameSearch(text: text, prefix: prefix, ignoresCase: invocation[ignoresCase])
    var directories = ChangeSet.Sample()  // Matching directories, for a hint after the keys.
    try await search.run(by: invocation) { name, isDirectory in
      if isDirectory, !search.findsDirectories { directories.add(name) } else { listing.add(name, isKey: !isDirectory) }
    }
    // Fall back to partial matches only for a person, because a program that reads the names might delete the keys.
    if listing.isEmpty, directories.count == 0, invocation.personTypesAndReads {
      try await search.partial.run(by: invocation) { name, isDirectory in
        if listing.isEmpty {
          invocation.console.writeErrorLine(
            "no exact match; showing names that contain \(Quoting.shown(text)), ignoring case")
        }
        listing.add(name, isKey: !isDirectory)
      }
    }
    try await listing.end()
    if listing.isEmpty, directories.count == 0 {
      try await invocation.noteMissingDirectoryForLoop(at: 1)
      await invocation.hintAtEmptyResult("no names match \(Quoting.shown(text))", under: prefix)
    }
    // Mention the matching directories to a person, and to a script only if no key was listed.
    let sampledNames = directories.first  // The first few.
    guard let first = sampledNames.first, listing.isEmpty || invocation.personReadsMessages else { return }
    let also = listing.isEmpty ? "" : "also "
    if directories.count == 1 {
      return invocation.inform(
        "1 directory \(also)matches: \(directories.listed)", run: [invocation.suggestion("ls -r", keys: [first])])
    }
    let listAllDirectories = invocation.correctedLines(replacing: [0: Data(text + [DirectoryPath.separator])])
    invocation.inform(
      "\(directories.count) directories \(also)match: \(directories.listed)",
      run: directories.count > sampledNames.count ? listAllDirectories : [])
  }
}
