import SwiftASN1
import X509

/// The policies of a certificate, and its constraints on the certificates that it issues (RFC 5280, 6.1).
///
/// etcd requires no particular policy, so policies matter only if a certificate requires its chain to share one.
struct CertificatePolicies: Sendable {
  /// An OID as it is encoded, because a policy may be a UUID, which is too large for `ASN1ObjectIdentifier`.
  private typealias Policy = ArraySlice<UInt8>

  private enum ExtensionID {
    static let certificatePolicies: ASN1ObjectIdentifier = [2, 5, 29, 32]
    static let policyMappings: ASN1ObjectIdentifier = [2, 5, 29, 33]
    static let policyConstraints: ASN1ObjectIdentifier = [2, 5, 29, 36]
    static let inhibitAnyPolicy: ASN1ObjectIdentifier = [2, 5, 29, 54]
  }

  /// For each of three restrictions, how many more certificates may follow in the chain before it takes effect.
  private struct Countdowns {
    var untilPolicyIsRequired = Int.max
    var untilMappingEnds = Int.max
    var untilWildcardEnds = Int.max

    mutating func advance(past authority: ParsedCertificate) {
      let step = authority.isSelfIssued ? 0 : 1  // The RFC doesn't count self-issued certificates.
      let demanded = authority.extensions.policies.countdowns
      untilPolicyIsRequired = min(untilPolicyIsRequired - step, demanded.untilPolicyIsRequired)
      untilMappingEnds = min(untilMappingEnds - step, demanded.untilMappingEnds)
      untilWildcardEnds = min(untilWildcardEnds - step, demanded.untilWildcardEnds)
    }
  }

  /// The RFC's `anyPolicy`.
  private static let wildcard: Policy = [0x55, 0x1d, 0x20, 0]

  private var listed: Set<Policy> = []  // The policies that this certificate asserts.
  /// Maps a policy of this CA to the policies that count as equivalent in the certificates that the CA signs.
  private var mappings: [Policy: Set<Policy>] = [:]
  private var countdowns = Countdowns()

  // MARK: Reading

  /// - Returns: false if the extension isn't about policies.
  mutating func read(_ item: Certificate.Extension) throws -> Bool {
    switch item.oid {
    case ExtensionID.certificatePolicies:
      for entry in try item.sequence().children {
        let isNew = listed.insert(try Self.policy(in: entry.children.first)).inserted
        guard isNew else { throw ASN1Error.invalidASN1Object(reason: "a policy is listed twice") }
      }
    case ExtensionID.policyMappings:
      for pair in try item.sequence().children {
        let issuerPolicy = try Self.policy(in: pair.children.first)
        let subjectPolicy = try Self.policy(in: pair.children.dropFirst().first)
        mappings[issuerPolicy, default: []].insert(subjectPolicy)
      }
    case ExtensionID.policyConstraints:
      let constraints = try item.sequence()
      countdowns.untilPolicyIsRequired = try Self.countdown(in: constraints[tag: 0])
      countdowns.untilMappingEnds = try Self.countdown(in: constraints[tag: 1])
    case ExtensionID.inhibitAnyPolicy:
      countdowns.untilWildcardEnds = try Self.countdown(in: DER.parse(item.value))
    default: return false
    }
    return true
  }

  private static func policy(in node: ASN1Node?) throws -> Policy {
    guard let node, node.identifier == .objectIdentifier else { throw ASN1Error.invalidASN1Object(reason: "no OID") }
    return node.bytes
  }

  /// Reads a number of certificates. If it is missing or negative, there is no limit, and the result is `Int.max`.
  private static func countdown(in node: ASN1Node?) throws -> Int {
    guard let node else { return .max }
    let number = try Int(derEncoded: node, withIdentifier: node.identifier)
    return number < 0 ? .max : number
  }

  // MARK: Checking a chain

  /// Whether a chain satisfies its policy constraints. The intermediate CAs are visited from the trusted end downwards.
  /// - Parameter chain: from a leaf to a trusted certificate. The trusted certificate's own policies don't count.
  static func areMet(in chain: [ParsedCertificate]) -> Bool {
    guard chain.count > 1 else { return true }
    var countdowns = Countdowns()
    // The policies that all certificates so far have in common, mapped to the OIDs that the next certificate must use.
    var common: Set = [wildcard]
    for authority in chain.dropFirst().dropLast().reversed() {
      let policies = authority.extensions.policies
      let allowsMapping = countdowns.untilMappingEnds > 0
      common = policies.shared(with: common, allowsWildcard: countdowns.untilWildcardEnds > 0 || authority.isSelfIssued)
      if !common.isEmpty, allowsMapping, policies.mapsWildcard { return false }
      // Replace each mapped policy with its equivalents, or drop it if mapping is no longer allowed.
      let mapped = policies.mappings.filter { common.contains($0.key) || common.contains(wildcard) }
      common.subtract(mapped.keys)
      if allowsMapping { common.formUnion(mapped.values.joined()) }
      countdowns.advance(past: authority)
    }
    let leaf = chain[0].extensions.policies
    // A policy is required if the CAs' countdown reaches 0 after counting the leaf, or if the leaf itself demands one.
    let isPolicyRequired = countdowns.untilPolicyIsRequired <= 1 || leaf.countdowns.untilPolicyIsRequired == 0
    guard isPolicyRequired else { return true }
    return !leaf.shared(with: common, allowsWildcard: countdowns.untilWildcardEnds > 0).isEmpty
  }

  /// True if a policy is mapped to or from `anyPolicy`, which the RFC forbids.
  private var mapsWildcard: Bool { mappings[Self.wildcard] != nil || mappings.values.joined().contains(Self.wildcard) }

  /// The policies that this certificate has in common with those above it.
  private func shared(with inherited: Set<Policy>, allowsWildcard: Bool) -> Set<Policy> {
    var shared = listed.subtracting([Self.wildcard])
    if !inherited.contains(Self.wildcard) { shared.formIntersection(inherited) }
    if allowsWildcard, listed.contains(Self.wildcard) { shared.formUnion(inherited) }
    return shared
  }
}
