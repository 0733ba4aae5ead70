import EtcdAPI

/// A lease that is renewed every third of its time to live, until it is revoked.
final class KeptLease: Sendable {
  let id: Int64
  private let etcd: any Etcd
  private let renewing: Task<Void, Never>

  /// - Parameter timeToLive: in seconds.
  init(_ etcd: any Etcd, timeToLive: Int64) async throws(EtcdError) {
    let granted = try await etcd.leaseGrant(.with { $0.ttl = timeToLive })
    self.etcd = etcd
    id = granted.id
    renewing = Task { try? await etcd.keepAlive(granted.id, grantedFor: granted.ttl) { _ in } }
  }

  deinit { renewing.cancel() }

  /// Returns when the lease is lost.
  ///
  /// - Throws: `CancellationError` if the caller is cancelled. The lease is no longer renewed then.
  func lost() async throws {
    await withTaskCancellationHandler {
      await renewing.value
    } onCancel: {
      renewing.cancel()
    }
    try Task.checkCancellation()
  }

  /// Revokes the lease, which deletes every key attached to it, even if the caller has been cancelled. If that fails,
  /// the lease expires.
  func revoke() async {
    renewing.cancel()
    let (etcd, id) = (etcd, id)
    await Task { _ = try? await etcd.leaseRevoke(.with { $0.id = id }) }.value
  }
}

extension Etcd {
  /// Renews a lease after each third of its time to live, until it has ended. Failures don't matter while it lives.
  ///
  /// - Parameters:
  ///   - timeToLive: in seconds, if the lease was granted just now; nil renews it at once.
  ///   - renewed: called after each renewal.
  /// - Throws: the error of the first renewal, or of the last one in the lease's time to live.
  func keepAlive(
    _ id: Int64, grantedFor timeToLive: Int64? = nil, _ renewed: (LeaseKeepAliveResponse) async throws -> Void
  ) async throws {
    var life = Duration.seconds(timeToLive ?? 0)
    var pause = life / 3
    var end = ContinuousClock.now + life
    while true {
      try await Task.sleep(for: pause)
      let asked = ContinuousClock.now
      do {
        let limit = life == .zero ? CommandTimeout.current : max(life / 3, .seconds(1))
        let response = try await CommandTimeout.$current.withValue(limit) {
          try await leaseKeepAlive(.with { $0.id = id })
        }
        guard response.ttl > 0 else { return }
        try await renewed(response)
        life = .seconds(response.ttl)
        pause = life / 3
        end = asked + life
      } catch let error as EtcdError {
        if ContinuousClock.now >= end { throw error }
        pause = min(life / 3, .milliseconds(500))
      }
    }
  }
}
