import Foundation
import TestSupport
import Testing

@testable import Keyspace

@Suite("Ranges for prefixes")
struct KeyRangeTests {
  @Test(
    "A prefix's range ends at the first key after the prefix",
    arguments: [
      ("a", [UInt8(ascii: "b")]), ("/app/", Array("/app0".utf8)), ("", [0]),
    ])
  func prefixEnd(prefix: String, end: [UInt8]) {
    #expect(Array(KeyRange.end(ofPrefix: prefix.data)) == end)
  }

  @Test("The range of a prefix of only 0xff bytes includes all later keys")
  func highPrefix() {
    #expect(Array(KeyRange.end(ofPrefix: Data([0x61, 0xff, 0xff]))) == [0x62])
    #expect(Array(KeyRange.end(ofPrefix: Data([0xff, 0xff]))) == [0])
    #expect(KeyRange(prefix: Data()) == .all)
  }
}
