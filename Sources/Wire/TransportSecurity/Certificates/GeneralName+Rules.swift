import GRPCWire
import SwiftASN1
import X509

/// Go's rules for subject alternative names (SANs), and for the constraints that a CA puts on them.
extension GeneralName {
  /// Whether this is one of the four kinds of name that Go parses. It ignores the others.
  var isUnderstood: Bool {
    switch self {
    case .dnsName, .ipAddress, .rfc822Name, .uniformResourceIdentifier: true
    default: false
    }
  }

  /// Whether Go reads a certificate that has this SAN.
  var isValidName: Bool {
    switch self {
    case .ipAddress(let address): [4, 16].contains(address.bytes.count)
    case .uniformResourceIdentifier(let uri):
      // `printable` changes only a text that has control characters.
      uri.printable == uri && Self.hasValidScheme(uri) && Self.isDomain(Self.host(of: uri))
    default: true
    }
  }

  /// Whether Go reads a certificate that has this name constraint.
  var isValidConstraint: Bool {
    func isDomainOrSuffix(_ text: String) -> Bool {  // `example.com` or `.example.com`
      Self.isDomain(text.hasPrefix(".") && text != "." ? text.dropFirst() : text[...])
    }
    switch self {
    case .dnsName(let domain): return isDomainOrSuffix(domain)
    case .uniformResourceIdentifier(let domain):
      return isDomainOrSuffix(domain) && NetworkAddress.bytes(ofIP: domain) == nil
    case .rfc822Name(let text): return text.contains("@") ? Self.mailbox(text) != nil : isDomainOrSuffix(text)
    case .ipAddress(let range):
      // The first half is an IPv4 or IPv6 address. The second half is its mask, which must be ones followed by zeros.
      let maskAfterFullBytes = range.bytes.suffix(range.bytes.count / 2).drop { $0 == 0xff }
      let partialByte = maskAfterFullBytes.first ?? 0
      let hasOnlyLeadingOnes = partialByte.nonzeroBitCount + partialByte.trailingZeroBitCount == 8
      return [8, 32].contains(range.bytes.count) && hasOnlyLeadingOnes
        && maskAfterFullBytes.dropFirst().allSatisfy { $0 == 0 }
    default: return true
    }
  }

  var text: String {
    switch self {
    case .dnsName(let text), .rfc822Name(let text), .uniformResourceIdentifier(let text): return text.printable
    case .ipAddress(let address):
      let bytes = Array(address.bytes)
      guard bytes.count == 16 else { return bytes.map(String.init).joined(separator: ".") }
      return stride(from: 0, to: 16, by: 2)
        .map { String(UInt16(bytes[$0]) << 8 | UInt16(bytes[$0 + 1]), radix: 16) }.joined(separator: ":")
    default: return description
    }
  }

  /// Whether a CA with these constraints may sign for this name. The name must overlap no excluded subtree. If there
  /// are permitted subtrees for its kind of name, it must also lie within one of them.
  func isAllowed(by constraints: NameConstraints) -> Bool {
    guard canBeConstrained else { return false }
    let matchesOfSameKind = constraints.permittedSubtrees.compactMap { isWithin($0, orOverlaps: false) }
    let isPermitted = matchesOfSameKind.isEmpty || matchesOfSameKind.contains(true)
    return isPermitted && !constraints.excludedSubtrees.contains { isWithin($0, orOverlaps: true) == true }
  }

  /// False for a name that Go can't compare with constraints. Go rejects such a name if its CA has any constraints.
  private var canBeConstrained: Bool {
    switch self {
    case .dnsName(let name): return Self.isDomain(name[...])
    case .rfc822Name(let address): return Self.mailbox(address) != nil
    case .uniformResourceIdentifier(let uri):
      let host = Self.host(of: uri)
      return !host.isEmpty && !host.hasPrefix("[") && NetworkAddress.bytes(ofIP: String(host)) == nil
    default: return true
    }
  }

  /// - Parameter orOverlaps: whether a wildcard counts if only some of the names that it matches are in the constraint.
  /// - Returns: nil if the constraint is for another kind of name.
  private func isWithin(_ constraint: GeneralName, orOverlaps: Bool) -> Bool? {
    func isName(_ name: Substring, in domain: String) -> Bool {
      let (name, domain) = (name.lowercased(), domain.lowercased())
      if domain.isEmpty || name == domain { return true }
      let subdomainSuffix = domain.hasPrefix(".") ? domain : "." + domain
      if name.hasSuffix(subdomainSuffix) { return true }
      // The wildcard `*.example.com` overlaps `a.example.com`, because both have the parent `.example.com`.
      let parent = name.drop { $0 != "." }
      return orOverlaps && name.hasPrefix("*") && !parent.isEmpty && parent == domain.drop { $0 != "." }
    }
    switch (self, constraint) {
    case (.dnsName(let name), .dnsName(let domain)): return isName(name[...], in: domain)
    case (.uniformResourceIdentifier(let uri), .uniformResourceIdentifier(let domain)):
      return isName(Self.host(of: uri), in: domain)
    case (.rfc822Name(let address), .rfc822Name(let allowed)):
      guard let own = Self.mailbox(address) else { return false }
      if let allowedMailbox = Self.mailbox(allowed) { return allowedMailbox == own }
      return isName(own.domain[...], in: allowed)
    case (.ipAddress(let address), .ipAddress(let range)):
      let size = address.bytes.count
      guard range.bytes.count == 2 * size else { return false }
      let network = range.bytes.prefix(size)
      let mask = range.bytes.suffix(size)
      return zip(address.bytes, mask).map(&) == zip(network, mask).map(&)
    default: return nil
    }
  }

  /// True for labels of visible ASCII between dots, and for the empty text.
  private static func isDomain(_ text: Substring) -> Bool {
    text.isEmpty
      || text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false).allSatisfy { label in
        !label.isEmpty && label.allSatisfy { 33...126 ~= $0 }
      }
  }

  /// True if the URI has a valid scheme or none. `10.0.0.1:2379` fails, because its host is parsed as a scheme.
  private static func hasValidScheme(_ uri: String) -> Bool {
    let firstSegment = uri.prefix { !"/?#".contains($0) }
    guard let colon = firstSegment.firstIndex(of: ":") else { return true }
    let scheme = firstSegment[..<colon]
    return scheme.first?.isLetter == true && scheme.allSatisfy { $0.isLetter || $0.isNumber || "+-.".contains($0) }
  }

  /// The host in `scheme://user@host:port/path`; empty for other forms, such as `urn:a`.
  private static func host(of uri: String) -> Substring {
    let rest = uri.drop { !":/?#".contains($0) }.trimmingPrefix(":")
    guard rest.hasPrefix("//") else { return "" }
    let authority = rest.dropFirst(2).prefix { !"/?#".contains($0) }
    return authority.split(separator: "@").last?.prefix { $0 != ":" } ?? ""
  }

  /// The parts of `local@domain`; nil if the address isn't valid, or has quotes.
  private static func mailbox(_ address: String) -> (local: Substring, domain: String)? {
    let parts = address.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.count == 2, !parts[0].isEmpty, parts.allSatisfy(isDomain),
      !parts[0].contains(where: "\"(),:;<>[\\]".contains)
    else { return nil }
    return (parts[0], parts[1].lowercased())
  }
}
