import Foundation
import TestSupport
import Testing

/// The seed in a report, as `ETCH_TEST_SEED`, repeats its session first;
/// calls that the shell sends at once may arrive in another order.
@Suite("The judge", .timeLimit(.minutes(60)))
struct JudgeTests {
  @Test("In random sessions, every command is right, or says truly how far it came")
  func sessions() async throws {
    let count = UInt64(TestTier.count(everyday: 30, merge: 200))
    let (first, folder) = (TestSeed.make(), TemporaryFolder())
    var outcomes: [String: Int] = [:]
    var violations = 0
    for seed in first..<first + count where violations < 5 {
      var judge = try await Judge(seed: seed, folder: folder)
      do { try await judge.run(lineCount: 12) } catch let violation as Judge.Violation {
        Issue.record("\(violation)")
        violations += 1
      }
      outcomes.merge(judge.outcomes, uniquingKeysWith: +)
    }
    print("\(count) sessions: " + outcomes.sorted { $0.key < $1.key }.map { "\($0) \($1)" }.joined(separator: ", "))
    for outcome in ["mv done", "undo done", "undo failed", "revert done", "log done"] {
      #expect(outcomes[outcome, default: 0] > 0, "\(outcome)")
    }
  }
}
