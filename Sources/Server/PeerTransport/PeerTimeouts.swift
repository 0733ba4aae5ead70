import NIOCore

/// How long a connection with another member may stand still: etcd's `--raft-read-timeout` and `--raft-write-timeout`.
public struct PeerTimeouts: Sendable {
  /// As in etcd. Members send something three times within it, whatever their own timeouts are.
  static let shortest = TimeAmount.seconds(5)

  let read: TimeAmount
  let write: TimeAmount

  public init(read: Duration = .zero, write: Duration = .zero) {
    self.read = max(TimeAmount(read), Self.shortest)
    self.write = max(TimeAmount(write), Self.shortest)
  }
}
