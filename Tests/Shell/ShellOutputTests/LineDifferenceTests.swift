import Foundation
import TestSupport
import Testing

@testable import ShellOutput

@Suite(.timeLimit(.minutes(5)))
struct LineDifferenceTests {
  @Test("Applying a difference to the old text gives the new one")
  func lines() {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<500 {
      func text() -> [Data] {
        (0..<Int.random(in: 1...30, using: &random)).map { _ in Data([UInt8.random(in: 97...100, using: &random)]) }
      }
      let old = text()
      var new = Bool.random(using: &random) ? text() : old
      new[Int.random(in: new.indices, using: &random)] = "new".data
      let newline = "\n".data
      let difference = LineDifference.lines(
        from: Data(old.joined(separator: newline)), to: Data(new.joined(separator: newline)))
      var rebuilt: [Data] = []
      var position = 0
      for line in difference {
        switch line {
        case .kept(let text):
          #expect(old[position] == text)
          rebuilt.append(text)
          position += 1
        case .removed(let text):
          #expect(old[position] == text)
          position += 1
        case .added(let text): rebuilt.append(text)
        case .skipped(let toOld, let toNew):
          rebuilt += old[position..<(toOld - 1)]
          position = toOld - 1
          #expect(rebuilt.count == toNew - 1)
        }
      }
      rebuilt += old[position...]
      #expect(rebuilt == new)
    }
  }
}
