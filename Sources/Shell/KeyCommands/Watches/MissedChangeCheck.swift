import EtcdAPI
import Keyspace
import Synchronization

/// Detects events that a watch has missed, by comparing its events with reads of the keys. etcd's gRPC proxy can lose
/// its own watch while it still answers reads (etcd#12897), and it ignores progress requests.
///
/// A missed put shows in a key's revision, and a missed deletion in the number of keys. A key that was created and
/// deleted again leaves no trace.
final class MissedChangeCheck: Sendable {
  private struct Summary {
    let revision: Int64
    let keyCount: Int
    let lastModRevision: Int64
  }

  private struct Selection {
    let range: KeyRange
    let filter: KeyFilter
    let etcd: any Etcd

    /// Reads a summary. `lastModRevision` may ignore puts before `oldestPut`. Pass nil if only the count matters.
    func summary(at revision: Int64 = 0, oldestPut: Int64? = nil) async throws -> Summary {
      if filter.isEmpty {
        var request = RangeRequest(range, at: revision)
        request.countOnly = oldestPut == nil
        request.keysOnly = true
        // Fetch only the most recently modified key. The count stays complete, because etcd counts before it filters.
        request.minModRevision = oldestPut ?? 0
        request.sortTarget = .mod
        request.sortOrder = .descend
        request.limit = 1
        let response = try await etcd.range(request)
        return Summary(
          revision: revision == 0 ? response.header.revision : revision, keyCount: Int(response.count),
          lastModRevision: response.kvs.first?.modRevision ?? 0)
      }
      var scan = FilteredScan(range, filter, on: etcd, at: revision, keysOnly: true)
      var last: Int64 = 0
      while let page = try await scan.next() { last = page.reduce(last) { max($0, $1.modRevision) } }
      return Summary(revision: scan.revision, keyCount: scan.count, lastModRevision: last)
    }
  }

  /// Above this many keys, only the count is compared, because etcd loads every value to find the latest put.
  private static let sortedKeysMax = 1000

  private let keys: Selection
  private let start: Int64
  /// The state of the keys at the start. It is read immediately, before its revision can be compacted.
  private let initial: Task<Summary, any Error>
  /// For each revision that the watch has delivered, the number of keys created minus the number deleted.
  private let countChanges = Mutex<[Int64: Int]>([:])

  /// - Parameter start: the watch's first revision; 0 if it starts now.
  init(_ range: KeyRange, _ filter: KeyFilter, from start: Int64, on etcd: any Etcd) {
    self.start = start
    keys = Selection(range: range, filter: filter, etcd: etcd)
    initial = Task { [keys] in try await keys.summary() }
  }

  deinit { initial.cancel() }

  func record(_ events: [Event]) {
    countChanges.withLock { changes in
      for event in events {
        let created = event.kv.version == 1 ? 1 : 0
        changes[event.kv.modRevision, default: 0] += event.type == .delete ? -1 : created
      }
    }
  }

  /// Reads the keys, lets the watch catch up, and throws if the watch's events don't explain how the keys have changed.
  func verify(after catchUp: () async throws -> Void) async throws {
    var baseline = try await initial.value
    let firstWatched = start > 0 ? start : baseline.revision + 1
    let oldestPut = min(firstWatched, baseline.revision + 1)
    let now = try await keys.summary(oldestPut: baseline.keyCount <= Self.sortedKeysMax ? oldestPut : nil)
    let isUnchanged = now.keyCount == baseline.keyCount && now.lastModRevision < oldestPut
    // Nothing can be missed before the watch's first revision, or if neither the keys nor the watch show a change.
    if now.revision < firstWatched || (isUnchanged && countChanges.withLock({ $0.isEmpty })) { return }
    try await catchUp()
    // If the watch started at a future revision, move the baseline to just before it.
    if baseline.revision < firstWatched - 1 { baseline = try await keys.summary(at: firstWatched - 1) }
    let deltas = countChanges.withLock { $0 }
    let netKeysAdded = deltas.filter { $0.key > baseline.revision && $0.key <= now.revision }.values.reduce(0, +)
    let hasMissedPut = now.lastModRevision >= firstWatched && deltas[now.lastModRevision] == nil
    guard hasMissedPut || now.keyCount != baseline.keyCount + netKeysAdded else { return }
    throw EtcdError(
      .unavailable, "the watch could not see every change",
      cause: "the keys have changed, but the proxy sent no event; it may have lost its own watch",
      remedy: "connect to a member instead of the proxy, or restart the proxy")
  }
}
