import NIOCore

/// Connects to servers through another machine, such as an SSH host. That machine also resolves their host names.
public protocol Tunnel: Sendable {
  /// Returns an active channel that reads and writes the server's bytes.
  func connect(to address: NetworkAddress, on loop: any EventLoop, timeout: Duration) -> EventLoopFuture<any Channel>
}
