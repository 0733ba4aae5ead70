import Foundation
import TestSupport

/// A chain of certificates from a leaf to a root. It is sound until traits change it.
struct TestChain: CustomStringConvertible {
  /// The leaf first. Each certificate is signed by the next, and the root by itself.
  var path: [CertificateDraft]
  /// Second certificates for the same authority, by its place in the path. They stand before the original in each file.
  var twins: [(index: Int, change: (inout CertificateDraft) -> Void)] = []
  /// Changes that are made after the certificates were linked.
  var lateChanges: [(index: Int, change: (inout CertificateDraft) -> Void)] = []
  /// The host that clients dial.
  var host = "localhost"
  /// The places of certificates that Go can't read. etcd doesn't start if it is told to trust one.
  private(set) var unreadable: [Int] = []
  private(set) var traits: [String] = []

  init(number: Int, intermediates: Int) {
    let names = ["node"] + (0..<intermediates).map { "intermediate \($0 + 1)" } + ["root"]
    path = names.enumerated().map { CertificateDraft($1, number: $0, ofChain: number) }
    path[0].set(X509Item.usages, X509Item.usages(1, 2))
    path[0].set(X509Item.names, X509Item.names(besides: []))
    for index in path.indices.dropFirst() {
      path[index].set(X509Item.basic, critical: true, Encoded.sequence(Encoded.flag(true)))
      path[index].set(X509Item.keyUsage, critical: true, Encoded.item(3, [1, 0b110]))
    }
    (path[path.count - 1].isShown, path[path.count - 1].isTrusted) = (false, true)
  }

  /// A chain with up to three intermediates and four traits. Most traits are harmless alone, or few chains would pass.
  init(number: Int, using random: inout SeededGenerator) {
    repeat {
      self.init(number: number, intermediates: [0, 1, 1, 2, 3].randomElement(using: &random)!)
      for _ in 0..<Int.random(in: 1...4, using: &random) {
        let index = path.indices.randomElement(using: &random)!
        let (place, isHarmless) = (place(of: index), Int.random(in: 0..<5, using: &random) > 0)
        let fitting = ChainTrait.all.filter { $0.places.contains(place) && $0.refusedAt.contains(place) != isHarmless }
        apply(fitting.randomElement(using: &random)!, at: index)
      }
    } while !canBeJudged
  }

  /// Each trait alone, in each of its places, in a chain with one intermediate.
  static func withSingleTraits() -> [(trait: ChainTrait, place: ChainTrait.Places, chain: TestChain)] {
    let places: [ChainTrait.Places] = [.leaf, .intermediate, .root]
    let all = ChainTrait.all.flatMap { trait in (0..<3).filter { trait.places.contains(places[$0]) }.map { (trait, $0) }
    }
    return all.enumerated().map { number, single in
      var chain = TestChain(number: number, intermediates: 1)
      chain.apply(single.0, at: single.1)
      return (single.0, places[single.1], chain)
    }
  }

  var canBeJudged: Bool { !unreadable.contains { path[$0].isTrusted } }
  var description: String { "\(path.count) certificates; " + traits.joined(separator: "; ") }

  private func place(of index: Int) -> ChainTrait.Places {
    index == 0 ? .leaf : index == path.count - 1 ? .root : .intermediate
  }

  private mutating func apply(_ trait: ChainTrait, at index: Int) {
    trait.change(&self, index)
    traits.append("\(index): \(trait.name)")
    if trait.isUnreadable { unreadable.append(index) }
  }

  /// The certificates in DER, by the file that they go into.
  struct Signed {
    /// The leaf first.
    var shown: [[UInt8]] = []
    var trusted: [[UInt8]] = []
    var revokedSerials: [[UInt8]] = []
    var showsRevoked = false
    var keyFile: String
  }

  func signed() throws -> Signed {
    var path = path
    for index in path.indices {
      let issuer = path[min(index + 1, path.count - 1)]
      (path[index].issuer, path[index].signer) = (issuer.subject, issuer.key)
    }
    for (index, change) in lateChanges { change(&path[index]) }
    let copies = twins.map { index, change in
      var twin = path[index]
      twin.serial.append(1)
      change(&twin)
      return twin
    }
    var signed = Signed(keyFile: path[0].key.file)
    for draft in [path[0]] + copies + path.dropFirst() {
      let bytes = try draft.signed()
      if draft.isShown { signed.shown.append(bytes) }
      if draft.isTrusted { signed.trusted.append(bytes) }
      if draft.isRevoked { signed.revokedSerials.append(draft.serial) }
      if draft.isRevoked, draft.isShown { signed.showsRevoked = true }
    }
    return signed
  }

  /// A revocation list in DER, the only form that etcd reads today. Nobody checks its signature.
  static func revocationList(_ serials: [[UInt8]]) -> [UInt8] {
    let (now, algorithm) = (Encoded.time(Date()), Encoded.sequence(Encoded.oid("1.2.840.10045.4.3.2")))
    let entries = (serials + [[0x7f]]).map { Encoded.sequence(Encoded.item(2, $0), now) }
    let issuer = CertificateDraft("revoker", number: 0, ofChain: 0).subject
    let body = Encoded.sequence(Encoded.number(1), algorithm, issuer, now, Encoded.item(0x30, Array(entries.joined())))
    return Encoded.sequence(body, algorithm, Encoded.item(3, [0, 0]))
  }
}

/// The identifiers and values of extensions.
enum X509Item {
  static let keyUsage = "2.5.29.15"
  static let names = "2.5.29.17"
  static let basic = "2.5.29.19"
  static let constraints = "2.5.29.30"
  static let policies = "2.5.29.32"
  static let usages = "2.5.29.37"

  /// 1 is serverAuth, 2 clientAuth, 3 codeSigning.
  static func usages(_ numbers: Int...) -> [UInt8] {
    Encoded.item(0x30, numbers.flatMap { Encoded.oid("1.3.6.1.5.5.7.3.\($0)") })
  }

  static func email(_ text: String) -> [UInt8] { Encoded.text(0x81, text) }
  static func dns(_ text: String) -> [UInt8] { Encoded.text(0x82, text) }
  static func uri(_ text: String) -> [UInt8] { Encoded.text(0x86, text) }
  static func ip(_ bytes: UInt8...) -> [UInt8] { Encoded.item(0x87, bytes) }
  static let loopback = ip(127, 0, 0, 1)

  /// localhost and 127.0.0.1, and other names.
  static func names(besides others: [UInt8]) -> [UInt8] { Encoded.sequence(dns("localhost"), loopback, others) }

  static func constraints(permitting: [[UInt8]] = [], excluding: [[UInt8]] = []) -> [UInt8] {
    func subtrees(_ tag: UInt8, _ names: [[UInt8]]) -> [UInt8] {
      names.isEmpty ? [] : Encoded.item(tag, names.flatMap { Encoded.sequence($0) })
    }
    return Encoded.sequence(subtrees(0xa0, permitting), subtrees(0xa1, excluding))
  }

  static func policies(_ oids: String...) -> [UInt8] {
    Encoded.item(0x30, oids.flatMap { Encoded.sequence(Encoded.oid($0)) })
  }
}
