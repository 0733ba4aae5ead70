import EtcdAPI
import GRPCWire

extension EtcdURL {
  public var networkAddress: NetworkAddress {
    if let port { .host(host, port: Int(port)) } else { .unix(path: address) }
  }

  /// The name or address that the member's certificate must contain.
  var certifiedHost: String {
    if port != nil { return host }
    // etcd names a Unix socket's file `HOST:PORT`.
    let fileName = address.split(separator: "/").last ?? ""
    return String(fileName.prefix { $0 != ":" })
  }

  /// The server's name for TLS; nil for a Unix socket.
  var serverName: String? { port == nil ? nil : host }
}
