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

  /// Whether a host is given as an IP address. TLS then looks for that address in the certificate instead of a name.
  public static func isIP(_ host: String) -> Bool {
    host.contains(":") || host.utf8.allSatisfy { (0x30...0x39).contains($0) || $0 == UInt8(ascii: ".") }
  }
}

extension ClientBootstrap {
  public func connect(to address: NetworkAddress) -> EventLoopFuture<any Channel> {
    switch address {
    case .unix(let path): return connect(unixDomainSocketPath: path)
    case .host(let host, let port):
      // Don't start a resolver thread for an IP address.
      if let address = try? SocketAddress(ipAddress: host, port: port) { return connect(to: address) }
      return connect(host: host, port: port)
    }
  }
}
