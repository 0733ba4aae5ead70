import TestSupport
import Testing

@testable import Keyspace

@Suite(.timeLimit(.minutes(5)))
struct KeyTallyTests {
  @Test("A tally accounts for every key in any order, and names the first and last directories")
  func tally() {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<300 {
      let keys = Set(
        (0..<Int.random(in: 1...60, using: &random)).map { _ in
          String((0..<Int.random(in: 1...7, using: &random)).map { _ in "//ab-".randomElement(using: &random)! })
        }
      ).sorted()
      var tally = KeyTally()
      for key in keys.shuffled(using: &random) { tally.add(key.data) }
      let entries = tally.entries
      #expect(entries.count + min(tally.omittedKeyCount, 1) <= 7, "\(keys)")
      #expect(entries.map(\.count).reduce(tally.omittedKeyCount, +) == keys.count, "\(keys)")
      #expect(keys[0].data.starts(with: entries[0].name) && keys.last!.data.starts(with: entries.last!.name), "\(keys)")
      for entry in entries where entry.count > 1 {
        #expect(keys.count { $0.data.starts(with: entry.name) } == entry.count, "\(keys)")
      }
    }
  }
}
