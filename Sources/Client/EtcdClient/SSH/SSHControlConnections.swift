import NIOCore
import Platform
import Synchronization

/// The connections to one ssh's control socket. Each carries one channel at a time.
///
/// They are reused instead of closed, because OpenSSH 9.2 exits if it loses a connection on which a channel has failed
/// to open, and can crash if it loses a connection whose channel is still open.
final class SSHControlConnections: Sendable {
  struct Connection {
    let descriptor: Int32
    let isNew: Bool
  }

  private let path: String
  private let idle = Mutex<[Int32]>([])

  init(path: String) { self.path = path }

  deinit {
    for descriptor in idle.withLock({ $0 }) { close(descriptor) }
  }

  func take() throws -> Connection {
    if let descriptor = idle.withLock({ $0.popLast() }) { return Connection(descriptor: descriptor, isNew: false) }
    let address = try SocketAddress(unixDomainSocketPath: path)
    #if canImport(Glibc)
      let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
    #else
      let descriptor = socket(AF_UNIX, SOCK_STREAM, 0)
    #endif
    _ = fcntl(descriptor, F_SETFL, O_NONBLOCK)
    guard address.withSockAddr({ connect(descriptor, $0, socklen_t($1)) }) == 0 else {
      defer { close(descriptor) }
      throw IOError(errnoCode: errno, reason: "connect")
    }
    return Connection(descriptor: descriptor, isNew: true)
  }

  /// - Parameter isReusable: false if the connection has broken.
  func release(_ connection: Connection, isReusable: Bool) {
    if isReusable {
      idle.withLock { $0.append(connection.descriptor) }
    } else {
      close(connection.descriptor)
    }
  }
}
