import Essentials
import EtcdAPI
import Keyspace

/// Lists the next path segment of the keys that start with the typed text, like `ls`, up to a limit.
enum KeyLister {
  /// The maximum length of a list; `ls` and `find` show more.
  static let limit = 100

  /// - Parameters:
  ///   - hasQuorum: false if the cluster is known to have no quorum, which makes the reads serializable. They aren't
  ///     by default, because etcd's gRPC proxy answers serializable reads from a cache that never expires.
  ///   - show: called once with each key, and with each segment that ends in `/`, in key order.
  /// - Returns: whether there may be more, and the revision that was listed.
  static func list(
    _ prefix: [UInt8], on etcd: any Etcd, at revision: Int64 = 0, limit: Int = limit, hasQuorum: Bool = true,
    _ show: ([UInt8]) -> Void
  ) async throws(EtcdError) -> (hasMore: Bool, revision: Int64) {
    var lister = DirectoryLister(below: Data(prefix), on: etcd, at: revision, isSerializable: !hasQuorum)
    var count = 0
    do throws(EtcdError) {
      while let entry = try await lister.next() {
        if count == limit { return (true, lister.revision) }
        count += 1
        show([UInt8](entry.name))
      }
      return (false, lister.revision)
    } catch {
      // A learner serves only serializable reads, so retry as if there were no quorum.
      guard hasQuorum, count == 0, error.is(.notSupportedForLearner) else { throw error }
      return try await list(prefix, on: etcd, at: revision, limit: limit, hasQuorum: false, show)
    }
  }
}
