import EtcdAPI
import EtcdServer
import NIOCore

/// Passes a node's calls to the event loop of its connections.
final class EventLoopPeerLinks: PeerLinks {
  private let loop: any EventLoop
  private let connectedSince: ConnectionTimes
  private let connections: NIOLoopBoundBox<PeerConnections?>

  init(_ loop: any EventLoop, _ connectedSince: ConnectionTimes) {
    self.loop = loop
    self.connectedSince = connectedSince
    connections = .makeEmptyBox(valueType: PeerConnections.self, eventLoop: loop)
  }

  /// Starts using `opened`, and stores it in `sharedBox` for the peer ports until it closes. Call it on the event loop.
  func begin(_ opened: PeerConnections, at sharedBox: NIOLoopBoundBox<PeerConnections?>) {
    connections.value = opened
    sharedBox.value = opened
    opened.whenClosed = { [unowned opened] in if sharedBox.value === opened { sharedBox.value = nil } }
  }

  func send(_ messages: [RaftMessage]) { loop.execute { [connections] in connections.value?.send(messages) } }
  func send(_ snapshot: SnapshotMessage) { loop.execute { [connections] in connections.value?.send(snapshot) } }
  func setMembers(_ members: [Member]) { loop.execute { [connections] in connections.value?.setMembers(members) } }

  func ask(
    _ member: UInt64, _ question: PeerQuestion, timeout: Duration,
    then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void
  ) {
    loop.execute { [connections] in
      guard let connections = connections.value else { return then(.failure(.stopped)) }
      connections.ask(member, question, within: TimeAmount(timeout), then: then)
    }
  }

  func connectedTime(of member: UInt64) -> Duration? { connectedSince[member]?.duration(to: .now) }

  func close() async {
    try? await loop.submit { [connections] in
      connections.value?.close()
      connections.value = nil
    }.get()
  }
}
