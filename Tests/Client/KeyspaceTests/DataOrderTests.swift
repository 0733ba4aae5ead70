import EtcdServer
import Foundation
import Testing

@testable import Keyspace

@Suite(.timeLimit(.minutes(2)))
struct DataOrderTests {
  @Test("Keys compare as their bytes do")
  func order() {
    let keys: [[UInt8]] = [[], [0], [0, 0], [1], [1, 0xff], [0x80], Array(repeating: 1, count: 40)]
    for one in keys {
      for other in keys {
        // Slices don't begin at index 0.
        let (first, second) = (Data([9] + one).dropFirst(), Data(other))
        #expect(first.lexicographicallyPrecedes(second) == one.lexicographicallyPrecedes(other))
        #expect(first.starts(with: second) == one.starts(with: other))
      }
    }
  }
}
