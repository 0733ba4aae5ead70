import EtcdAPI

/// Remembers which leases still exist.
package struct LeaseCache {
  package let etcd: any Etcd
  private var known: [Int64: Bool] = [0: true]

  package init(etcd: any Etcd) { self.etcd = etcd }

  /// Looks up the leases of several keys together, so that ``contains(_:)`` needn't wait for each.
  package mutating func prefetch(_ leases: some Sequence<Int64>) async throws(EtcdError) {
    let unknown = Set(leases.filter { $0 != 0 && known[$0] == nil })
    if unknown.isEmpty { return }
    let ttls = try await etcd.grantedTTLs(ofLeases: unknown)
    for lease in unknown { known[lease] = ttls[lease] != nil }
  }

  /// - Parameter lease: 0 stands for no lease, and always exists.
  package mutating func contains(_ lease: Int64) async throws(EtcdError) -> Bool {
    if known[lease] == nil { try await prefetch([lease]) }
    return known[lease] == true
  }

  /// Adds a lease that is about to be granted.
  package mutating func add(_ lease: Int64) { known[lease] = true }
}
