import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Keyspace

@Suite("Writes that are held back", .timeLimit(.minutes(5)))
struct OverlayTests {
  @Test("Keys stay in order across insertions and removals")
  func sortedKeys() {
    var random = SeededGenerator(seed: TestSeed.make())
    var keys = SortedKeys()
    let all = (1000..<4000).map { "\($0)".data }
    for key in all.shuffled(using: &random) { keys.insert(key) }
    for key in all[500..<1500].shuffled(using: &random) { keys.remove(key) }
    let kept = Array(all[..<500] + all[1500...])
    #expect(Array(keys.all) == kept)
    let prefixes = ["", "0", "1", "20", "25", "3", "399", "5"].map { KeyRange(prefix: $0.data) }
    for range in prefixes + stride(from: 0, to: all.count, by: 97).map({ KeyRange(key: all[$0]) }) {
      #expect(keys[range] == kept.filter(range.contains))
    }
  }
}
