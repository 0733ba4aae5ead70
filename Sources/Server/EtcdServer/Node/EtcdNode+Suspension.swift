import EtcdAPI
import EtcdState

/// Keeps the data of a standalone in-memory node from changing while it is copied.
extension EtcdNode {
  /// Makes every write fail with ``EtcdError/stopped`` and no effect, including the revocation of an expired lease.
  /// Reads and watches continue. So do renewals, because a lock's holder would give it up if they waited for long.
  package func suspendWrites() { stateMachine.areWritesSuspended = true }

  /// Gives the leases of `copy` the times that they have left here, instead of their full TTL. From now on, renewals on
  /// this node fail with ``EtcdError/stopped``.
  package func handOverLeases(to copy: EtcdNode) {
    if let expiry = copy.stateMachine.setLeaseTimes(stateMachine.handOverLeases()) { copy.scheduleExpiry(at: expiry) }
  }

  package func resumeWrites() { stateMachine.areWritesSuspended = false }

  /// The node's data as it is now.
  package func copyOfState() throws(EtcdError) -> ClusterState { try stateMachine.snapshot() }

  /// The node as the first member of a new cluster, which then has the same member ID and cluster ID.
  package var initialMember: InitialMember { InitialMember(name: name, peerURLs: configuration.peerURLs) }
}
