import GRPCWire
import NIOSSL

/// A host name or an IP address that a certificate must contain in its subject alternative names (RFC 6125). There, a DNS
/// name may begin with `*.` instead of its first label. As in Go, the common name doesn't count.
public struct AllowedName: Sendable {
  let text: String
  private let address: [UInt8]?

  public init(_ text: String) {
    self.text = text
    address = NetworkAddress.bytes(ofIP: text)
  }

  public func isIn(_ certificate: NIOSSLCertificate) -> Bool {
    certificate._subjectAlternativeNames().contains { name in
      switch name.nameType {
      case .ipAddress: Array(name.contents) == address
      case .dnsName: address == nil && matches(String(decoding: name.contents, as: UTF8.self))
      default: false
      }
    }
  }

  func matches(_ pattern: String) -> Bool {
    func labels(_ name: String) -> [Substring] {
      name.lowercased().split(separator: ".", omittingEmptySubsequences: false)
    }
    var (wanted, found) = (labels(text), labels(pattern))
    if wanted.last == "" { wanted.removeLast() }
    guard wanted.count == found.count, !wanted.isEmpty else { return false }
    if found[0] == "*", found.count > 1 {
      wanted.removeFirst()
      found.removeFirst()
    }
    return wanted == found
  }
}
