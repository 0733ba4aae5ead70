import Essentials
import EtcdAPI
import Keyspace
import Platform

/// Consecutive pages of an import's source, whose keys are looked up in the cluster together.
struct PageGroup {
  /// The estimated memory overhead of a key and of the stored key that it is compared with, apart from their bytes.
  private static let bytesPerKey = 600
  private static let bytesInOrderMax = min(24 << 20, SizeLimit.document.bytes / 4)
  /// Unsorted keys get larger groups, because the whole store may have to be scanned for each group.
  private static let bytesOutOfOrderMax = min(1 << 30, SizeLimit.document.bytes / 4)

  private(set) var pages: [(keys: [KeyValue], leaseTTLs: [Int64: Int64])] = []
  private(set) var isLast = false
  /// The error that the source threw after these pages, if any.
  private(set) var failure: (any Error)?

  /// - Parameter isPipe: true to keep groups small, so that records are written soon after they arrive. A group then
  ///   ends once it has as many keys as all earlier groups together, or once a second has passed.
  init(from source: inout ImportScope.ImportedKeys, isPipe: Bool) async {
    let earlierCount = source.count
    let deadline = ContinuousClock.now + .seconds(1)
    var count = 0
    var bytes = 0
    var bytesMax = Self.bytesInOrderMax
    var previous = Data()
    do {
      while let page = try await source.next() {
        try Task.checkCancellation()
        pages.append((page, source.leaseTTLs))
        count += page.count
        for kv in page {
          bytes += Self.bytesPerKey + 2 * (kv.key.count + kv.value.count)  // Twice, for the stored pair.
          if kv.key.lexicographicallyPrecedes(previous) { bytesMax = Self.bytesOutOfOrderMax }
          previous = kv.key
        }
        if bytes >= bytesMax { return }
        if isPipe, count >= earlierCount || .now >= deadline { return }
      }
      isLast = true
    } catch {
      failure = error
    }
  }
}
