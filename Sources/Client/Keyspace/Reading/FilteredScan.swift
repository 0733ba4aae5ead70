import Essentials
import EtcdAPI

/// A ``KeyScan`` of the keys that pass a filter.
///
/// A pattern often selects a small part of its range, so the names are read first, and then only the values of matches.
package struct FilteredScan {
  private var scan: KeyScan
  private let filter: KeyFilter
  private let etcd: any Etcd
  private let readsValuesLater: Bool
  private var pendingMatches: ArraySlice<KeyValue> = []
  private var batchSize = ValueBatch()
  /// The number of keys that have been returned.
  package private(set) var count = 0

  /// The parameters are those of ``KeyScan``, but `afterCompaction` is ignored if the values are read after the names.
  package init(
    _ range: KeyRange, _ filter: KeyFilter = KeyFilter(), on etcd: any Etcd, at revision: Int64 = 0,
    keysOnly: Bool = false, firstLimit: Int? = nil, afterCompaction: (@Sendable () -> Void)? = nil
  ) {
    self.filter = filter
    self.etcd = etcd
    readsValuesLater = !keysOnly && !filter.patterns.isEmpty
    scan = KeyScan(
      range, on: etcd, at: revision, keysOnly: keysOnly || readsValuesLater, firstLimit: firstLimit,
      afterCompaction: readsValuesLater ? nil : afterCompaction)
  }

  package var header: ResponseHeader? { scan.header }
  package var revision: Int64 { scan.revision }

  /// Returns the next keys, at least one; nil after the last.
  package mutating func next(valueBytes: Int = .max) async throws(EtcdError) -> [KeyValue]? {
    while pendingMatches.isEmpty {
      guard let page = try await scan.next(valueBytes: valueBytes) else { return nil }
      pendingMatches = filter.keys(in: page)[...]
    }
    var page = Array(pendingMatches.prefix(readsValuesLater ? batchSize.count : .max))
    pendingMatches = page.count == pendingMatches.count ? [] : pendingMatches.dropFirst(page.count)
    if readsValuesLater {
      scan.reportProgress(held: page.count + pendingMatches.count)
      let pairs = try await etcd.pairs(of: page.map(\.key), at: revision)
      batchSize.learn(from: pairs.values)
      try EtcdError.checkComplete(pairs.count, of: page.count)
      page = page.compactMap { pairs[$0.key] }
    }
    count += page.count
    return page
  }

  /// Reads all keys and reports their usage, grouped by the pattern's match, or else by their entry below `prefix`.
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
        let name = filter.match(in: kv.key) ?? DirectoryPath.entry(of: kv.key, below: prefix).name
        if name != entry?.name {
          if let finished = entry { report(finished) }
          entry = EntryUsage(name: name)
        }
        entry!.count += 1
        entry!.keyBytes += kv.key.count
        entry!.valueBytes += kv.value.count
      }
    }
    if let entry { report(entry) }
  }
}
