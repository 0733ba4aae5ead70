import Essentials
import EtcdAPI

/// The leases that an overlay has granted, revoked or used. None of them expires.
struct OverlayLeases: Sendable {
  /// The time to live of each lease that is known; nil for one that expired or was revoked.
  private var ttls: [Int64: Int64?] = [:]
  private(set) var granted: Set<Int64> = []
  /// The last ID that ``freeID(on:)`` returned.
  private var lastFreeID: Int64 = 0

  mutating func ttl(of id: Int64, on base: any Etcd) async throws(EtcdError) -> Int64? {
    if ttls[id] == nil { remember(try await base.leaseTimeToLive(.with { $0.id = id }), of: id) }
    return ttls[id] ?? nil
  }

  /// Looks up the unknown leases together, to save round trips.
  mutating func load(_ ids: [Int64], on base: any Etcd) async throws(EtcdError) {
    let unknown = Set(ids.filter { $0 != 0 && ttls[$0] == nil }).sorted()
    let stored = try await requestForEach(unknown) { id async throws(EtcdError) in
      try await base.leaseTimeToLive(.with { $0.id = id })
    }
    for (id, lease) in zip(unknown, stored) { remember(lease, of: id) }
  }

  /// Records the store's response about a lease, unless the lease is known already.
  mutating func remember(_ stored: LeaseTimeToLiveResponse, of id: Int64) {
    if ttls[id] == nil { ttls[id] = .some(stored.grantedTtl > 0 ? stored.grantedTtl : nil) }
  }

  /// Counts up from 1, so that a dry run prints the same each time. etcd's own IDs are much larger.
  mutating func freeID(on base: any Etcd) async throws(EtcdError) -> Int64 {
    repeat { lastFreeID += 1 } while try await ttl(of: lastFreeID, on: base) != nil || granted.contains(lastFreeID)
    return lastFreeID
  }

  func isGone(_ id: Int64) -> Bool { ttls[id] == .some(nil) }

  mutating func grant(_ id: Int64, for ttl: Int64) {
    ttls[id] = ttl
    granted.insert(id)
  }

  mutating func revoke(_ id: Int64) { ttls[id] = .some(nil) }
}

extension Overlay {
  mutating func grant(_ request: LeaseGrantRequest) async throws(EtcdError) -> LeaseGrantResponse {
    let id = request.id == 0 ? try await leases.freeID(on: base) : request.id
    if try await leases.ttl(of: id, on: base) != nil { throw .leaseExists }
    leases.grant(id, for: request.ttl)
    return .with {
      $0.header = header
      $0.id = id
      $0.ttl = request.ttl
    }
  }

  mutating func revoke(_ id: Int64) async throws(EtcdError) -> LeaseRevokeResponse {
    if try await leases.ttl(of: id, on: base) == nil { throw .leaseNotFound }
    let deletions = try await keys(of: id).map { KeyChange(key: $0).operation }
    _ = try await run(.with { $0.success = deletions })
    leases.revoke(id)
    return .with { $0.header = header }
  }

  /// - Parameter stored: the store's response, without keys.
  mutating func timeToLive(_ request: LeaseTimeToLiveRequest, stored: LeaseTimeToLiveResponse) async throws(EtcdError)
    -> LeaseTimeToLiveResponse
  {
    leases.remember(stored, of: request.id)
    var response = stored
    response.header.revision = header.revision
    if leases.isGone(request.id) {
      response.ttl = -1
      response.grantedTtl = 0
    } else if leases.granted.contains(request.id), let ttl = try await leases.ttl(of: request.id, on: base) {
      response.ttl = ttl
      response.grantedTtl = ttl
    }
    if request.keys { response.keys = try await keys(of: request.id) }
    return response
  }

  func allLeases() async throws(EtcdError) -> LeaseLeasesResponse {
    var response = try await base.leaseLeases(LeaseLeasesRequest())
    response.leases += leases.granted.sorted().map { id in .with { $0.id = id } }
    response.leases.removeAll { leases.isGone($0.id) }
    return response
  }
}
