import TestSupport
import Testing

@testable import Simulation

/// A few runs of the simulation. `swift run -c release Simulation 0..<20000` runs thousands, and `swift run Simulation
/// SEED` prints the log of one.
@Suite struct TrialTests {
  private static let seeds = { first in (0..<TestTier.count(everyday: 1, merge: 20)).map { first &+ UInt64($0) } }(
    TestSeed.make())

  @Test(arguments: seeds)
  func `A cluster keeps etcd's guarantees under random faults`(seed: UInt64) {
    expectNoViolation { Trial(seed: seed, keepsLog: $0) }
  }

  /// Watches that were requested forever (80, 366, 496), a node whose disk had failed during a snapshot and whose error
  /// had no remedy (1930), a log with a gap before its last batch (32265), and new members that couldn't open their own
  /// data folder (302814, 312975). These runs were found before the simulation had leases and the last four faults.
  @Test(arguments: TestTier.sample([80, 366, 496, 1930, 32265, 302814, 312975] as [UInt64], every: 4))
  func `Runs that found bugs in the past pass now`(seed: UInt64) {
    expectNoViolation {
      Trial(seed: seed, leaseHolderCount: 0, faults: Fault.allCases.dropLast(4), keepsLog: $0)
    }
  }

  private func expectNoViolation(in makeTrial: (_ keepsLog: Bool) -> Trial) {
    guard let violation = makeTrial(false).run() else { return }
    let again = makeTrial(true)
    _ = again.run()
    Issue.record("\(violation)\n\n\(again.world.logLines.suffix(60).joined(separator: "\n"))")
  }

  @Test func `The same seed produces the same run`() {
    func logLines() -> [String] {
      let trial = Trial(seed: 4, keepsLog: true)
      _ = trial.run()
      return trial.world.logLines
    }
    #expect(logLines() == logLines())
  }
}
