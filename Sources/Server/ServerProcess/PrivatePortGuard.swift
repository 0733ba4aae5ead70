import EtcdAPI
import NIOCore
import Platform
import Synchronization

/// Admits only the user who started etch, and root. Without it, a port on the loopback address would show the keys to
/// every user of the machine.
final class PrivatePortGuard: Sendable {
  private let report: @Sendable (EtcdError) -> Void
  private let hasReported = Atomic(false)

  static let unsupported = EtcdError(
    .invalidArgument, "cannot keep the embedded node's port private",
    cause: "this system doesn't tell which user connects, so every user of the machine could read and change the keys",
    remedy: "to open the port anyway, add `--listen 0`")

  /// Nil if the system can't tell which user connects.
  ///
  /// - Parameter report: called for the first client of another user.
  init?(report: @escaping @Sendable (EtcdError) -> Void) {
    guard SocketOwner.isSupported else { return nil }
    self.report = report
  }

  func admits(_ client: SocketAddress?, at server: SocketAddress?) -> Bool {
    guard let client, let server else { return false }
    let user = client.withSockAddr { client, _ in
      server.withSockAddr { server, _ in SocketOwner.user(at: client, connectedTo: server) }
    }
    // Say nothing about a client that has left already, since that is how scripts wait for a port.
    guard let user else { return false }
    if user == geteuid() || user == 0 { return true }
    if !hasReported.exchange(true, ordering: .relaxed) {
      report(
        EtcdError(
          .permissionDenied, "refused a connection from the user with uid \(user)",
          cause: "without --listen, the port serves only the user who started etch, and root",
          remedy: "to serve every user of this machine, add `--listen 0`"))
    }
    return false
  }
}
