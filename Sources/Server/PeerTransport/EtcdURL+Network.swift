import EtcdAPI
import GRPCWire

extension EtcdURL {
  public var networkAddress: NetworkAddress {
    if let port { .host(host, port: Int(port)) } else { .unix(path: address) }
  }

  /// The name or address that the member's certificate must contain. A socket file is named like a host and port.
  var certifiedHost: String {
    port == nil ? String(address.split(separator: "/").last?.prefix { $0 != ":" } ?? "") : host
  }

  /// The name to send as SNI; nil for an IP address.
  var serverName: String? { port == nil || NetworkAddress.isIP(host) ? nil : host }
}
