import Foundation
import TestSupport
import Testing

/// Generated chains, with real etcd as the judge. The release tier also tries traits alone.
@Suite("Certificates that etcd judges", .needsOpenSSL)
struct CertificateJudgeTests {
  private static let isThorough = TestTier.current == .release

  /// Each batch of chains meets one of these sets of flags.
  private static let limits = [
    [],
    ["--peer-cert-allowed-cn", "other,node,nöde"],
    [],
    [
      "--peer-cert-allowed-hostname", "localhost,node.clients.example", "--client-cert-allowed-hostname",
      "127.0.0.1,a.example",
    ],
  ]

  @Test(
    "etch admits the chains that etcd admits, and no others",
    .timeLimit(.minutes(TestTier.count(merge: 5, release: 15))))
  func sameVerdicts() async throws {
    // Go's rules have become stricter since etcd 3.5.1.
    try Peers.need(RealEtcd.latest != .v35, orElse: RealEtcd.Release.newest.missing)
    var random = SeededGenerator(seed: TestSeed.make())
    var chains = Self.isThorough ? TestTier.draw(30, from: TestChain.withSingleTraits().map(\.chain)) : []
    for _ in 0..<TestTier.count(merge: 20) {
      chains.append(TestChain(number: chains.count + 1, using: &random))
    }
    var tally: [String: Int] = [:]
    let size = Self.isThorough ? 25 : 10
    for start in stride(from: 0, to: chains.count, by: size) {
      let plain = TestChain(number: 0xfffe, intermediates: 1)
      let batch = [plain] + chains.dropFirst(start).prefix(size)
      let (files, limits) = (try ChainTrial.Files(batch), Self.limits.randomElement(using: &random)!)
      let theirs = try await ChainTrial(RealEtcd.latest, files, allowing: limits)
      let ours = try await ChainTrial(.etch, files, allowing: limits)
      for (index, chain) in batch.enumerated() {
        for role in ChainTrial.Role.allCases {
          let expected = try await theirs.admits(index, as: role, dialling: chain.host)
          let actual = try await ours.admits(index, as: role, dialling: chain.host)
          if index == 0 {
            try #require(expected == true && actual == true, "the plain chain as \(role)")
            continue
          }
          var outcome = expected.map { $0 ? "admitted by both" : "refused by both" } ?? "could not be shown"
          if expected != actual {
            // The only difference: etcd doesn't read its revocation list when it dials, and etch does.
            let isKnown = actual == false && role == .dialledPeer && files.chains[index].showsRevoked
            outcome =
              isKnown
              ? "revoked, and refused by etch alone" : "\(actual == true ? "ADMITTED" : "REFUSED") by etch alone"
            #expect(isKnown, "\(role), \(outcome): \(chain) \(limits)")
          }
          tally["\(role), \(outcome)", default: 0] += 1
        }
      }
    }
    print("\(chains.count) chains, judged by \(RealEtcd.latest):")
    for (outcome, count) in tally.sorted(by: <) { print("  \(outcome): \(count)") }
  }
}
