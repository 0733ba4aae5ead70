import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import ShellInput
import ShellLanguage

/// Selected keys of a store in order, all at one revision.
struct StoredKeys: KeyPages {
  private let selection: KeySelection
  private let etcd: any Etcd
  private let name: String?
  private let isIncluded: ((Data) -> Bool)?
  private var ranges: ArraySlice<KeyRange>  // The ranges whose scans have not begun.
  private var scan: KeyScan?
  /// The range of `scan`, until its first page has been read.
  private var unreadRange: KeyRange?
  private var seenLeases: Set<Int64> = [0]  // 0 means no lease, and needs no lookup.
  private(set) var leaseTTLs: [Int64: Int64] = [:]
  let isAscending = true
  /// The revision that is read; known after the first page.
  private(set) var revision: Int64

  /// - Parameter name: identifies another store in error messages; nil for the session's own cluster.
  init(
    _ selection: KeySelection, on etcd: any Etcd, named name: String? = nil, at revision: Int64 = 0,
    where isIncluded: ((Data) -> Bool)? = nil
  ) {
    self.isIncluded = isIncluded
    self.selection = selection
    self.etcd = etcd
    self.name = name
    self.revision = revision
    ranges = selection.ranges[...]
  }

  mutating func next() async throws -> [KeyValue]? {
    do throws(EtcdError) {
      return try await read()
    } catch {
      guard let name, error.code != .cancelled else { throw error }
      throw ShellError(error).rewording { "cannot read \(name): \($0)" }
    }
  }

  private mutating func read() async throws(EtcdError) -> [KeyValue]? {
    while true {
      let page = try await nextPermittedPage()
      revision = scan?.revision ?? revision
      guard var selected = page.map(selection.keys) else {  // Without a page, begin the next range.
        guard let range = ranges.popFirst() else { return nil }
        scan = KeyScan(range, on: etcd, at: revision)
        unreadRange = range
        continue
      }
      if let isIncluded { selected.removeAll { !isIncluded($0.key) } }
      if name != nil { try await recordLeases(of: selected) }  // Another store's leases may have to be granted here.
      if !selected.isEmpty { return selected }
    }
  }

  /// Reads the scan's next page. If permission for its range is denied, queues narrower ranges and returns nil. A user
  /// who was granted `/app/` may name it as `/app`, but can read neither the prefix `/app` nor that key.
  private mutating func nextPermittedPage() async throws(EtcdError) -> [KeyValue]? {
    let range = unreadRange.take()
    do throws(EtcdError) {
      return try await scan?.next()
    } catch {
      guard error.code == .permissionDenied, let range else { throw error }
      scan = nil
      if range == KeyRange(key: range.key) { return nil }  // A single denied key is skipped.
      let narrower = selection.narrowestRanges.filter { range.contains($0.key) }
      if narrower.isEmpty || narrower == [range] { throw error }
      ranges = (narrower + Array(ranges))[...]
      return nil
    }
  }

  private mutating func recordLeases(of page: [KeyValue]) async throws(EtcdError) {
    let newLeases = Set(page.lazy.map(\.lease)).subtracting(seenLeases)
    seenLeases.formUnion(newLeases)
    leaseTTLs.merge(try await etcd.grantedTTLs(ofLeases: newLeases)) { first, _ in first }
  }
}

extension KeyPages {
  /// Reads to the end, and visits in order each key that differs from `stored`, which is the old side of the change.
  /// Returns the number of keys that are the same.
  mutating func compare(
    with stored: StoredKeys, by isSame: (Data, Data) -> Bool,
    _ visit: (KeyChange, _ revision: Int64) throws -> Void
  ) async throws -> Int {
    var sortedCopy = isAscending ? nil : try await sorted()
    var stored = stored
    // The current page of each side: empty if the next page has to be read, and nil at the end.
    var old: ArraySlice<KeyValue>? = []
    var new: ArraySlice<KeyValue>? = []
    var sameCount = 0
    while true {
      if new?.isEmpty == true {
        let page = try await (sortedCopy == nil ? next() : sortedCopy?.next())
        new = page?[...]
      }
      if old?.isEmpty == true { old = try await stored.next()?[...] }
      guard let key = Data.first(of: old?.first?.key, new?.first?.key) else { return sameCount }
      let oldPair = old?.first?.key == key ? old?.removeFirst() : nil
      let newPair = new?.first?.key == key ? new?.removeFirst() : nil
      if let oldPair, let newPair, oldPair.lease == newPair.lease, isSame(oldPair.value, newPair.value) {
        sameCount += 1
      } else {
        try visit(KeyChange(key: key, old: oldPair, new: newPair), stored.revision)
      }
    }
  }

  private mutating func sorted() async throws -> InMemoryKeys {
    var all: [KeyValue] = []
    var meter = InputMeter("the unsorted source")
    while let page = try await next() {
      for kv in page { try meter.add(key: kv.key.count, value: kv.value.count) }
      all += page
    }
    return InMemoryKeys(all)
  }
}
