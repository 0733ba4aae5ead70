import Essentials
import EtcdAPI
import Keyspace

/// Lists the next path segment of the keys that start with the typed text, like `ls`, but only the first ones.
enum KeyLister {
  /// The maximum length of a list; `ls` and `find` show more.
  static let limit = 100

  /// - Parameters:
  ///   - hasQuorum: false if the cluster is known to have none. A member's own data is the second choice only, because
  ///     etcd's gRPC proxy answers such reads from a cache that never expires.
  ///   - show: called once with each key, and with each segment that ends in `/`, in key order.
  /// - Returns: whether there may be more, and the revision that was listed.
  static func list(
    _ prefix: [UInt8], on etcd: any Etcd, at revision: Int64 = 0, limit: Int = limit, hasQuorum: Bool = true,
    _ show: ([UInt8]) -> Void
  ) async throws(EtcdError) -> (hasMore: Bool, revision: Int64) {
    var level = DirectoryLister(below: Data(prefix), on: etcd, at: revision, isSerializable: !hasQuorum)
    var count = 0
    do throws(EtcdError) {
      while let entry = try await level.next() {
        if count == limit { return (true, level.revision) }
        count += 1
        show([UInt8](entry.name))
      }
      return (false, level.revision)
    } catch {
      guard hasQuorum, count == 0, error.is(.notSupportedForLearner) else { throw error }
      return try await list(prefix, on: etcd, at: revision, limit: limit, hasQuorum: false, show)
    }
  }
}
