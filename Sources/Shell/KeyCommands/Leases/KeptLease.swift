import EtcdAPI
import Synchronization

/// A lease that is renewed every third of its time to live, until it is revoked.
final class KeptLease: Sendable {
  let id: Int64
  private let etcd: any Etcd
  private let renewing: Task<Void, Never>
  private let validity: Validity
  private let endsWhenInDoubt: Bool

  /// The time up to which the lease is certain to live.
  private final class Validity: Sendable {
    let end: Mutex<ContinuousClock.Instant>
    let isOver = Atomic(false)

    init(until end: ContinuousClock.Instant) { self.end = Mutex(end) }
  }

  /// - Parameters:
  ///   - timeToLive: in seconds.
  ///   - endsWhenInDoubt: counts the lease as lost as soon as it may have expired, without waiting for a late answer.
  init(_ etcd: any Etcd, timeToLive: Int64, endsWhenInDoubt: Bool = false) async throws(EtcdError) {
    let requestTime = ContinuousClock.now
    let granted = try await etcd.leaseGrant(.with { $0.ttl = timeToLive })
    let validity = Validity(until: requestTime + .seconds(granted.ttl))
    self.etcd = etcd
    self.validity = validity
    self.endsWhenInDoubt = endsWhenInDoubt
    id = granted.id
    renewing = Task {
      try? await etcd.keepAlive(
        granted.id, grantedFor: granted.ttl, extended: { end in validity.end.withLock { $0 = end } }, { _ in })
    }
  }

  deinit { renewing.cancel() }

  /// Returns when the lease is lost.
  ///
  /// - Throws: `CancellationError` if the caller is cancelled. The lease is no longer renewed then.
  func lost() async throws {
    let timer = endsWhenInDoubt ? Task { try await stopRenewingInDoubt() } : nil
    defer { timer?.cancel() }
    await withTaskCancellationHandler {
      await renewing.value
    } onCancel: {
      renewing.cancel()
    }
    try Task.checkCancellation()
    validity.isOver.store(true, ordering: .relaxed)
  }

  private func stopRenewingInDoubt() async throws {
    while case let end = validity.end.withLock({ $0 }), .now < end { try await Task.sleep(until: end) }
    renewing.cancel()
  }

  /// Revokes the lease, which deletes every key attached to it, even if the caller has been cancelled. If that fails,
  /// the lease expires.
  func revoke() async {
    renewing.cancel()
    let etcd = etcd
    let id = id
    let revoking = Task { _ = try? await etcd.leaseRevoke(.with { $0.id = id }) }
    // Reporting a lost lease must not wait for an unresponsive server.
    if !validity.isOver.load(ordering: .relaxed) { await revoking.value }
  }
}

extension Etcd {
  /// Renews a lease after each third of its time to live, until it has ended. Failures don't matter while it lives.
  ///
  /// - Parameters:
  ///   - timeToLive: in seconds, if the lease was granted just now; nil renews it at once.
  ///   - extended: called with the time up to which the lease is now certain to live.
  ///   - renewed: called after each renewal.
  /// - Throws: the error of the first renewal, or of the last one in the lease's time to live.
  func keepAlive(
    _ id: Int64, grantedFor timeToLive: Int64? = nil, extended: (ContinuousClock.Instant) -> Void = { _ in },
    _ renewed: (LeaseKeepAliveResponse) async throws -> Void
  ) async throws {
    var ttl = Duration.seconds(timeToLive ?? 0)
    var pause = ttl / 3
    var end = ContinuousClock.now + ttl
    while true {
      try await Task.sleep(for: pause)
      let requestTime = ContinuousClock.now
      do {
        let limit = ttl == .zero ? CommandTimeout.current : max(ttl / 3, .seconds(1))
        let response = try await CommandTimeout.$current.withValue(limit) {
          try await leaseKeepAlive(.with { $0.id = id })
        }
        guard response.ttl > 0 else { return }
        try await renewed(response)
        ttl = .seconds(response.ttl)
        pause = ttl / 3
        end = requestTime + ttl
        extended(end)
      } catch let error as EtcdError {
        if ContinuousClock.now >= end { throw error }
        pause = min(ttl / 3, .milliseconds(500))
      }
    }
  }
}
