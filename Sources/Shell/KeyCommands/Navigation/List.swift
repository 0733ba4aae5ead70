import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  private static let isRecursive = Flag.scope("recursive", short: "r", "list every key below the directory")
  private static let isLong = Flag.bool("long", short: "l", "also show each key's value size, revision and lease")

  package static let ls = Command(
    "ls", group: .navigation, summary: "Lists the keys and directories in a directory",
    parameters: [Parameter("directory", .directory, optional: true).repeatedAtPrompt],
    flags: [isRecursive, isLong], promptFlags: [ListingOrder.flag],
    details: """
      A directory is a key prefix that ends with a slash, and is listed with that slash. Large subdirectories do not
      slow ls down: its running time depends only on the number of entries that it lists. With -l, the values are read
      too, because etcd does not report sizes.

      At the prompt, you can specify several names, and patterns such as /registry/*/shop.

      If a key has the same name as the directory, including the trailing slash, it is listed under its full name. In
      a script, that key is reported on standard error instead.
      """,
    examples: ["put /app/port 8080", "ls", "ls /app", "ls -l /app"], effects: .readsKeys, output: .records
  ) { typed in
    let invocation = try await typed.addingLeadingSlash()
    var listing = Listing(["entry"], by: invocation, isLong: invocation[isLong])
    var missing: [ShellError] = []
    if invocation.words.isEmpty { try await list(invocation.directory(at: 0), into: &listing, by: invocation) }
    for word in invocation.words {
      do {
        try await list(matchesOf: word, into: &listing, by: invocation)
      } catch let error as ShellError where invocation.words.count > 1 {
        missing.append(error)
      }
    }
    try await listing.end()
    for error in missing.dropLast() { invocation.console.writeErrorLine(invocation.session.describe(error)) }
    if let error = missing.last { throw error }
    if listing.isEmpty { invocation.noteEmpty("no keys found") }
  }

  private static func list(matchesOf word: Word, into listing: inout Listing, by invocation: Invocation) async throws {
    guard let pattern = try await invocation.pattern(in: word) else {
      return try await list(word.data, into: &listing, by: invocation)
    }
    var matches = try await invocation.matches(of: pattern)
    if pattern.head.isEmpty {
      // The top level also contains the names that begin with a slash.
      let rooted = try await invocation.matches(of: KeyPattern([DirectoryPath.separator] + word.bytes))
      matches.keys += rooted.keys
      matches.directories += rooted.directories
    }
    if matches.isEmpty { throw ShellError.noMatch(for: word) }
    for key in matches.keys { listing.add(key) }
    for directory in matches.directories { try await list(directory, into: &listing, by: invocation) }
  }

  private static func list(_ directory: Data, into listing: inout Listing, by invocation: Invocation) async throws {
    let prefix = invocation[Scope.prefix] ? directory : DirectoryPath.prefix(of: directory)
    var isEmpty = true
    if invocation[isRecursive] || invocation[Scope.prefix] {
      var pages = invocation.scan(KeyRange(prefix: prefix), keysOnly: true)
      while let page = try await pages.next() {
        isEmpty = false
        for kv in page { listing.add(kv.key) }
      }
    } else {
      var level = DirectoryLister(below: prefix, on: invocation.listedEtcd, at: invocation.viewpoint.revision)
      while let entry = try await level.next() {
        isEmpty = false
        // A script that descends into each entry with a slash would never end.
        guard entry == prefix, invocation.audience != .person else {
          listing.add(entry)
          continue
        }
        invocation.note(
          "there is also a key with the same name as the directory", run: [invocation.suggestion("get", keys: [entry])])
      }
    }
    if isEmpty, !prefix.isEmpty { listing.add(try await invocation.file(directory).key) }
  }
}

extension Etcd {
  /// The key with exactly this name, if it exists, and the store's revision.
  func pair(_ key: Data, at revision: Int64 = 0) async throws(EtcdError) -> (KeyValue?, revision: Int64) {
    let response = try await range(
      .with {
        $0.key = key
        $0.revision = revision
      })
    return (response.kvs.first, response.header.revision)
  }

  /// True if the directory has no keys.
  func isDirectoryEmpty(_ directory: Data, at revision: Int64 = 0) async throws(EtcdError) -> Bool {
    let below = KeyRange(prefix: DirectoryPath.prefix(of: directory))
    var request = RangeRequest()
    request.range = below
    request.limit = 1
    request.keysOnly = true
    request.revision = revision
    return try await range(request).kvs.isEmpty
  }
}

extension Invocation {
  /// Reports a key or directory as one of many, quoted for a person to paste back.
  func reportRow(key: Data) { reportRow(["key": .key(key)]) { console.writeLine(shownKey(key)) } }

  /// Returns the key with the directory's name, which etcdctl v2 listed as well. Throws if it doesn't exist.
  func file(_ directory: Data) async throws -> KeyValue {
    let (file, revision) = try await etcd.pair(directory, at: viewpoint.revision)
    guard let file else { throw await missingKey(directory, at: revision, isDirectory: true) }
    return file
  }
}
