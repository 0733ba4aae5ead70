import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Keyspace

@Suite(.timeLimit(.minutes(2)))
struct PageRangesTests {
  @Test("Pages cover a range exactly, and make etcd count each key only a few times", arguments: 0..<5)
  func pageRanges(shape: Int) {
    var random = SeededGenerator(seed: TestSeed.make())
    let keys = Set(
      (0..<20_000).map { number -> Data in
        switch shape {
        case 0: "/a/\(100_000 + number)".data
        case 1: "/a/k\(number)".data
        case 2: "/a/\(["pods", "events", "secrets"][number % 3])/ns-\(number % 47)/\(random.next())".data
        case 3: "/a/".data + withUnsafeBytes(of: random.next()) { Data($0) }
        default: "/a/".data + (0..<number % 12).map { _ in [0, 1, 0xfe, 0xff].randomElement(using: &random)! }
        }
      }
    ).sorted { $0.lexicographicallyPrecedes($1) }
    func position(of key: Data) -> Int {
      var (low, high) = (0, keys.count)
      while low < high {
        if keys[(low + high) / 2].lexicographicallyPrecedes(key) {
          low = (low + high) / 2 + 1
        } else {
          high = (low + high) / 2
        }
      }
      return low
    }
    for whole in [KeyRange(prefix: "/a/".data), .all] {
      var ranges = PageRanges(whole)
      var (read, counted, calls) = (0, 0, 0)
      while !ranges.isAtEnd {
        let (low, high) = (
          position(of: ranges.next.key), ranges.next.end == Data([0]) ? keys.count : position(of: ranges.next.end)
        )
        guard low == read, high >= low else { return #expect(Bool(false), "\(ranges.next) follows \(read) keys") }
        let page = keys[low..<high].prefix(100).map { KeyValue($0, Data()) }
        ranges.move(
          past: .with { ($0.kvs, $0.count, $0.more) = (page, Int64(high - low), high - low > 100) }, reach: 100)
        (read, counted, calls) = (read + page.count, counted + high - low, calls + 1)
      }
      #expect(read == keys.count)
      // Without bounds, each key would be counted up to 100 times.
      #expect(counted < 15 * keys.count)
      #expect(calls < 4 * keys.count / 100)
    }
  }

  @Test("Keys out of order, or outside the range that was asked for, crash no scan")
  func unexpectedPages() {
    var random = SeededGenerator(seed: TestSeed.make())
    let keys = ["/a", "/a/", "/a/1", "/a/10", "/a/19/x/1", "/a/19/x/2", "/a/2"].map { KeyValue($0.data, Data()) }
    for _ in 0..<300 {
      var ranges = PageRanges(KeyRange(prefix: "/a".data))
      for _ in 0..<10 where !ranges.isAtEnd {
        let page = Array(keys.shuffled(using: &random).prefix(.random(in: 0...2, using: &random)))
        ranges.move(past: .with { ($0.kvs, $0.count, $0.more) = (page, 99, .random(using: &random)) }, reach: 2)
        #expect(!"/b".data.lexicographicallyPrecedes(ranges.next.end))
      }
    }
  }
}
