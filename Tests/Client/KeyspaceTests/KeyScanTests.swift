import EtcdAPI
import EtcdServer
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellTestSupport

@Suite("A scan over a fast link", .timeLimit(.minutes(5)))
struct KeyScanTests {
  private static let numbered = (0..<1000).map { KeyValue("/a/\(10_000 + $0)".data, "v".data) }

  /// With small pages, on a link that is fast whatever the clock says.
  private static func scan(
    _ range: KeyRange = .all, on etcd: any Etcd, keysOnly: Bool = false, keysInPage: Int = 25,
    afterCompaction: (@Sendable () -> Void)? = nil
  ) -> KeyScan {
    var scan = KeyScan(range, on: etcd, keysOnly: keysOnly, firstLimit: keysInPage, afterCompaction: afterCompaction)
    scan.limits = KeyScan.Limits(keysInPage: keysInPage, bytesPerSecond: 0, trialBytes: 1, bytesInAnyPage: 10_000)
    return scan
  }

  private static func rest(of scan: inout KeyScan) async throws(EtcdError) -> [KeyValue] {
    var keys: [KeyValue] = []
    while let page = try await scan.next() { keys += page }
    return keys
  }

  private static func key(_ number: Int, shape: Int, _ random: inout SeededGenerator) -> Data {
    switch shape {
    case 0: "/a/\(100_000 + number)".data
    case 1: "/a/k\(number)".data
    case 2: "/a/dir-\(100 + number % 150)/key-\(number)".data
    case 3: "/a/\(String(random.next(), radix: 16))".data
    case 4: withUnsafeBytes(of: random.next()) { Data($0) }
    case 5: "/a/\(["pods", "events", "x"][number % 7 % 3])/ns-\(1000 / (1 + number % 300))/\(random.next())".data
    default: Data((0...number % 12).map { _ in [0, 1, 0xfe, 0xff].randomElement(using: &random)! })
    }
  }

  @Test(
    "returns what one request does, while others write and calls fail",
    arguments: TestTier.sample(Array(0..<7), every: 3), FarEtcd.Stream.allCases)
  func sameKeys(shape: Int, stream: FarEtcd.Stream) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let pairs = (0..<600).map { number in
      let key = Self.key(number, shape: number % 10 == 0 ? .random(in: 0..<7, using: &random) : shape, &random)
      return KeyValue(key, Data(repeating: 7, count: Int.random(in: 0..<200, using: &random) == 0 ? 1 << 20 : 3))
    }
    let node = try await EtcdNode.boot(with: pairs)
    for round in 0..<4 {
      let ends = (0..<2).map { _ in pairs.randomElement(using: &random)!.key }
      let range = [.all, KeyRange(from: ends[0]), KeyRange(key: ends[0], end: ends[1]), KeyRange(prefix: "/a/".data)][
        round]
      let (keysOnly, failing) = (Bool.random(using: &random), Int.random(in: 3..<60, using: &random))
      let hasFailed = Atomic(false)
      let etcd = FarEtcd(node, stream: stream) { _, etcd in
        let calls = etcd.counts.ranges + etcd.counts.parts
        _ = try await node.deleteRange(.with { $0.key = pairs[calls * 31 % pairs.count].key })
        _ = try await node.put(.with { $0.key = pairs[calls * 17 % pairs.count].key + [1] })
        if calls >= failing, !hasFailed.exchange(true, ordering: .relaxed) {
          throw EtcdError(.deadlineExceeded, "late")
        }
      }
      var scan = Self.scan(range, on: etcd, keysOnly: keysOnly, keysInPage: .random(in: 32...50, using: &random))
      if Bool.random(using: &random) { scan.limits.bytesInBulkPage = 3000 }
      let found = try await Self.rest(of: &scan)
      let whole = try await node.range(RangeRequest(range, at: scan.revision) { $0.keysOnly = keysOnly })
      let isSame = found == whole.kvs
      #expect(isSame && scan.count == whole.count, "\(found.count) of \(whole.count) keys in round \(round)")
    }
  }

  @Test("takes the rest from a stream, where the server has it")
  func streams() async throws {
    let etcd = FarEtcd(try await EtcdNode.boot(with: Self.numbered), stream: .whole)
    var scan = Self.scan(on: ReadOnlyEtcd(etcd))
    #expect(try await Self.rest(of: &scan).count == 1000)
    #expect(etcd.counts.ranges == 2)
  }

  @Test("asks only once more for a page of large values, and keeps its pace", arguments: [false, true])
  func largePages(isFast: Bool) async throws {
    var pairs = Self.numbered
    for index in [30, 500, 999] { pairs[index].value = Data(count: 20_000) }
    let etcd = FarEtcd(try await EtcdNode.boot(with: pairs))
    var scan = Self.scan(on: etcd)
    if !isFast { scan.limits.bytesPerSecond = .max }
    #expect(try await Self.rest(of: &scan).map(\.key) == pairs.map(\.key))
    #expect(etcd.counts.refusals == 3)
    #expect(etcd.counts.ranges < 70, "for 40 pages")
  }

  @Test("reads large values in a few bulk pages if the server can't stream")
  func bulkPages() async throws {
    let value = Data(count: 100_000)
    let pairs = Self.numbered.map { KeyValue($0.key, value) }
    let etcd = FarEtcd(try await EtcdNode.boot(with: pairs)) { request, _ in
      #expect(Int((request as! RangeRequest).limit) * value.count <= 32 << 20)
    }
    var scan = KeyScan(.all, on: etcd, firstLimit: 8)
    scan.limits = KeyScan.Limits(bytesPerSecond: 0, trialBytes: 1)
    var keys: [Data] = []
    while let page = try await scan.next() { keys += page.map(\.key) }
    #expect(keys == pairs.map(\.key))
    #expect(etcd.counts.ranges == 2 && etcd.counts.readsInParts == 3)
  }

  @Test("lets its pages grow again after the first one was too large")
  func largeFirstPage() async throws {
    var pairs = Self.numbered
    pairs[400].value = Data(count: 20_000)
    let etcd = FarEtcd(try await EtcdNode.boot(with: pairs))
    var scan = Self.scan(on: etcd, keysInPage: 500)
    scan.limits.bytesPerSecond = .max
    #expect(try await Self.rest(of: &scan).map(\.key) == pairs.map(\.key))
    // If the pages stayed small, the first 500 keys alone would take 16 requests.
    #expect(etcd.counts.ranges < 16)
  }

  @Test("returns no more bytes at a time than its caller takes, but at least a key")
  func portions() async throws {
    let pairs = [4, 6, 1, 30, 0, 10].enumerated().map { KeyValue("/\($0)".data, Data(count: $1)) }
    var scan = Self.scan(on: try await EtcdNode.boot(with: pairs))
    var sizes: [[Int]] = []
    while let keys = try await scan.next(valueBytes: 10) { sizes.append(keys.map(\.value.count)) }
    #expect(sizes == [[4, 6], [1], [30], [0, 10]])
  }

  @Test("sees writes that are held back")
  func heldBack() async throws {
    let etcd = FarEtcd(try await EtcdNode.boot(with: Self.numbered), stream: .whole)
    let overlay = OverlayEtcd(etcd, user: nil, isAtomic: true)
    _ = try await overlay.deleteRange(DeleteRangeRequest("/a/10900"))
    var scan = Self.scan(on: ReadOnlyEtcd(overlay))
    #expect(try await Self.rest(of: &scan).count == 999)
    #expect(etcd.counts.parts == 0)
  }

  @Test("asks for one page at a time while the link has not proved fast")
  func slowLink() async throws {
    let etcd = FarEtcd(try await EtcdNode.boot(with: Self.numbered), stream: .whole)
    var scan = Self.scan(on: etcd)
    scan.limits.bytesPerSecond = .max
    #expect(try await Self.rest(of: &scan).count == 1000)
    #expect(etcd.counts.mostUnderWay == 1 && etcd.counts.parts == 0)
  }

  @Test("has four requests under way, and cancels them with its task")
  func underWay() async throws {
    let etcd = FarEtcd(try await EtcdNode.boot(with: Self.numbered)) { request, _ in
      if "/a/10500".data.lexicographicallyPrecedes((request as! RangeRequest).key) {
        try await Task.sleep(for: .seconds(3600))
      }
    }
    let returned = Atomic(0)
    let reading = Task {
      var scan = Self.scan(on: etcd)
      while let page = try await scan.next() { returned.add(page.count, ordering: .relaxed) }
    }
    try await eventually { returned.load(ordering: .relaxed) > 500 && etcd.counts.underWay == 4 }
    reading.cancel()
    await #expect(throws: EtcdError.cancelled) { try await reading.value }
    try await eventually { etcd.counts.underWay == 0 }
    #expect(etcd.counts.mostUnderWay == 4)
  }

  @Test(
    "fails at a compaction, unless it may go on later", arguments: [FarEtcd.Stream.unknown, .whole], [false, true])
  func compaction(stream: FarEtcd.Stream, goesOn: Bool) async throws {
    let node = try await EtcdNode.boot(with: Self.numbered)
    let notices = Atomic(0)
    let notice: @Sendable () -> Void = { notices.add(1, ordering: .relaxed) }
    var scan = Self.scan(on: FarEtcd(node, stream: stream), afterCompaction: goesOn ? notice : nil)
    var keys: [KeyValue] = []
    while keys.count < 300 { keys += try #require(try await scan.next()) }
    let revision = try await node.put(PutRequest("/a/z")).header.revision
    _ = try await node.compact(.with { $0.revision = revision })
    do throws(EtcdError) {
      keys += try await Self.rest(of: &scan)
      #expect(goesOn && keys.map(\.key) == Self.numbered.map(\.key) + ["/a/z".data])
    } catch {
      #expect(!goesOn && error.is(.compacted))
    }
    let count = notices.load(ordering: .relaxed)
    #expect(count == (goesOn ? 1 : 0))
  }

  @Test("outlives compactions exactly if no unread key has changed", arguments: [FarEtcd.Stream.unknown, .whole])
  func unchangedRest(stream: FarEtcd.Stream) async throws {
    let changes: [(operations: [RequestOp], isHarmless: Bool)] = [
      ([.put("/a/10000", "w"), .delete("/a/10001"), .put("/b", "v")], true), ([.put("/a/10999", "w")], false),
      ([.delete("/a/10998")], false), ([.delete("/a/10998"), .put("/a/z", "v")], false),
    ]
    for (operations, isHarmless) in changes {
      let node = try await EtcdNode.boot(with: Self.numbered)
      let whole = try await node.range(RangeRequest(.all))
      var scan = Self.scan(KeyRange(prefix: "/a/".data), on: FarEtcd(node, stream: stream))
      var keys: [KeyValue] = []
      for (count, operations) in [(100, [.put("/c", "v")]), (500, operations)] {
        while keys.count < count { keys += try #require(try await scan.next()) }
        let revision = try await node.txn(TxnRequest(operations)).header.revision
        _ = try await node.compact(.with { $0.revision = revision })
      }
      do throws(EtcdError) {
        keys += try await Self.rest(of: &scan)
        #expect(isHarmless && keys == whole.kvs && scan.revision == whole.header.revision)
      } catch {
        #expect(!isHarmless && error.is(.compacted))
      }
    }
  }

  @Test(
    "needs fewer round trips than pages for regular keys, and uses every page that it asks for",
    arguments: TestTier.sample(Array(0..<7), every: 3))
  func roundTrips(shape: Int) async throws {
    var random = SeededGenerator(seed: 1)
    let keys = Set((0..<25_000).map { Self.key($0, shape: shape, &random) }).sorted { $0.lexicographicallyPrecedes($1) }
    func position(of key: Data) -> Int {
      var (low, high) = (0, keys.count)
      while low < high {
        let middle = (low + high) / 2
        if keys[middle].lexicographicallyPrecedes(key) { low = middle + 1 } else { high = middle }
      }
      return low
    }
    var ranges = PageRanges(.all)
    var asked: [(range: KeyRange, answeredAfter: Int)] = []
    var (read, counted, roundTrips) = (0, 0, 0)
    while !ranges.isAtEnd {
      for range in ranges.upcoming(4) where !asked.contains(where: { $0.range == range }) {
        asked.append((range, roundTrips + 1))
      }
      let (range, answeredAfter) = asked.remove(at: try #require(asked.firstIndex { $0.range == ranges.next }))
      let (low, high) = (position(of: range.key), range.end == Data([0]) ? keys.count : position(of: range.end))
      try #require(low == read)
      let page = keys[low..<high].prefix(250).map { KeyValue($0, Data()) }
      ranges.move(past: .with { ($0.kvs, $0.count, $0.more) = (page, Int64(high - low), high - low > 250) }, reach: 200)
      (read, counted, roundTrips) = (read + page.count, counted + high - low, max(roundTrips, answeredAfter))
    }
    #expect(read == keys.count && asked.isEmpty)
    #expect(roundTrips < (shape < 5 ? 80 : 250), "for 100 pages")
    #expect(counted < (shape < 5 ? 6 : 12) * keys.count)
  }
}
