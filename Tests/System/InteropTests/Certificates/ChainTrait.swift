import Foundation
import TestSupport

/// One way in which a chain can differ from a plain one.
///
/// Each trait records etcd's verdict on a server for `localhost` whose chain has only this trait. `CertificateJudgeTests` asks
/// etcd itself, in all roles, and about combinations.
struct ChainTrait: Sendable {
  struct Places: OptionSet, Sendable {
    let rawValue: Int
    static let leaf = Places(rawValue: 1)
    static let intermediate = Places(rawValue: 2)
    static let root = Places(rawValue: 4)
    static let shown: Places = [.leaf, .intermediate]
    static let authorities: Places = [.intermediate, .root]
    static let all: Places = [.leaf, .intermediate, .root]
  }

  let name: String
  let places: Places
  var refusedAt: Places = []
  /// A part of etch's refusal.
  var cause = ""
  var isUnreadable = false
  /// Gets the place in the chain's path.
  let change: @Sendable (inout TestChain, Int) -> Void

  private init(
    _ name: String, at places: Places = .all, chain change: @escaping @Sendable (inout TestChain, Int) -> Void
  ) {
    self.name = name
    self.places = places
    self.change = change
  }

  private init(_ name: String, at places: Places = .all, _ change: @escaping @Sendable (inout CertificateDraft) -> Void)
  {
    self.init(name, at: places, chain: { change(&$0.path[$1]) })
  }

  /// A trait that replaces or removes an extension.
  private init(_ name: String, at places: Places = .all, _ oid: String, critical: Bool? = nil, _ value: [UInt8]?) {
    self.init(name, at: places) { $0.set(oid, critical: critical, value) }
  }

  private func refused(at places: Places = .all, _ cause: String) -> Self {
    var trait = self
    (trait.refusedAt, trait.cause) = (places, cause)
    return trait
  }

  private func unreadable(_ cause: String) -> Self {
    var trait = refused(cause)
    trait.isUnreadable = true
    return trait
  }

  static let all = [trust, authorities, usages, dates, algorithms, names, constraints, policies, forms].flatMap { $0 }

  private typealias X = X509Item
  private typealias E = Encoded

  private static let trust: [Self] = [
    Self("nothing unusual", at: .leaf) { _ in },
    Self("shown", at: .root) { $0.isShown = true },
    Self("not shown", at: .intermediate) { $0.isShown = false }.refused(
      "is signed by 'intermediate 1', which is not trusted"),
    Self("not trusted", at: .root) { $0.isTrusted = false }.refused("is signed by 'root', which is not trusted here"),
    Self("shown, but not trusted", at: .root) { ($0.isShown, $0.isTrusted) = (true, false) }
      .refused("'intermediate 1' is signed by 'root', which is not trusted here"),
    Self("trusted as well", at: .shown) { $0.isTrusted = true },
    Self(
      "trusted alone", at: .shown, chain: { for index in $0.path.indices { $0.path[index].isTrusted = index == $1 } }),
    Self(
      "self-signed and trusted", at: .leaf,
      chain: { chain, _ in
        chain.path[0].isTrusted = true
        chain.lateChanges.append((0, { ($0.issuer, $0.signer) = ($0.subject, $0.key) }))
      }),
    Self("forged") { $0.isForged = true }.refused(
      at: .shown, "local CA certificate with that name has a different key"),
    Self("revoked") { $0.isRevoked = true }.refused(at: .shown, "is revoked (serial 01"),
    Self("revoked and shown", at: .root) { ($0.isRevoked, $0.isShown) = (true, true) }.refused("'root' is revoked"),
    Self("an expired twin", at: .authorities, chain: { $0.twins.append(($1, { $0.notAfter = Date() - 3600 })) }),
    Self(
      "a twin with another key", at: .authorities, chain: { $0.twins.append(($1, { $0.key = TestKey(number: 9) })) }),
    Self("a revoked twin", at: .authorities, chain: { $0.twins.append(($1, { $0.isRevoked = true })) })
      .refused(at: .intermediate, "is revoked"),
    Self(
      "a twin from an unknown authority", at: .authorities,
      chain: { chain, index in
        let other = CertificateDraft("other", number: 9, ofChain: 0xffff)
        chain.twins.append(
          (index, { ($0.issuer, $0.signer, $0.isShown, $0.isTrusted) = (other.subject, other.key, true, false) }))
      }),
    Self("named like its issuer", at: .shown, chain: { $0.path[$1].commonName = $0.path[$1 + 1].commonName }),
    Self(
      "its issuer's name in capitals", at: .shown,
      chain: { chain, index in
        let swap = { (name: [UInt8]) in name.replacing("chain".utf8, with: "CHAIN".utf8) }
        chain.lateChanges.append((index, { $0.issuer = swap($0.issuer) }))
      }
    ).refused("which is not trusted here"),
  ]

  private static let authorities: [Self] = [
    Self("no basic constraints", at: .authorities, X.basic, nil).refused("it lacks CA:TRUE"),
    Self("CA:FALSE", X.basic, critical: true, E.sequence()).refused(at: .authorities, "it lacks CA:TRUE"),
    Self("CA:FALSE without key usages", at: .authorities) {
      $0.set(X.basic, E.sequence())
      $0.set(X.keyUsage, nil)
    }.refused("it lacks CA:TRUE"),
    Self("CA:FALSE spelled out", X.basic, E.sequence(E.flag(false))).refused(at: .authorities, "it lacks CA:TRUE"),
    Self("a path length without CA:TRUE", at: .leaf, X.basic, E.sequence(E.number(0))),
    Self("CA:TRUE", at: .leaf, X.basic, E.sequence(E.flag(true))),
    Self("path length 0", at: .authorities, X.basic, E.sequence(E.flag(true), E.number(0)))
      .refused(at: .root, "allows 0 intermediate CAs below it, but the chain has 1"),
    Self("path length 1", at: .authorities, X.basic, E.sequence(E.flag(true), E.number(1))),
    Self("version 1", at: .authorities) { $0.version = 1 }.refused(at: .intermediate, "it lacks CA:TRUE"),
    Self("version 1", at: .leaf) { $0.version = 1 }.refused("is valid for no host"),
    Self("version 2", at: .authorities) { $0.version = 2 }.refused(at: .intermediate, "it lacks CA:TRUE"),
    Self("no key usages", at: .authorities, X.keyUsage, nil),
    Self("digitalSignature alone", X.keyUsage, critical: true, E.item(3, [7, 0x80]))
      .refused(at: .authorities, "it lacks the key usage keyCertSign"),
    Self("keyEncipherment alone", at: .leaf, X.keyUsage, E.item(3, [5, 0x20])),
    Self("key usages with unused bits", X.keyUsage, E.item(3, [0, 0x86, 0])),
  ]

  private static let usages: [Self] = [
    Self("serverAuth alone", X.usages, X.usages(1)),
    Self("clientAuth alone", X.usages, X.usages(2)).refused("lacks the extended key usage serverAuth"),
    Self("codeSigning alone", X.usages, X.usages(3)).refused("lacks the extended key usage serverAuth"),
    Self("both usages, critical", X.usages, critical: true, X.usages(2, 1)),
    Self("a usage twice", X.usages, X.usages(1, 1, 2)),
    Self("any usage", X.usages, E.sequence(E.oid("2.5.29.37.0"))),
    Self("no extended key usages", at: .leaf, X.usages, nil),
  ]

  private static let dates: [Self] = [
    Self("expired") { $0.notAfter = Date() - 3600 }.refused("expired on"),
    Self("not yet valid") { $0.notBefore = Date() + 7200 }.refused("is not valid until"),
    Self("valid until 9999") { $0.notAfter = Date(timeIntervalSince1970: 253_402_300_799) },
    Self("valid since 1960") { $0.notBefore = Date(timeIntervalSince1970: -300_000_000) },
  ]

  /// Gives the certificate's signer an RSA key.
  private static func rsa(_ name: String, _ change: @escaping @Sendable (inout CertificateDraft) -> Void) -> Self {
    Self(
      name,
      chain: { chain, index in
        chain.path[min(index + 1, chain.path.count - 1)].key.kind = .rsa2048
        change(&chain.path[index])
      })
  }

  private static let algorithms: [Self] =
    [TestKey.Kind.p384, .p521, .ed25519, .rsa1024, .rsa2048].map { kind in Self("key \(kind)") { $0.key.kind = kind } }
    + [
      Self("key rsa768") { $0.key.kind = .rsa768 }.refused("has an RSA key of only 768 bits"),
      Self("key p224", at: .authorities) { $0.key.kind = .p224 },
      Self("key secp256k1", at: .intermediate) { $0.key.kind = .secp256k1 }.unreadable("an unknown elliptic curve"),
      Self(
        "forged under P-224", at: .shown, chain: { ($0.path[$1].isForged, $0.path[$1 + 1].key.kind) = (true, .p224) }
      )
      .refused("has a different key"),
      Self("SHA-384") { $0.hash = .sha384 },
      Self("SHA-1") { $0.hash = .sha1 }.refused(at: .shown, "is signed with SHA-1"),
      Self("SHA-224") { $0.hash = .sha224 }.refused(at: .shown, "is signed with SHA-224"),
      rsa("RSA with SHA-512") { $0.hash = .sha512 },
      rsa("RSA with SHA-1") { $0.hash = .sha1 }.refused(at: .shown, "is signed with SHA-1"),
      rsa("RSA with MD5") { $0.hash = .md5 }.refused(at: .shown, "is signed with MD5"),
      rsa("RSA-PSS") { $0.pssSalt = 32 },
      rsa("RSA-PSS, forged") { ($0.pssSalt, $0.isForged) = (32, true) }.refused(at: .shown, "has a different key"),
      rsa("RSA-PSS with a short salt") { $0.pssSalt = 21 }.refused(at: .shown, "an algorithm that etcd doesn't accept"),
    ]

  /// Names other than localhost come with 127.0.0.1, so that no peer port asks DNS about them.
  private static func named(_ name: String, _ names: [UInt8]...) -> Self {
    Self(name, at: .leaf, X.names, E.item(0x30, Array(names.joined())))
  }

  private static let names: [Self] =
    [
      Self("dialled by address", at: .leaf, chain: { chain, _ in chain.host = "127.0.0.1" }),
      named("only the name", X.dns("localhost")),
      named("the name in capitals", X.dns("LocalHost"), X.loopback),
      named("only the address", X.loopback).refused("is valid for 127.0.0.1, not for 'localhost'"),
      named("only another address", X.ip(127, 9, 9, 9)).refused("is valid for 127.9.9.9, not for 'localhost'"),
      named("the address in IPv6", X.dns("localhost"), X.ip(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 127, 0, 0, 1)),
      named("only an address of e-mail", X.email("a@b.example")).refused("is valid for no host"),
      Self("localhost only as the common name", at: .leaf) {
        $0.commonName = E.text(0x0c, "localhost")
        $0.set(X.names, nil)
      }.refused("is valid for no host"),
      Self("critical names", at: .leaf, X.names, critical: true, X.names(besides: [])),
      Self("names", at: .intermediate, X.names, E.sequence(X.dns("ca.example"))),
      named(
        "a principal's name", X.dns("localhost"),
        E.item(0xa0, E.oid("1.3.6.1.4.1.311.20.2.3") + E.item(0xa0, E.text(0x0c, "a@b")))),
      Self("another common name", at: .leaf) { $0.commonName = E.text(0x0c, "stranger") },
      Self("a common name in UTF-16", at: .leaf) {
        $0.commonName = E.item(0x1e, "nöde".utf16.flatMap { [0, UInt8($0)] })
      },
      Self("a common name in Latin-1", at: .leaf) { $0.commonName = E.item(0x14, "nöde".utf16.map(UInt8.init)) },
      Self("a common name that only looks alike", at: .leaf) { $0.commonName = E.text(0x0c, "no\u{308}de") },
    ]
    + [
      "elsewhere.example", "local*", "*", "localhost.", "localhost\0.example", "*.clients.example", "*.example",
      "node.clients.example",
    ]
    .map { named("the name \($0.debugDescription)", X.dns($0), X.loopback).refused("not for 'localhost'") }

  /// Gives an authority constraints, and the leaf one more name.
  private static func constrained(
    _ name: String, permitting: [[UInt8]] = [], excluding: [[UInt8]] = [], critical: Bool? = true, leaf: [UInt8]? = nil
  ) -> Self {
    Self(
      name, at: .authorities,
      chain: { chain, index in
        chain.path[index].set(
          X.constraints, critical: critical, X.constraints(permitting: permitting, excluding: excluding))
        if let leaf { chain.path[0].set(X.names, X.names(besides: leaf)) }
      })
  }

  private static let constraints: [Self] = {
    let local = X.dns("localhost")
    let directory = E.item(0xa4, CertificateDraft("elsewhere", number: 0, ofChain: 0).subject)
    return [
      constrained("permits the name", permitting: [X.dns("LOCALHOST")]),
      constrained("permits the domain", permitting: [local, X.dns("example")], leaf: X.dns("*.a.example")),
      constrained("permits all names", permitting: [X.dns("")]),
      constrained("permits the network", permitting: [X.ip(127, 0, 0, 0, 255, 0, 0, 0)]),
      constrained("excludes another network", excluding: [X.ip(10, 0, 0, 0, 255, 128, 0, 0)]),
      constrained("excludes a domain that ends alike", excluding: [X.dns("host")]),
      constrained("permits the e-mail", permitting: [X.email("example")], leaf: X.email("a@b.example")),
      constrained("permits the mailbox", permitting: [X.email("a@B.example")], leaf: X.email("a@b.example")),
      constrained("permits the URI", permitting: [X.uri(".example")], leaf: X.uri("spiffe://a.example:1/b")),
      constrained("permits another directory", permitting: [directory], critical: nil),
      constrained("permits another directory, critically", permitting: [directory]).refused(
        "critical extension 2.5.29.30"),
    ]
      + [
        constrained("permits another name", permitting: [X.dns("example")], critical: nil),
        constrained("permits only subdomains", permitting: [X.dns(".localhost")]),
        constrained("permits one of two names", permitting: [local], leaf: X.dns("a.example")),
        constrained("excludes the name", excluding: [local]),
        constrained("excludes all names", excluding: [X.dns("")]),
        constrained("excludes a part of the wildcard", excluding: [X.dns("a.b.example")], leaf: X.dns("*.b.example")),
        constrained("permits another network", permitting: [X.ip(10, 0, 0, 0, 255, 0, 0, 0)]),
        constrained("permits only IPv6", permitting: [E.item(0x87, Array(repeating: 0, count: 32))]),
        constrained("excludes the network", excluding: [X.ip(127, 0, 0, 0, 255, 255, 255, 254)]),
        constrained("permits another mailbox", permitting: [X.email("A@b.example")], leaf: X.email("a@b.example")),
        constrained("excludes the URI", excluding: [X.uri("example")], leaf: X.uri("https://u@a.example/")),
        constrained("constrains a URI without a host", excluding: [X.dns("example")], leaf: X.uri("urn:a:b")),
        constrained("constrains a name with an empty label", excluding: [X.dns("other")], leaf: X.dns("a..example")),
      ].map { $0.refused("which the name constraints of") }
  }()

  private static let policies: [Self] = {
    let (one, two, any) = ("1.2.3.1", "1.2.3.2", "2.5.29.32.0")
    /// The authority requires a policy at once, and the certificates below it have another.
    func required(_ name: String, _ own: String, below: String?, _ more: (String, [UInt8])? = nil) -> Self {
      Self(
        name, at: .authorities,
        chain: { chain, index in
          for lower in 0..<index { chain.path[lower].set(X.policies, below.map { X.policies($0) }) }
          for upper in index..<chain.path.count { chain.path[upper].set(X.policies, X.policies(own)) }
          chain.path[index].set("2.5.29.36", critical: true, E.sequence(E.item(0x80, [0])))
          if let more { chain.path[index].set(more.0, critical: true, more.1) }
        })
    }
    func mapping(_ from: String, _ to: String) -> (String, [UInt8]) {
      ("2.5.29.33", E.sequence(E.sequence(E.oid(from), E.oid(to))))
    }
    return [
      Self("a critical policy", X.policies, critical: true, X.policies(one)),
      Self(
        "a policy that is a UUID", X.policies,
        E.sequence(E.sequence(E.item(6, [0x69] + repeatElement(0x83, count: 18) + [1])))),
      required("requires the policy", one, below: one),
      required("requires any policy", any, below: two),
      required("requires a policy, and gets any", one, below: any),
      required("maps the policy", one, below: two, mapping(one, two)),
    ]
      + [
        required("requires a policy, and gets none", one, below: nil),
        required("requires another policy", one, below: two),
        required("maps the policy away", one, below: one, mapping(one, two)),
        required("maps any policy", any, below: two, mapping(any, two)),
        required("forbids any policy", one, below: any, ("2.5.29.54", E.number(0))),
      ].map { $0.refused(at: .intermediate, "lacks a certificate policy") }
      + [
        Self("requires a policy after one more", at: .shown, "2.5.29.36", E.sequence(E.item(0x80, [1])))
          .refused(at: .intermediate, "lacks a certificate policy"),
        Self("requires a policy after two more", at: .shown, "2.5.29.36", E.sequence(E.item(0x80, [2]))),
      ]
  }()

  private static let forms: [Self] =
    [
      Self("an unknown extension", "1.2.3.4", E.null),
      Self("an unknown extension, said not to be critical", "1.2.3.4", critical: false, E.null),
      Self("an unknown critical extension", "1.2.3.4", critical: true, E.null).refused(
        "has the critical extension 1.2.3.4"),
      Self("a critical Netscape type", "2.16.840.1.113730.1.1", critical: true, E.item(3, [0, 0xff])).refused(
        "critical extension"),
      Self(
        "critical places of revocation lists", "2.5.29.31", critical: true,
        E.sequence(E.sequence(E.item(0xa0, E.item(0xa0, X.uri("x:y")))))),
      Self("a key identifier", "2.5.29.14", E.item(4, [1])),
      Self("another issuer's key identifier", "2.5.29.35", E.sequence(E.item(0x80, [2]))),
      Self("a unique ID") { $0.hasUniqueID = true },
      Self("a long serial number") { $0.serial += repeatElement(7, count: 24) },
      Self("a negative serial number", at: .shown) { $0.serial[0] = 0x81 }.unreadable("has a negative serial number"),
      Self("an underscore in a PrintableString", at: .leaf) { $0.commonName = E.text(0x13, "a_b") }.unreadable(
        "isn't valid text"),
      Self("an extension twice", at: .shown) { $0.extensions += [("1.2.3.5", nil, E.null), ("1.2.3.5", nil, E.null)] }
        .unreadable("has the extension 1.2.3.5 twice"),
    ]
    + [
      Self("a critical key identifier", at: .shown, "2.5.29.14", critical: true, E.item(4, [1])),
      Self("a critical issuer's key identifier", at: .shown, "2.5.29.35", critical: true, E.sequence()),
      Self("usages that aren't a list", at: .shown, X.usages, E.null),
      Self("a policy twice", at: .shown, X.policies, X.policies("1.2.3.1", "1.2.3.1")),
      Self("an address of five bytes", at: .shown, X.names, X.names(besides: X.ip(1, 2, 3, 4, 5))),
      Self("a name outside ASCII", at: .shown, X.names, X.names(besides: X.dns("ö.example"))),
      Self("an address as a URI", at: .shown, X.names, X.names(besides: X.uri("10.0.0.1:2379"))),
      Self("a URI with a space in its host", at: .shown, X.names, X.names(besides: X.uri("https://a b/"))),
      Self("empty constraints", at: .intermediate, X.constraints, E.sequence()),
      Self(
        "a mask with a gap", at: .intermediate, X.constraints,
        X.constraints(excluding: [X.ip(10, 0, 0, 0, 255, 0, 255, 0)])),
    ].map { $0.unreadable("has an invalid extension") }
}
