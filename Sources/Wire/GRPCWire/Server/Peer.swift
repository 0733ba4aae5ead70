import NIOCore

/// The client of a connection that the server accepted.
public struct Peer: Sendable {
  public var address: SocketAddress?
  /// Whether the connection uses TLS.
  public var isSecure = false
  /// The client's certificate, if it sent one that was verified.
  public var certificate: Certificate?
  /// Identifies the connection among the ``OpenConnections``. The clients of a Unix socket have no address to tell them
  /// apart.
  public internal(set) var connectionID = 0

  public init(address: SocketAddress? = nil) { self.address = address }

  public struct Certificate: Sendable, Equatable {
    /// The common name of the subject; empty if it has none.
    public let commonName: String

    public init(commonName: String) { self.commonName = commonName }
  }
}

extension Peer {
  /// The address and port for a log, such as `10.0.0.7:52344`.
  public var addressText: String {
    guard let host = address?.ipAddress, let port = address?.port else { return address?.pathname ?? "" }
    return host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
  }
}
