import NIOCore

/// How long a peer connection may make no progress: etcd's `--raft-read-timeout` and `--raft-write-timeout`.
public struct PeerTimeouts: Sendable {
  /// The minimum for both timeouts, as in etcd. Every member sends three keep-alives in this time.
  static let shortest = TimeAmount.seconds(5)

  let read: TimeAmount
  let write: TimeAmount

  public init(read: Duration = .zero, write: Duration = .zero) {
    self.read = max(TimeAmount(read), Self.shortest)
    self.write = max(TimeAmount(write), Self.shortest)
  }
}
