/// An ``Etcd`` that renews leases over a stream.
package protocol LeaseRenewalSource: Sendable {
  /// Keeps that stream open between renewals, until the body ends. An etcd server that is shutting down refuses new
  /// streams, but serves the open ones for as long as it waits for other clients.
  func keepingRenewalStream(_ body: () async throws -> Void) async throws
}
