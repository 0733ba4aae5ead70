import EtcdAPI
import Foundation
import NIOCore
import TestSupport
import Testing

@testable import EtcdClient

struct RangeDecoderTests {
  /// Field 9 in each of the four wire types.
  private static let unknownFields: [UInt8] = [72, 1, 73, 1, 2, 3, 4, 5, 6, 7, 8, 74, 2, 10, 10, 77, 1, 2, 3, 4]

  private static func wire(of response: RangeResponse, isNested: Bool) throws -> [UInt8] {
    guard isNested else { return try response.serializedBytes() }
    var last = response
    last.kvs.removeFirst(last.kvs.count / 2)
    let parts = [.with { $0.kvs = response.kvs.dropLast(last.kvs.count) }, RangeResponse(), last]
    return try parts.flatMap { part -> [UInt8] in
      try RangeStreamResponse.with { $0.rangeResponse = part }.serializedBytes()
    }
  }

  private static func response(valueSizes: [Int]) -> RangeResponse {
    .with {
      ($0.header.revision, $0.more, $0.count) = (7, true, 1000)
      $0.kvs = valueSizes.enumerated().map { number, size in
        .with { ($0.key, $0.value) = (Data("/\(number)".utf8), Data(repeating: 10, count: size)) }
      }
    }
  }

  @Test("Fragments give the whole answer, wherever they end", arguments: [false, true], [1, 30, 100_000])
  func sameAnswer(isNested: Bool, largestFragment: Int) throws {
    var random = SeededGenerator(seed: TestSeed.make())
    for count in 0..<12 {
      let whole = Self.response(valueSizes: (0..<count).map { _ in .random(in: 0..<300, using: &random) })
      var rest = try (Self.unknownFields + Self.wire(of: whole, isNested: isNested) + Self.unknownFields)[...]
      var (decoder, keys) = (RangeDecoder(isNested: isNested), [KeyValue]())
      while !rest.isEmpty {
        let fragment = rest.prefix(.random(in: 0...largestFragment, using: &random))
        rest.removeFirst(fragment.count)
        keys += try decoder.decode(ByteBuffer(bytes: fragment))
      }
      let end = try decoder.finish()
      #expect(keys == whole.kvs && end.kvs.isEmpty)
      #expect(end.header == whole.header && end.more && end.count == whole.count)
    }
  }

  @Test("A stream that is cut anywhere doesn't pass for whole")
  func cut() throws {
    let wire = try Self.wire(of: Self.response(valueSizes: [3, 200, 0, 5]), isNested: true)
    for count in wire.indices {
      var decoder = RangeDecoder(isNested: true)
      _ = try decoder.decode(ByteBuffer(bytes: wire[..<count]))
      #expect(throws: (any Error).self, "after \(count) bytes") { try decoder.finish() }
    }
  }
}
