import NIOCore
import NIOPosix
import Platform

/// An address to listen on or to connect to.
public enum NetworkAddress: Sendable, Hashable {
  /// A host name or an IP address, IPv6 without brackets. A server that listens on port 0 gets any free port.
  case host(String, port: Int)
  /// A socket file.
  case unix(path: String)

  /// The value of HTTP/2's :authority: `host:port`, or `localhost` for a socket file.
  public var authority: String {
    switch self {
    case .host(let host, let port): host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    case .unix: "localhost"
    }
  }

  /// The bytes of an IP address; nil for a host name.
  public static func bytes(ofIP text: String) -> [UInt8]? {
    var v4 = in_addr()
    if inet_pton(AF_INET, text, &v4) == 1 { return withUnsafeBytes(of: &v4) { Array($0) } }
    var v6 = in6_addr()
    if inet_pton(AF_INET6, text, &v6) == 1 { return withUnsafeBytes(of: &v6) { Array($0) } }
    return nil
  }

  /// Whether a host looks like an IP address: it has a colon, or only digits and dots. TLS then looks for that address
  /// in the certificate instead of a name.
  public static func isIP(_ host: String) -> Bool {
    host.contains(":") || host.utf8.allSatisfy { (0x30...0x39).contains($0) || $0 == UInt8(ascii: ".") }
  }

  /// - Parameter resolver: nil for ``HostResolver``.
  public func connect(
    on loop: any EventLoop, timeout: TimeAmount, resolver: (any Resolver & Sendable)? = nil
  ) -> EventLoopFuture<any Channel> {
    let bootstrap = ClientBootstrap(group: loop).connectTimeout(timeout)
    switch self {
    case .unix(let path): return bootstrap.connect(unixDomainSocketPath: path)
    case .host(let host, let port):
      // Don't start a resolver thread for an IP address.
      if let address = try? SocketAddress(ipAddress: host, port: port) { return bootstrap.connect(to: address) }
      return bootstrap.resolver(resolver ?? HostResolver(lookingUp: host, on: loop)).connect(host: host, port: port)
    }
  }

  /// Enables TCP keep-alive, which closes a dead idle connection within a minute. Firewalls and load balancers drop
  /// idle connections silently, and gRPC servers reject HTTP/2 PINGs while no call is open.
  func enableTCPKeepAlive(on channel: any Channel) {
    guard case .host = self else { return }
    #if canImport(Darwin)
      let idleTime = TCP_KEEPALIVE
    #else
      let idleTime = TCP_KEEPIDLE
    #endif
    // Probe after 30 idle seconds, three times, ten seconds apart. Ignore failures, which only delay the detection.
    _ = channel.setOption(.socketOption(.so_keepalive), value: 1)
    for (option, value) in [(idleTime, 30), (TCP_KEEPINTVL, 10), (TCP_KEEPCNT, 3)] as [(CInt, SocketOptionValue)] {
      _ = channel.setOption(.tcpOption(.init(rawValue: option)), value: value)
    }
  }
}
