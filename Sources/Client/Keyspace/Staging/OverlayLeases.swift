import Essentials
import EtcdAPI

/// The leases that an overlay has granted, revoked or used. None of them expires.
struct OverlayLeases: Sendable {
  /// The time to live of each lease that is known; nil for one that has ended.
  private var lives: [Int64: Int64?] = [:]
  private(set) var granted: [Int64] = []

  mutating func life(of id: Int64, on base: any Etcd) async throws(EtcdError) -> Int64? {
    if let known = lives[id] { return known }
    let found = try await base.leaseTimeToLive(.with { $0.id = id })
    let life = found.ttl < 0 ? nil : found.grantedTtl
    lives[id] = .some(life)
    return life
  }

  func hasEnded(_ id: Int64) -> Bool { lives[id] == .some(nil) }

  mutating func grant(_ id: Int64, for life: Int64) {
    lives[id] = life
    granted.append(id)
  }

  mutating func revoke(_ id: Int64) { lives[id] = .some(nil) }
}

extension Overlay {
  mutating func grant(_ request: LeaseGrantRequest) async throws(EtcdError) -> LeaseGrantResponse {
    var id = request.id
    // Small numbers are free, because etcd makes IDs from the member's and the time. A dry run then prints the same each time.
    if id == 0 {
      repeat { id += 1 } while try await leases.life(of: id, on: base) != nil || leases.granted.contains(id)
    }
    if try await leases.life(of: id, on: base) != nil { throw .leaseExists }
    leases.grant(id, for: request.ttl)
    return .with { ($0.header, $0.id, $0.ttl) = (header, id, request.ttl) }
  }

  mutating func revoke(_ id: Int64) async throws(EtcdError) -> LeaseRevokeResponse {
    if try await leases.life(of: id, on: base) == nil { throw .leaseNotFound }
    let deletions = try await keys(of: id).map { KeyChange(key: $0).operation }
    _ = try await run(.with { $0.success = deletions })
    leases.revoke(id)
    return .with { $0.header = header }
  }

  mutating func timeToLive(_ request: LeaseTimeToLiveRequest) async throws(EtcdError) -> LeaseTimeToLiveResponse {
    var response = try await base.leaseTimeToLive(.with { $0.id = request.id })
    response.header.revision = header.revision
    if leases.hasEnded(request.id) {
      (response.ttl, response.grantedTtl) = (-1, 0)
    } else if leases.granted.contains(request.id), let life = try await leases.life(of: request.id, on: base) {
      (response.ttl, response.grantedTtl) = (life, life)
    }
    if request.keys { response.keys = try await keys(of: request.id) }
    return response
  }

  func allLeases() async throws(EtcdError) -> LeaseLeasesResponse {
    var response = try await base.leaseLeases(LeaseLeasesRequest())
    response.leases += leases.granted.map { id in .with { $0.id = id } }
    response.leases.removeAll { leases.hasEnded($0.id) }
    return response
  }
}
