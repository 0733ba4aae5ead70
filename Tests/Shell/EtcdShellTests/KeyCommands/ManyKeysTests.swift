import Documents
import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import KeyCommands
@testable import KeyFileFormats
@testable import Keyspace
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellOutput

@Suite("The shortcuts for many keys change no result", .timeLimit(.minutes(2)))
struct ManyKeysTests {
  @Test(
    "A range that is printed page by page reads as one response",
    arguments: [OutputFormat.simple, .json, .fields, .protobuf, .ndjson], [0, 1, 700])
  func pages(format: OutputFormat, count: Int) async throws {
    let node = try EtcdNode.boot()
    for number in 0..<count { _ = try await node.put(PutRequest("/k/\(number)", "v\"\(number)")) }
    var whole = ByteWriter()
    try OutputWriter(format: format).write(.range(try await node.range(RangeRequest("/k/", "/k0"))), to: &whole)

    let captured = CapturedSession(node)
    try await captured.session.run(try Tokenizer.statements(in: "get --prefix /k/ -w \(format.rawValue)")[0])
    captured.session.console.flush()
    #expect(captured.sink.output == String(decoding: whole.bytes, as: UTF8.self))
  }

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

  @Test("A line that is taken for an exported one has the same key for the reader of all records")
  func exportedLines() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let lines = [
      #"{"key":"L2E=x","value":"MQ=="}"#, #"{"key":"/a","value_base64":"/wA="}"#,
      #"{"key":"/a","value":"1","create_revision":2,"mod_revision":70,"version":3}"#,
      #"{"key":"/a/longer/key","value":"eight by eight by eight","create_revision":2,"mod_revision":2,"version":1}"#,
      #"{"key":"é\"","value":"\u003c\\","create_revision":2,"mod_revision":7,"version":3,"lease":"00000000000012ab"}"#,
    ].map { Array($0.utf8) }
    for line in lines { #expect(line.withUnsafeBytes({ ExportedLine($0, needsRevisions: false)?.pair }) != nil) }
    let signs = Array(#""\{},:0u- "#.utf8) + [0x09, 0xc3, 0xff]
    for _ in 0..<3000 {
      var line = lines.randomElement(using: &random)!
      let start = Int.random(in: 0..<line.count, using: &random)
      let end = min(line.count, start + .random(in: 0...2, using: &random))
      line.replaceSubrange(start..<end, with: signs.shuffled(using: &random).prefix(.random(in: 0...1, using: &random)))
      guard let quick = line.withUnsafeBytes({ ExportedLine($0, needsRevisions: false)?.pair }) else { continue }
      var text = KeyFileText(ScriptReader(name: "a test", text: []), named: "a test", remedyForGaps: nil) {
        Issue.record("warns: \($0)")
      }
      var records = KeyRecords()
      #expect(try records.keys(in: Document(json: line), &text) == [quick], "\(String(decoding: line, as: UTF8.self))")
    }
  }

  @Test("An error after many exported lines names its own line")
  func lineOfError() async throws {
    let line = #"{"key":"/a","value":"1","create_revision":2,"mod_revision":7,"version":3}"# + "\n"
    let text = Array((String(repeating: line, count: 40) + #"{"key":"/b"}"# + "\n").utf8)
    var file = KeyFile(
      KeyFileText(ScriptReader(name: "f", text: text), named: "f", remedyForGaps: nil) { _ in }, as: nil,
      layout: MapLayout(), in: Data())
    let error = await #expect(throws: ShellError.self) { try await file.next() }
    #expect(error?.message == "line 41 of f has no value")
  }

  @Test("A name without wildcards selects what a pattern for it does")
  func literalNames() {
    let keys = ["a", "/a", "/a/", "/a/b", "/ab", "/a//", "/a/b/c", "/a/bc", "/b"]
    for name in keys {
      let pattern = name.replacing("a", with: "[a]").replacing("b", with: "[b]")
      let (quick, slow) = (KeySelection([Array(name.utf8)]), KeySelection([Array(pattern.utf8)]))
      #expect(keys.filter { quick.contains($0.data) } == keys.filter { slow.contains($0.data) }, "\(name)")
    }
  }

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
