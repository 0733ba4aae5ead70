import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  private static let isRecursive = Flag.scope("recursive", short: "r", "list every key below the directory")
  private static let isLong = Flag.bool("long", short: "l", "also show each key's value size, revision and lease")

  package static let ls = Command(
    "ls", group: .navigation, summary: "Lists the keys and subdirectories in a directory",
    parameters: [Parameter("directory", .directory, optional: true)],
    flags: [isRecursive, isLong],
    details: """
      A directory is a key prefix that ends with a slash, and is listed with that slash. Large subdirectories do not
      slow ls down: its running time depends only on the number of entries that it lists. With -l, the values are read
      too, because etcd does not report sizes.

      A key can itself end with a slash. If a key named /app/ exists, `ls /app` lists it as /app/. In a script, that
      key is reported on standard error instead.
      """,
    examples: ["put /app/port 8080", "ls", "ls /app", "ls -l /app"], effects: .readsKeys, output: .records
  ) { invocation in
    let directory = invocation.directory(at: 0)
    let prefix = invocation.prefix(at: 0)
    let revision = invocation.viewpoint.revision
    var listing = Listing(["entry"], by: invocation, isLong: invocation[isLong])
    var isKey = false
    if invocation[isRecursive] || invocation[Scope.prefix] {
      var pages = invocation.scan(KeyRange(prefix: prefix), keysOnly: true)
      while let page = try await pages.next() { for kv in page { listing.add(kv.key) } }
    } else {
      var level = DirectoryLister(below: prefix, on: invocation.listedEtcd, at: revision)
      while let entry = try await level.next() {
        // A script that descends into each entry with a slash would never end.
        guard entry == prefix, invocation.audience != .person else {
          listing.add(entry)
          continue
        }
        invocation.note(
          "there is also a key with the same name as the directory", run: [invocation.suggestion("get", keys: [entry])])
        isKey = true
      }
    }
    if listing.isEmpty, !isKey, !prefix.isEmpty { listing.add(try await invocation.file(directory).key) }
    try await listing.end()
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
