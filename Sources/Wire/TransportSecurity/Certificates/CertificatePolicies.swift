import SwiftASN1
import X509

/// The policies of a certificate, and what it demands of those below it (RFC 5280, 6.1).
///
/// etcd asks for no particular policy. So they matter only if a certificate demands that its chain has one in common.
struct CertificatePolicies: Sendable {
  private static let anyPolicy: ArraySlice<UInt8> = [0x55, 0x1d, 0x20, 0]

  /// As encoded, because a policy may be a UUID, which is too large for `ASN1ObjectIdentifier`.
  private var listed: Set<ArraySlice<UInt8>> = []
  /// For a policy of this CA, the equivalent ones of the certificates that it signs.
  private var mappings: [ArraySlice<UInt8>: Set<ArraySlice<UInt8>>] = [:]
  /// The number of further certificates after which a policy is required, mappings end, and `anyPolicy` stops counting.
  private var limits = Limits()

  private struct Limits {
    var required = Int.max
    var mapping = Int.max
    var any = Int.max
  }

  /// - Returns: false if the extension isn't about policies.
  mutating func read(_ item: Certificate.Extension) throws -> Bool {
    func policy(_ node: ASN1Node?) throws -> ArraySlice<UInt8> {
      guard let node, node.identifier == .objectIdentifier else { throw ASN1Error.invalidASN1Object(reason: "no OID") }
      return node.bytes
    }
    func limit(_ node: ASN1Node?) throws -> Int {
      try node.map { try Int(derEncoded: $0, withIdentifier: $0.identifier) }.flatMap { $0 < 0 ? nil : $0 } ?? .max
    }
    switch item.oid {
    case [2, 5, 29, 32]:
      for entry in try item.sequence().children where try !listed.insert(policy(entry.children.first)).inserted {
        throw ASN1Error.invalidASN1Object(reason: "a policy is listed twice")
      }
    case [2, 5, 29, 33]:
      for pair in try item.sequence().children.map(\.children) {
        try mappings[policy(pair.first), default: []].insert(policy(pair.dropFirst().first))
      }
    case [2, 5, 29, 36]:
      let constraints = try item.sequence()
      (limits.required, limits.mapping) = try (limit(constraints[tag: 0]), limit(constraints[tag: 1]))
    case [2, 5, 29, 54]: limits.any = try limit(DER.parse(item.value))
    default: return false
    }
    return true
  }

  /// - Parameter chain: from a leaf to a trusted certificate, whose own policies don't count.
  static func areMet(in chain: [ParsedCertificate]) -> Bool {
    guard chain.count > 1 else { return true }
    var limits = Limits()
    /// The policies that all certificates so far have in common, under the names that the next one must use.
    var common: Set = [anyPolicy]
    for authority in chain.dropFirst().dropLast().reversed() {
      let own = authority.extensions.policies
      common = own.narrow(common, countingAny: limits.any > 0 || authority.isSelfIssued)
      if !common.isEmpty, limits.mapping > 0,
        own.mappings.contains(where: { $0 == anyPolicy || $1.contains(anyPolicy) })
      {
        return false
      }
      let mapped = own.mappings.filter { common.contains($0.key) || common.contains(anyPolicy) }
      common.subtract(mapped.keys)
      if limits.mapping > 0 { common.formUnion(mapped.values.joined()) }
      let step = authority.isSelfIssued ? 0 : 1
      limits.required = min(limits.required - step, own.limits.required)
      limits.mapping = min(limits.mapping - step, own.limits.mapping)
      limits.any = min(limits.any - step, own.limits.any)
    }
    let own = chain[0].extensions.policies
    let isRequired = limits.required <= 1 || own.limits.required == 0
    return !isRequired || !own.narrow(common, countingAny: limits.any > 0).isEmpty
  }

  private func narrow(_ common: Set<ArraySlice<UInt8>>, countingAny: Bool) -> Set<ArraySlice<UInt8>> {
    let named = listed.filter { $0 != Self.anyPolicy && (common.contains($0) || common.contains(Self.anyPolicy)) }
    return countingAny && listed.contains(Self.anyPolicy) ? named.union(common) : named
  }
}
