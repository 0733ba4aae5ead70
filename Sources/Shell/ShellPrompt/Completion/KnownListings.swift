import Essentials
import EtcdAPI
import Keyspace
import Synchronization

/// The lists that Tab has read from a remote cluster at its newest revision. While the store is still at that revision, a list
/// takes one round trip, and etcd counts no keys.
final class KnownListings: Sendable {
  private struct State {
    /// Another cluster may be at the same revision, and another user may see less.
    weak var client: (any RemoteReader)?
    var revision: Int64 = 0
    var lists: [[UInt8]: (entries: [[UInt8]], hasMore: Bool)] = [:]
  }

  private let state = Mutex(State())

  /// Does what ``KeyLister`` does for the newest revision.
  ///
  /// - Returns: true if there may be more.
  func list(_ prefix: [UInt8], on etcd: any Etcd, _ show: ([UInt8]) -> Void) async throws(EtcdError) -> Bool {
    guard let client = etcd.remoteReader else { return try await KeyLister.list(prefix, on: etcd, show).hasMore }
    let known = state.withLock { $0 }
    // The user may read the first key of the list's range, unless a role has changed.
    let probe = RangeRequest(KeyRange(key: KeyRange(prefix: Data(prefix)).key)) { $0.countOnly = true }
    if known.client === client, let list = known.lists[prefix],
      (try? await etcd.range(probe))?.header.revision == known.revision
    {
      list.entries.forEach(show)
      return list.hasMore
    }
    var entries: [[UInt8]] = []
    let (hasMore, revision) = try await KeyLister.list(prefix, on: etcd) { entry in
      entries.append(entry)
      show(entry)
    }
    // A role can grant more without a new revision.
    if (etcd as? PermittedEtcd)?.hasNarrowed == true { return hasMore }
    state.withLock { [entries] state in
      if state.client !== client || state.revision != revision { state = State(client: client, revision: revision) }
      state.lists[prefix] = (entries, hasMore)
    }
    return hasMore
  }
}
