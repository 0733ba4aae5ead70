import EtcdAPI

extension Etcd {
  /// All leases with their keys.
  package func allLeases() async throws(EtcdError) -> [LeaseTimeToLiveResponse] {
    try await leases(try await leaseLeases(LeaseLeasesRequest()).leases.map(\.id))
  }

  /// The times to live with which leases were granted, omitting those that have ended.
  package func grantedTTLs(ofLeases ids: Set<Int64>) async throws(EtcdError) -> [Int64: Int64] {
    // kine keeps no leases. It stores a key's time to live in the place of a lease ID.
    if isKine { return Dictionary(uniqueKeysWithValues: ids.filter(Kine.leaseTTLs.contains).map { ($0, $0) }) }
    let ids = ids.sorted()
    let ttls = try await requestForEach(ids) { id async throws(EtcdError) in
      try await leaseTimeToLive(.with { $0.id = id }).grantedTtl
    }
    // Test the granted TTL, because the remaining TTL reaches 0 or less before the leader revokes the lease.
    return Dictionary(uniqueKeysWithValues: zip(ids, ttls).filter { $1 > 0 })
  }

  /// Looks up leases by ID, omitting those that have expired.
  package func leases(_ ids: [Int64], withKeys: Bool = true) async throws(EtcdError) -> [LeaseTimeToLiveResponse] {
    let found = try await requestForEach(ids) { id async throws(EtcdError) in
      try await leaseTimeToLive(
        .with {
          $0.id = id
          $0.keys = withKeys
        })
    }
    return found.filter { $0.ttl >= 0 }
  }
}

/// Sends a request for each lease or role, because etcd has no request for several. Up to 64 share a round trip, which
/// leaves room for other calls on a connection through nginx. Returns the responses in order.
package func requestForEach<Item: Sendable, Response: Sendable>(
  _ items: [Item], _ request: @escaping @Sendable (Item) async throws(EtcdError) -> Response
) async throws(EtcdError) -> [Response] {
  var responses: [Response] = []
  for batch in items.chunks(of: 64) { responses += try await askAll(orFail: batch, request) }
  return responses
}
