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
    "ls", group: .navigation, summary: "Lists the keys and directories in a directory", no: .marked,
    parameters: [Parameter("directory", .directory, .reads, optional: true).repeatedAtPrompt],
    flags: [isRecursive, isLong], promptFlags: [ListingOrder.flag],
    details: """
      A directory is a key prefix that ends with a slash, and is listed with that slash. ls skips over the keys in large
      subdirectories. With -l, the values are read too, because etcd does not report sizes.

      At the prompt, you can specify several names, and -l also previews each value and shows the number of keys in
      each directory. Counts that are slow or unavailable are left blank. A plain listing there has columns, which
      are read from left to right; `ls -1` prints one name on each line.

      If a key has the same name as the directory, including the trailing slash, it is listed under its full name. In
      a script, that key is reported on standard error instead.
      """,
    examples: ["put /app/port 8080", "ls", "ls /app", "ls -l /app"], effects: .readsKeys, output: .records,
    listsItems: { _ in true }
  ) { invocation in
    var listing = Listing(["entry"], by: invocation, isLong: invocation[isLong])
    if !invocation[isRecursive], !invocation[Scope.prefix] { listing.useColumns() }
    let missing = try await listArguments(into: &listing, by: invocation)
    try await listing.end()
    for error in missing.dropLast() { invocation.console.writeErrorLine(invocation.session.describe(error)) }
    if let error = missing.last { throw error }  // The caller prints the last error and uses its exit status.
    if listing.isEmpty { invocation.hint("no keys found") }
  }

  /// Returns the errors of the names that could not be listed, if there are several names.
  private static func listArguments(into listing: inout Listing, by invocation: Invocation) async throws -> [ShellError]
  {
    defer { listing.showColumns(isFinal: true) }
    var missing: [ShellError] = []
    for index in 0..<max(1, invocation.words.count) {
      do {
        try await list(at: index, into: &listing, by: invocation)
      } catch let error as ShellError where invocation.words.count > 1 {
        missing.append(error)
      }
    }
    return missing
  }

  private static func list(at index: Int, into listing: inout Listing, by invocation: Invocation) async throws {
    let directory = invocation.directory(at: index)
    let prefix = invocation.prefix(at: index)
    let filter = invocation.filter(at: index)
    let listsAll = invocation[isRecursive] || invocation[Scope.prefix]
    var isEmpty = true
    func add(_ name: Data, isKey: Bool) {
      // Don't list a key named like the directory itself for a script, because a recursive script would loop on it.
      let isForPerson = invocation.personReadsResults || (invocation[isLong] && invocation.showsTypedTables)
      guard name == prefix, !isForPerson, !listsAll, !invocation.isPattern(at: index) else {
        return listing.add(name, isKey: isKey)
      }
      invocation.inform(
        "there is also a key with the same name as the directory",
        run: [invocation.suggestion("get", keys: [prefix], areKeys: true)])
    }
    if listsAll || !filter.isEmpty {
      var pages = try await invocation.scan(KeyRange(prefix: prefix), filter, keysOnly: true)
      var previousEntry: Data?
      var keysInEntry = 0
      while let page = try await pages.next() {
        isEmpty = false
        for kv in page {
          let (entry, isDirectory) =
            listsAll ? (kv.key, false) : DirectoryPath.entry(of: kv.key, below: filter.match(in: kv.key) ?? prefix)
          if entry != previousEntry {
            previousEntry = entry
            add(entry, isKey: entry == kv.key)
            keysInEntry = 0
          }
          keysInEntry += 1
          if isDirectory { listing.directoryCounts?.set(keysInEntry, for: entry) }
        }
        listing.showColumns()
      }
    } else {
      var lister = DirectoryLister(below: prefix, on: invocation.listingClient, at: invocation.viewpoint.revision)
      while let entry = try await lister.next() {
        isEmpty = false
        add(entry.name, isKey: entry.isKey)
        listing.directoryCounts?.add(entry, at: lister.revision)
        if lister.needsRead { listing.showColumns() }
      }
    }
    if isEmpty, !directory.isEmpty { listing.add(try await invocation.requireKey(directory).key) }  // It may be a key.
  }
}

extension Invocation {
  /// Prints one row of a listing with a key or directory. For a person, the name is quoted so that it can be pasted.
  func reportRow(key: Data, isKey: Bool = false) {
    reportRow(["key": .key(key)]) { console.writeLine(shownKey(key, isKey: isKey)) }
  }

  /// Notes that a search for `each` has named a directory without keys, which may be either mistyped or cleaned up.
  func noteMissingDirectoryForLoop(at index: Int) async throws {
    guard feedsLoop, !directory(at: index).isEmpty, !isPattern(at: index), !self[Scope.prefix] else { return }
    let request = RangeRequest(KeyRange(prefix: prefix(at: index)), at: viewpoint.revision) { $0.countOnly = true }
    guard try await listingClient.range(request).count == 0 else { return }
    try session.notePossibleMistake(Warning("there are no keys in \(quoted(prefix(at: index))) to search"))
  }

  /// Reads a directory argument as a single key, as `ls` did in etcdctl v2. Throws if that key doesn't exist.
  func requireKey(_ directory: Data) async throws -> KeyValue {
    var found: (kv: KeyValue?, revision: Int64)
    do throws(EtcdError) {
      found = try await etcd.pair(directory, at: viewpoint.revision)
    } catch {
      // Treat a denied read as a missing key, because a role for /app/ usually doesn't cover the key /app.
      guard error.code == .permissionDenied else { throw error }
      found = (nil, try await etcd.currentRevision())
    }
    if let file = found.kv, filter.contains(file.key) { return file }
    // A person's listing omits unreadable keys, so an empty result may really mean that permission is denied.
    if personReadsResults, await !canRead(KeyRange(prefix: DirectoryPath.prefix(of: directory))) {
      throw EtcdError.permissionDenied
    }
    if hasExclusions { throw noMatch(for: Word(Array(directory))) }
    throw await missingKey(directory, at: found.revision, isDirectory: true)
  }
}
