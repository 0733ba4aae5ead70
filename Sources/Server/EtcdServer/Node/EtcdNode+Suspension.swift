import EtcdAPI
import EtcdState

/// Keeps the data of a standalone in-memory node from changing while it is copied.
extension EtcdNode {
  /// Makes every write fail with ``EtcdError/stopped`` and no effect, including the renewal of a lease and the
  /// revocation of an expired one. Reads and watches continue.
  ///
  /// - Returns: the time that each lease has left.
  package func suspendWrites() -> [Int64: Duration] {
    stateMachine.areWritesSuspended = true
    return stateMachine.leaseTimes
  }

  /// Gives the leases the times that they had left on the node that was copied, instead of their full TTL.
  package func continueLeases(with times: [Int64: Duration]) {
    if let expiry = stateMachine.setLeaseTimes(times) { scheduleExpiry(at: expiry) }
  }

  package func resumeWrites() { stateMachine.areWritesSuspended = false }

  /// The node's data as it is now.
  package func copyOfState() throws(EtcdError) -> ClusterState { try stateMachine.snapshot() }

  /// The node as the first member of a new cluster, which then has the same member ID and cluster ID.
  package var initialMember: InitialMember { InitialMember(name: name, peerURLs: configuration.peerURLs) }
}
