import EtcdAPI

/// Remembers which leases still exist.
package struct LeaseCache {
  package let etcd: any Etcd
  /// The granted time to live of each lease that has been looked up; 0 if the lease has ended.
  private var known: [Int64: Int64] = [:]

  package init(etcd: any Etcd) { self.etcd = etcd }

  /// Looks up the leases of several keys together, so that ``contains(_:)`` needn't wait for each.
  package mutating func prefetch(_ leases: some Sequence<Int64>) async throws(EtcdError) {
    let unknown = Set(leases.filter { $0 != 0 && known[$0] == nil })
    if unknown.isEmpty { return }
    let ttls = try await etcd.grantedTTLs(ofLeases: unknown)
    for lease in unknown { known[lease] = ttls[lease] ?? 0 }
  }

  /// - Parameter lease: 0 stands for no lease, and always exists.
  package mutating func contains(_ lease: Int64) async throws(EtcdError) -> Bool {
    if lease == 0 { return true }
    return try await grantedTTL(of: lease) != nil
  }

  /// Nil if the lease has ended.
  package mutating func grantedTTL(of lease: Int64) async throws(EtcdError) -> Int64? {
    if known[lease] == nil { try await prefetch([lease]) }
    return known[lease].flatMap { $0 > 0 ? $0 : nil }
  }
}
