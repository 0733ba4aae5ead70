import Essentials
import EtcdAPI

/// The keys of an entry in a directory, added up.
package struct EntryUsage: Sendable, Equatable {
  /// A key, or a directory with its slash.
  package var name: Data
  package var count = 0
  package var keyBytes = 0
  package var valueBytes = 0

  package init(name: Data, count: Int = 0) {
    self.name = name
    self.count = count
  }

  package mutating func add(_ other: EntryUsage) {
    count = count + other.count
    keyBytes = keyBytes + other.keyBytes
    valueBytes = valueBytes + other.valueBytes
  }
}

extension KeyScan {
  /// Reads to the end, and reports each entry below a prefix in key order.
  ///
  /// - Parameter visit: receives each page.
  package mutating func measure(
    below prefix: Data, _ report: (EntryUsage) -> Void, visiting visit: ([KeyValue]) -> Void = { _ in }
  ) async throws {
    var entry: EntryUsage?
    while let page = try await next() {
      try Task.checkCancellation()
      visit(page)
      for kv in page {
        let name = DirectoryPath.entry(of: kv.key, below: prefix).name
        if name != entry?.name, let done = exchange(&entry, with: EntryUsage(name: name)) { report(done) }
        entry!.count += 1
        entry!.keyBytes += kv.key.count
        entry!.valueBytes += kv.value.count
      }
    }
    if let entry { report(entry) }
  }
}
