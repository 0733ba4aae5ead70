import Essentials
import EtcdAPI

/// Reads the keys that the commits of a command wrote, one commit at a time.
///
/// To read sorted keys as a range, etcd first has to count all keys between them. If every commit spans most of the
/// store, as when a day's keys for all hosts follow those of the day before, that takes quadratic time. So the keys of a
/// commit are read singly if they enclose the first keys of many others.
struct CommitReader: Sendable {
  private static let enclosedCommitsMax = 8

  private let etcd: any Etcd
  private let firstKeys: [Data]

  init(for commits: [RecordedWrite.Commit], on etcd: any Etcd) {
    self.etcd = etcd
    firstKeys = KeySet(keys: commits.flatMap { [$0.puts.first, $0.deletions.first].compactMap(\.self) }).sortedKeys
  }

  /// - Parameter revision: 0 for the newest.
  func pairs(of keys: [Data], at revision: Int64 = 0) async throws(EtcdError) -> KeyMap<KeyValue> {
    guard let first = keys.first, let last = keys.last else { return [:] }
    let start = firstKeys.leadingCount { $0.lexicographicallyPrecedes(first) }
    let end = firstKeys.leadingCount { $0.lexicographicallyPrecedes(last) }
    return try await etcd.pairs(of: keys, at: revision, areScattered: end - start > Self.enclosedCommitsMax)
  }
}
