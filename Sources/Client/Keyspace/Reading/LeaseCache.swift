import EtcdAPI

/// Remembers which leases still exist.
package struct LeaseCache {
  package let etcd: any Etcd
  private var known: [Int64: Bool] = [0: true]

  package init(etcd: any Etcd) { self.etcd = etcd }

  /// - Parameter lease: 0 stands for no lease, and always exists.
  package mutating func contains(_ lease: Int64) async throws(EtcdError) -> Bool {
    if let isAlive = known[lease] { return isAlive }
    // Test the granted TTL, because the remaining TTL reaches 0 or less before the leader revokes the lease.
    let isAlive = try await etcd.grantedTTL(ofLease: lease) > 0
    known[lease] = isAlive
    return isAlive
  }

  /// Adds a lease that is about to be granted.
  package mutating func add(_ lease: Int64) { known[lease] = true }
}
