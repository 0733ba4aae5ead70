import EtcdAPI
import EtcdState

/// Keeps the data of a standalone in-memory node from changing while it is copied.
extension EtcdNode {
  /// Makes every write fail with ``EtcdError/stopped`` and no effect, including the revocation of an expired lease.
  /// Reads, watches and lease renewals continue.
  package func suspendWrites() { stateMachine.areWritesSuspended = true }

  package func resumeWrites() { stateMachine.areWritesSuspended = false }

  /// The node's data as it is now.
  package func copyOfState() throws(EtcdError) -> ClusterState { try stateMachine.snapshot() }

  /// The node as the first member of a new cluster, which then has the same member ID and cluster ID.
  package var initialMember: InitialMember { InitialMember(name: name, peerURLs: configuration.peerURLs) }
}
