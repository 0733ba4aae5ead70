import EtcdAPI
import TestSupport
import Testing

@testable import EtcdClient

@Suite struct OddAddressTests {
  @Test("A combining mark after the colon makes the port invalid", arguments: ["\u{301}", "\u{200c}", "\u{fe0f}"])
  func markBeforePort(mark: String) {
    let error = #expect(throws: EtcdError.self) { try Endpoint("127.0.0.1:\(mark)2379") }
    #expect(error?.cause == "the port '\(mark)2379' is not a number from 1 to 65535")
  }

  @Test("No odd character crashes a parser of addresses")
  func survives() {
    var odd = OddText(seed: TestSeed.make())
    let samples =
      OddText.samples + ["https://user:p%41ss@a.example:1/", "ssh://user@[::1]:22", "*.example:1,10.0.0.0/8"]
    for _ in 0..<TestTier.count(everyday: 100, merge: 500) {
      for sample in samples {
        let text = odd.string(from: sample)
        _ = try? Endpoint(text)
        _ = try? EtcdURL(text)
        _ = try? InitialCluster(text)
        _ = try? ProxyRules { _ in text }.proxy(for: .host("a.example", port: 1))
      }
    }
  }
}
