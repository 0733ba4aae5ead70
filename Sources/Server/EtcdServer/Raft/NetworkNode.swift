import EtcdAPI

/// The interface through which ``PeerLinks`` call a node. No call blocks.
public protocol NetworkNode: AnyObject, Sendable {
  /// Receives messages from other members, in the order of their arrival.
  func receive(_ messages: [RaftMessage])
  func receive(_ snapshot: SnapshotMessage)
  func answer(_ question: PeerQuestion, then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void)

  /// Whether the cluster has ever removed `member`. Refusing that member's requests tells it of its removal.
  func hasRemoved(_ member: UInt64) -> Bool

  /// Messages to a member were lost.
  func reportUnreachable(_ member: UInt64)
  /// A member's process has ended: its connections broke, and it accepts no new ones.
  func reportLost(_ member: UInt64)
  func reportSnapshot(to member: UInt64, isDelivered: Bool)
  /// The cluster has removed this member, and refuses to talk to it.
  func reportRemoved()
}
