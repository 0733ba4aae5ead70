import EtcdAPI
import EtcdServer

/// A node's connection to a ``LabNetwork``.
public final class LabLinks: PeerLinks {
  private let network: LabNetwork
  let id: UInt64

  init(network: LabNetwork, id: UInt64) {
    self.network = network
    self.id = id
  }

  public func send(_ messages: [RaftMessage]) { network.send(messages, by: self) }
  public func send(_ snapshot: SnapshotMessage) { network.send(snapshot, by: self) }

  /// Reports a membership change. The list itself is not needed, because nodes are reached by ID and not by address.
  public func setMembers(_ members: [Member]) { network.membersChanged() }

  public func ask(
    _ member: UInt64, _ question: PeerQuestion, timeout: Duration,
    then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void
  ) {
    network.ask(member, question, timeout: timeout, by: self, then: then)
  }

  public func connectedTime(of member: UInt64) -> Duration? { network.connectedTime(of: member, by: self) }
  public func close() async { network.detach(self) }
}
