import Foundation
import TestSupport
import Testing

@Suite struct SimulationTests {
  static let seeds: Range<UInt64> = {
    let first = TestSeed.make()
    return first..<first + UInt64(TestTier.count(everyday: 3, merge: 40))
  }()

  @Test(arguments: seeds)
  func `Raft keeps its guarantees under random faults, and members agree afterwards`(seed: UInt64) throws {
    var cluster = try SimulatedCluster(5, initialMembers: [3, 5, 1][Int(seed % 3)], seed: seed)
    do {
      for _ in 0..<30_000 { try cluster.step() }
      try cluster.heal()
    } catch {
      Issue.record("seed \(seed): \(error)\nafter \(cluster.summary)\n\(cluster)")
    }
  }
}
