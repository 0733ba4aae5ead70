import Essentials
import EtcdAPI
import Keyspace

/// Finds deleted keys by reading a few dozen earlier revisions. A watch would miss no key, but it takes a tenth of a
/// second, and etcd's writes wait while it reads the history.
package struct RecentPast: Sendable {
  private static let distanceMax: Int64 = 100_000
  /// The most keys that a range may have to be listed at every revision, because etcd counts them all for each read.
  private static let keysMax: Int64 = 1000

  private let etcd: any Etcd
  private let now: Int64
  /// The newest first: each of the last 16 revisions, and then ever fewer.
  private let revisions: [Int64]

  package init(of etcd: any Etcd, before now: Int64) {
    self.etcd = etcd
    self.now = now
    let distances = sequence(first: Int64(1)) { $0 < 16 ? $0 + 1 : $0 * 3 / 2 }
    revisions = distances.prefix { $0 < min(now, Self.distanceMax) }.map { now - $0 }
  }

  /// The revision that deleted a key which is missing now; nil if the key wasn't found. Only a find takes more than
  /// one round trip.
  func deletion(of key: Data) async -> Int64? {
    @Sendable func exists(at revision: Int64) async -> Bool? {
      try? await etcd.range(RangeRequest(KeyRange(key: key), at: revision) { $0.countOnly = true }).count > 0
    }
    guard let index = await askAll(revisions, exists).firstIndex(of: true) else { return nil }
    var present = revisions[index]
    var absent = index == 0 ? now : revisions[index - 1]
    while absent - present > 1 {
      let middle = (present + absent) / 2
      guard let isPresent = await exists(at: middle) else { return nil }
      if isPresent { present = middle } else { absent = middle }
    }
    return absent
  }

  /// Passes on the keys that a range has had, several times each. Stops at a compaction, and if the range is large.
  package func keys(in range: KeyRange, _ take: (Data) -> Void) async {
    for batch in [Array(revisions.prefix(1))] + Array(revisions.dropFirst()).chunks(of: 8) {
      let responses = await askAll(batch) { revision in
        try? await etcd.range(
          RangeRequest(range, at: revision) {
            $0.keysOnly = true
            $0.limit = Self.keysMax
          })
      }
      for response in responses { response?.kvs.forEach { take($0.key) } }
      if responses.contains(where: { $0?.more ?? true }) { return }
    }
  }
}
