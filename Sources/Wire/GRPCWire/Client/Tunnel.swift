import NIOCore

/// Opens connections from another machine, which also resolves their host names.
public protocol Tunnel: Sendable {
  /// Returns an active channel that reads and writes the server's bytes.
  func connect(to address: NetworkAddress, on loop: any EventLoop, timeout: Duration) -> EventLoopFuture<any Channel>
}
