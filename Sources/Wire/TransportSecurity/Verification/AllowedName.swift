import GRPCWire
import SwiftASN1
import X509

/// A host name or an IP address that a certificate must contain in its subject alternative names (RFC 6125). A DNS name
/// in the certificate may have `*` as its first label. As in Go, the common name doesn't count.
struct AllowedName: Sendable {
  let text: String
  private let address: ArraySlice<UInt8>?  // The bytes of the IP address; nil for a host name.

  init(_ text: String) {
    self.text = text
    // Strip the brackets and the zone from an IPv6 address such as `[fe80::1%eth0]`.
    let bare = text.hasPrefix("[") && text.hasSuffix("]") ? text.dropFirst().dropLast() : text[...]
    address = NetworkAddress.bytes(ofIP: String(bare.prefix { $0 != "%" })).map { Self.unmapped($0[...]) }
  }

  func isIn(_ certificate: ParsedCertificate) -> Bool {
    certificate.extensions.alternativeNames.contains { name in
      switch name {
      case .ipAddress(let listed): Self.unmapped(listed.bytes) == address
      case .dnsName(let pattern): address == nil && matches(pattern)
      default: false
      }
    }
  }

  private func matches(_ pattern: String) -> Bool {
    // Reject non-ASCII names first, because some Unicode characters become ASCII when they are lowercased.
    guard text.allSatisfy(\.isASCII) else { return false }
    let (name, pattern) = (text.lowercased(), pattern.lowercased())
    let nameLabels = Self.labels(name.hasSuffix(".") ? name.dropLast() : name[...])
    let patternLabels = Self.labels(pattern[...])
    let hasWildcard = patternLabels.count > 1 && patternLabels[0] == "*"
    let areBothValid = (nameLabels + patternLabels.dropFirst(hasWildcard ? 1 : 0)).allSatisfy(Self.isHostLabel)
    guard areBothValid else {
      // Like Go, compare invalid host names literally, without wildcards.
      return name == pattern && !name.isEmpty && name != "."
    }
    return hasWildcard ? nameLabels.dropFirst() == patternLabels.dropFirst() : nameLabels == patternLabels
  }

  private static func labels(_ name: Substring) -> [Substring] {
    name.split(separator: ".", omittingEmptySubsequences: false)
  }

  private static func isHostLabel(_ label: Substring) -> Bool {
    !label.isEmpty && label.first != "-" && label.allSatisfy { $0.isLetter || $0.isNumber || "-_".contains($0) }
  }

  /// Converts an IPv4-mapped IPv6 address, such as ::ffff:127.0.0.1, to IPv4. Other addresses are unchanged.
  private static func unmapped(_ address: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    address.starts(with: repeatElement(0, count: 10) + [0xff, 0xff]) ? address.dropFirst(12) : address
  }
}

extension ParsedCertificate {
  /// The DNS names and IP addresses.
  var hosts: [GeneralName] {
    extensions.alternativeNames.filter { name in
      switch name {
      case .dnsName, .ipAddress: true
      default: false
      }
    }
  }

  /// A text such as `is valid for a, b, not for 'c'`.
  func mismatch(with wanted: String) -> String {
    "is valid for \(hosts.isEmpty ? "no host" : hosts.map(\.text).joined(separator: ", ")), not for \(wanted)"
  }
}
