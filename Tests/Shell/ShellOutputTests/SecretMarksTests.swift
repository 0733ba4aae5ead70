import Foundation
import ShellLanguage
import TestSupport
import Testing

@testable import ShellOutput

@Suite(.timeLimit(.minutes(5)))
struct SecretMarksTests {
  @Test("A key inherits the strongest mark of its other ancestors, in any order of marks and links")
  func inheritance() {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<200 {
      var marks = SecretMarks()
      var sources: [UInt8: Set<UInt8>] = [:]
      for _ in 0..<20 {
        let (key, source) = (UInt8.random(in: 0..<8, using: &random), UInt8.random(in: 0..<8, using: &random))
        if Int.random(in: 0..<3, using: &random) == 0 {
          marks.mark([key], on: [.appearance, .token, .name, .variable].randomElement(using: &random)!)
        } else {
          marks.link([key], to: [[source]], copying: nil)
          sources[key, default: []].insert(source)
        }
        for key in UInt8(0)..<8 {
          var ancestors: Set = [key]
          for _ in 0..<8 { ancestors.formUnion(ancestors.flatMap { sources[$0] ?? [] }) }
          let expected = ancestors.subtracting([key]).map { marks.evidence(at: [$0]) }.max() ?? .none
          #expect(marks.inheritedEvidence(for: Data(), at: [key]) == expected)
        }
      }
    }
  }
}
