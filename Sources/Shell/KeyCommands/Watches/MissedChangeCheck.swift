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

    /// - Parameter oldestPut: the first revision that matters for `lastModRevision`; nil if only the count does.
    func summary(at revision: Int64 = 0, oldestPut: Int64? = nil) async throws -> Summary {
      if filter.isEmpty {
        var request = RangeRequest(range, at: revision)
        request.countOnly = oldestPut == nil
        request.keysOnly = true
        // etcd counts the keys before it filters them.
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
  /// For each revision that the watch has returned, how it changed the number of keys.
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

  /// Reads the keys, lets the watch catch up, and throws if its events don't explain them.
  func verify(after catchUp: () async throws -> Void) async throws {
    var before = try await initial.value
    let first = start > 0 ? start : before.revision + 1
    let oldestPut = min(first, before.revision + 1)
    let now = try await keys.summary(oldestPut: before.keyCount <= Self.sortedKeysMax ? oldestPut : nil)
    let isUnchanged = now.keyCount == before.keyCount && now.lastModRevision < oldestPut
    if now.revision < first || (isUnchanged && countChanges.withLock({ $0.isEmpty })) { return }
    try await catchUp()
    if before.revision < first - 1 { before = try await keys.summary(at: first - 1) }
    let seen = countChanges.withLock { $0 }
    let added = seen.filter { $0.key > before.revision && $0.key <= now.revision }.values.reduce(0, +)
    let hasMissedPut = now.lastModRevision >= first && seen[now.lastModRevision] == nil
    guard hasMissedPut || now.keyCount != before.keyCount + added else { return }
    throw EtcdError(
      .unavailable, "the watch could not see every change",
      cause: "the keys have changed, but the proxy sent no event; it may have lost its own watch",
      remedy: "connect to a member instead of the proxy, or restart the proxy")
  }
}
