import EtcdAPI
import Keyspace
import Synchronization

/// A lease that is renewed until it is revoked, or the server says that it has ended.
final class KeptLease: Sendable {
  private static let checkInterval = Duration.milliseconds(200)

  let id: Int64
  private let etcd: any Etcd
  private let renewing: Task<Void, Never>
  private let validity: Validity

  private final class Validity: Sendable {
    /// The time until which the lease is certain to exist. It is 5% of the TTL early, to leave time to signal the
    /// program that relies on the lease.
    let end = Mutex(ContinuousClock.now)
    let isGone = Atomic(false)

    func extend(by timeToLive: Int64, from requestTime: ContinuousClock.Instant) {
      end.withLock { $0 = requestTime + .seconds(timeToLive) * 0.95 }
    }
  }

  /// - Parameter timeToLive: in seconds.
  init(_ etcd: any Etcd, timeToLive: Int64) async throws(EtcdError) {
    let requestTime = ContinuousClock.now
    let granted = try await etcd.leaseGrant(.with { $0.ttl = timeToLive })
    let validity = Validity()
    validity.extend(by: granted.ttl, from: requestTime)
    self.etcd = etcd
    self.validity = validity
    id = granted.id
    // A short TTL is renewed more often, so that enough of it always remains to outlast a leader election.
    let times = granted.ttl < 10 ? 10 : 3
    renewing = Task {
      do {
        try await etcd.renewPeriodically(
          granted.id, grantedFor: granted.ttl, timesPerTTL: times, renewed: { validity.extend(by: $0.ttl, from: $1) },
          failed: { _, _ in })
        validity.isGone.store(true, ordering: .relaxed)
      } catch {}  // Only cancellation is thrown.
    }
  }

  deinit { renewing.cancel() }

  private var isGone: Bool { validity.isGone.load(ordering: .relaxed) }
  private var certainEnd: ContinuousClock.Instant { validity.end.withLock { $0 } }

  var isCertain: Bool { !isGone && .now < certainEnd }

  /// Returns when the server has said that the lease no longer exists.
  func waitUntilGone() async throws {
    while !isGone { try await Task.sleep(for: Self.checkInterval) }
  }

  /// Waits until the lease is certain to exist, which takes no time unless renewals have been failing.
  func waitUntilCertain() async throws {
    while .now >= certainEnd { try await Task.sleep(for: Self.checkInterval) }
  }

  /// Returns as soon as the lease may have ended, without waiting for a late answer to a renewal.
  func waitForLoss() async throws {
    while isCertain { try await Task.sleep(until: min(certainEnd, .now + Self.checkInterval)) }
  }

  /// Revokes the lease, which deletes every key attached to it, even if the caller has been cancelled. If that fails,
  /// the lease expires.
  func revoke() async {
    renewing.cancel()
    let revoking = Task { [etcd, id] in _ = try? await etcd.leaseRevoke(.with { $0.id = id }) }
    // Don't wait if the lease may have expired, because an unresponsive server would delay the report of the loss.
    guard .now < certainEnd else { return }
    await revoking.value
    await renewing.value
  }
}

extension Etcd {
  /// Renews a lease until it has ended. Failed renewals are reported to `outage` and retried while the lease lasts.
  ///
  /// - Throws: the error of a renewal that fails once the lease may have expired, or while its TTL is still unknown.
  func keepAlive(
    _ id: Int64, grantedFor timeToLive: Int64? = nil, outage: Outage? = nil,
    _ renewed: (LeaseKeepAliveResponse) async throws -> Void
  ) async throws {
    defer { outage?.end(hasRecovered: false) }
    try await renewPeriodically(id, grantedFor: timeToLive, timesPerTTL: 3) { response, _ in
      outage?.end()
      try await renewed(response)
    } failed: { error, mayHaveExpired in
      if mayHaveExpired { throw error }
      outage?.record(error)
    }
  }

  /// Renews a lease until the server says that it has ended.
  ///
  /// - Parameters:
  ///   - timeToLive: in seconds, if the lease was granted just now; nil renews it at once.
  ///   - renewed: called after each renewal, with the time of its request.
  ///   - failed: called after each failure, which is retried unless this throws.
  fileprivate func renewPeriodically(
    _ id: Int64, grantedFor timeToLive: Int64?, timesPerTTL: Int,
    renewed: (LeaseKeepAliveResponse, _ requestTime: ContinuousClock.Instant) async throws -> Void,
    failed: (EtcdError, _ mayHaveExpired: Bool) throws -> Void
  ) async throws {
    var ttl = Duration.seconds(timeToLive ?? 0)  // If zero, it is unknown until the first renewal.
    var pause = ttl / timesPerTTL
    var end = ContinuousClock.now + ttl
    func renewUntilGone() async throws {
      while true {
        try await Task.sleep(for: pause)
        let requestTime = ContinuousClock.now
        do {
          let timeout = ttl == .zero ? CommandTimeout.current : max(ttl / 3, .seconds(1))
          let response = try await CommandTimeout.$current.withValue(timeout) {
            try await leaseKeepAlive(.with { $0.id = id })
          }
          guard response.ttl > 0 else { return }
          try await renewed(response, requestTime)
          ttl = .seconds(response.ttl)
          pause = ttl / timesPerTTL
          end = requestTime + ttl
        } catch let error as EtcdError where error.code != .cancelled {
          try failed(error, .now >= end)
          pause = min(ttl / 20, .milliseconds(500))  // Retry soon.
        }
      }
    }
    guard let source = unwrapped as? any LeaseRenewalSource else { return try await renewUntilGone() }
    // A remote client keeps one stream open for all renewals. Renew early, because etcd's gRPC proxy opens its stream
    // to a member only at the first renewal. The small delay spares short-lived programs that request.
    pause = min(pause, .milliseconds(100))
    try await source.keepingRenewalStream(renewUntilGone)
  }
}
