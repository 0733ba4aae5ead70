import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellFlags
import ShellOutput
import ShellTerminal

extension Command {
  static let keyLimit = Flag.integer("limit", default: 10, "maximum number of keys to list")

  package static let bigKeys = Command(
    "bigkeys", group: .maintenance, summary: "Lists the keys with the largest values",
    parameters: [.prefix(optional: true)], flags: [keyLimit],
    details: """
      Scans the keys with the specified prefix, or the keys in the current directory. etcd does not report value
      sizes, so this command has to read every value.
      """,
    examples: ["put /app/port 8080", "bigkeys --limit 3"], effects: .readsKeys, output: .records
  ) { invocation in
    let limit = Int(clamping: try invocation.count(keyLimit))
    let range = KeyRange(prefix: invocation.prefix(at: 0))
    var pages = try await invocation.scan(range)
    var largest: [(size: Int, kv: KeyValue)] = []
    var count = 0
    var size = 0
    while let page = try await pages.next() {
      try Task.checkCancellation()
      let sizes = page.map { (size: $0.value.count, kv: $0) }
      count += page.count
      size += page.reduce(0) { $0 + $1.key.count + $1.value.count }
      largest = Array((largest + sizes).sorted { $0.size > $1.size }.prefix(limit))
      // Only the sizes are needed, so release the values.
      for index in largest.indices { largest[index].kv.value = Data() }
    }
    try invocation.show(
      Records(
        ["key", "size", "mod revision"],
        rows: largest.map { [.key($0.kv.key), .size(Int64($0.size)), .count($0.kv.modRevision)] }))
    invocation.console.writeErrorLine(
      "scanned \(keyCount(count)), \(sizeText(Int64(size))) in total including values")
  }
}
