import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  private static let countOnly = Flag.bool("count-only", short: "c", "count the keys without reading them")

  package static let diskUsage = Command(
    "du", group: .navigation, summary: "Shows the size and number of keys of each entry in a directory",
    parameters: [Parameter("directory", .directory, optional: true)],
    flags: [countOnly, Scope.prefix],
    details: """
      Prints bytes, keys and name; the directory itself comes last. The bytes are those of current keys and values,
      without the history in the backend file. Reads every value, because etcd does not report sizes; --count-only
      only counts the keys.
      """,
    examples: ["put /app/port 8080", "du", "du /app --count-only"], effects: .readsKeys, output: .lines
  ) { invocation in
    let directory = invocation.directory(at: 0)
    let prefix = invocation.prefix(at: 0)
    let meter = Meter(invocation: invocation)
    let total =
      invocation[countOnly] ? try await meter.countKeys(below: prefix) : try await meter.measureKeys(below: prefix)
    if total.keys == 0, !prefix.isEmpty { return invocation.reportRow(key: try await invocation.file(directory)) }
    meter.show(total, of: prefix.isEmpty ? nil : prefix)
  }
}

/// The size of an entry.
private struct Usage {
  var keys: Int64 = 0
  /// Nil if only keys are counted.
  var bytes: Int64?
}

/// Reports the usage of each entry, and returns the total.
private struct Meter {
  let invocation: Invocation

  func measureKeys(below prefix: Data) async throws -> Usage {
    var total = Usage(bytes: 0)
    var entry: (name: Data, usage: Usage)?
    var pages = invocation.scan(KeyRange(prefix: prefix))
    while let page = try await pages.next() {
      for kv in page {
        let name = DirectoryPath.entry(of: kv.key, below: prefix).name
        if let last = entry, last.name != name {
          show(last.usage, of: last.name)
          entry = nil
        }
        let size = Int64(kv.key.count + kv.value.count)
        let usage = entry?.usage ?? Usage(bytes: 0)
        entry = (name, Usage(keys: usage.keys + 1, bytes: (usage.bytes ?? 0) + size))
        total = Usage(keys: total.keys + 1, bytes: (total.bytes ?? 0) + size)
      }
    }
    if let entry { show(entry.usage, of: entry.name) }
    return total
  }

  func countKeys(below prefix: Data) async throws -> Usage {
    var total = Usage()
    let etcd = invocation.listedEtcd
    var level = DirectoryLister(below: prefix, on: etcd, at: invocation.viewpoint.revision)
    var entries: [Data] = []
    func count() async throws {
      if entries.isEmpty { return }
      let counts = try await etcd.ranges(
        entries.map { entry in
          // A key that ends with the slash (`/app/`) is not a directory.
          let isDirectory = entry.last == DirectoryPath.separator && entry != prefix
          let range = isDirectory ? KeyRange(prefix: entry) : KeyRange(key: entry)
          return RangeRequest(range, at: level.revision) { $0.countOnly = true }
        })
      for (entry, response) in zip(entries, counts) {
        show(Usage(keys: response.count), of: entry)
        total.keys += response.count
      }
      entries = []
    }
    while let entry = try await level.next() {
      entries.append(entry)
      if entries.count == 100 { try await count() }
    }
    try await count()
    return total
  }

  /// Prints units and aligned columns for a person, and plain numbers for a program.
  ///
  /// - Parameter entry: nil for the whole store.
  func show(_ usage: Usage, of entry: Data?) {
    let bytes = usage.bytes.map(Records.Field.size) ?? .nothing
    invocation.reportRow(["key": .key(entry ?? Data()), "keys": .count(usage.keys), "bytes": bytes]) {
      let isAligned = invocation.audience == .person
      let numbers = [usage.bytes.map { isAligned ? sizeText($0) : "\($0)" }, "\(usage.keys)"].compactMap(\.self)
      let columns = numbers.map {
        isAligned ? String(repeating: " ", count: max(0, 8 - $0.count)) + $0 + "  " : $0 + "\t"
      }
      invocation.console.writeLine(
        entry.map { invocation.shownKey(invocation.nameHere($0)) } ?? Data("total".utf8), after: columns.joined())
    }
  }
}
