import Essentials
import EtcdAPI
import Keyspace
import Synchronization

/// Caches the key listings that completion has read from a remote cluster. A cached listing is valid while the store's
/// revision is unchanged, which takes one cheap request to check.
final class KnownListings: Sendable {
  private struct State {
    /// The client that read the listings. They are not valid for another cluster or user, even at the same revision.
    weak var client: (any RemoteReader)?
    var revision: Int64 = 0
    var lists: [[UInt8]: (entries: [[UInt8]], hasMore: Bool)] = [:]
  }

  private let state = Mutex(State())

  /// Calls `show` with each current key or directory that has the prefix. Returns true if there may be more.
  func list(_ prefix: [UInt8], on etcd: any Etcd, _ show: ([UInt8]) -> Void) async throws(EtcdError) -> Bool {
    guard let client = etcd.remoteReader else { return try await KeyLister.list(prefix, on: etcd, show).hasMore }
    let known = state.withLock { $0 }
    // The probe fetches the current revision. It asks for a key in the listed range, which the user is allowed to read.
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
    // Don't cache a listing that permissions have restricted, because they can change without a new revision.
    if (etcd as? PermittedEtcd)?.hasNarrowed == true { return hasMore }
    state.withLock { [entries] state in
      if state.client !== client || state.revision != revision { state = State(client: client, revision: revision) }
      state.lists[prefix] = (entries, hasMore)
    }
    return hasMore
  }
}
