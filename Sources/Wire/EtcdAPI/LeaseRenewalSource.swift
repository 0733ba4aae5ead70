/// An ``Etcd`` that renews leases over a stream.
package protocol LeaseRenewalSource: Sendable {
  /// Keeps the keep-alive stream open between renewals while `body` runs. Renewals then keep working during an etcd
  /// server's graceful shutdown, when it refuses new streams but still serves open ones.
  func keepingRenewalStream(_ body: () async throws -> Void) async throws
}
