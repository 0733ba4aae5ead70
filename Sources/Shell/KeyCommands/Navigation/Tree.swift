import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellOutput

extension Command {
  private static let depth = Flag.integer("depth", short: "L", "descend at most this many levels")

  package static let tree = Command(
    "tree", group: .navigation, summary: "Shows directories and keys as a tree",
    parameters: [Parameter("directory", .directory, .reads, optional: true)],
    flags: [depth, Scope.prefix],
    details: "A key that has the same name as its directory, such as /app/, is shown as a dot.",
    examples: ["put /app/db/port 5432", "tree /app", "tree --depth 1"], effects: .readsKeys, output: .lines
  ) { invocation in
    let directory = invocation.directory(at: 0)
    let prefix = invocation.prefix(at: 0)
    let root = prefix.lastIndex(of: DirectoryPath.separator).map { prefix[...$0] } ?? Data()  // Up to the last slash.
    let depth = try invocation.count(depth)  // 0 means no limit.
    var outline = KeyOutline(below: root)
    var isEmpty = true
    func show(_ key: Data, isKey: Bool) {
      defer { isEmpty = false }
      invocation.reportRow(["key": .key(key)]) {
        if isEmpty, !root.isEmpty { invocation.console.writeLine(invocation.shownKey(root)) }
        for line in outline.add(key, isKey: isKey) {
          let indentation = String(repeating: "  ", count: line.depth + (root.isEmpty ? 0 : 1))
          invocation.console.writeLine(invocation.shownKey(line.name), after: indentation)
        }
      }
    }
    // With a depth limit, skip over the deeper keys, unless a pattern or --exclude needs to see every key.
    if depth > 0, invocation.filter.isEmpty {
      try await invocation.listingClient.eachEntry(below: prefix, at: invocation.viewpoint.revision, depth: depth, show)
    } else {
      var pages = try await invocation.scan(KeyRange(prefix: prefix), keysOnly: true)
      var last: Data?
      while let page = try await pages.next() {
        for kv in page {
          let entry = depth > 0 ? DirectoryPath.entry(of: kv.key, below: root, depth: depth) : kv.key
          try checkDirectoriesFit(of: entry)
          if entry != last { show(entry, isKey: entry == kv.key) }
          last = entry
        }
      }
    }
    if isEmpty, directory.isEmpty { invocation.hint("no keys found") }
    // A name without keys below it may be a single key.
    if isEmpty, !directory.isEmpty { invocation.reportRow(key: try await invocation.requireKey(directory).key) }
  }
}

extension Etcd {
  /// Visits the entries of several levels below a prefix, each directory before its contents.
  fileprivate func eachEntry(
    below prefix: Data, at revision: Int64, depth: Int64, _ body: (Data, _ isKey: Bool) -> Void
  ) async throws {
    var lister = DirectoryLister(below: prefix, on: self, at: revision, depth: depth)
    var previous = prefix
    while let entry = try await lister.next() {
      try checkDirectoriesFit(of: entry.name)
      for directory in DirectoryPath.directories(of: entry.name, notContaining: previous) { body(directory, false) }
      if !entry.isDirectory { body(entry.name, true) }
      previous = entry.name
    }
  }
}
