import EtcdAPI

extension Etcd {
  /// All leases with their keys.
  package func allLeases() async throws(EtcdError) -> [LeaseTimeToLiveResponse] {
    try await leases(try await leaseLeases(LeaseLeasesRequest()).leases.map(\.id))
  }

  /// The time to live with which a lease was granted; 0 if it has ended.
  package func grantedTTL(ofLease id: Int64) async throws(EtcdError) -> Int64 {
    // kine keeps no leases. It stores a key's time to live in the place of a lease ID.
    if isKine { return id }
    return try await leaseTimeToLive(.with { $0.id = id }).grantedTtl
  }

  /// Looks up leases by ID, omitting those that have expired.
  package func leases(_ ids: [Int64], withKeys: Bool = true) async throws(EtcdError) -> [LeaseTimeToLiveResponse] {
    var leases: [LeaseTimeToLiveResponse] = []
    // Limits the number of requests that the server gets at once.
    for batch in ids.chunks(of: 64) {
      let found = try await askAll(orFail: batch) { id async throws(EtcdError) in
        try await leaseTimeToLive(
          .with {
            $0.id = id
            $0.keys = withKeys
          })
      }
      leases += found.filter { $0.ttl >= 0 }
    }
    return leases
  }
}
