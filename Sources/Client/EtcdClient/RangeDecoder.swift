import EtcdAPI
import GRPCWire
import NIOCore
import SwiftProtobuf

/// Decodes the answer to a read from fragments that may end anywhere, so that a large one is never in memory as a
/// whole.
///
/// This works because any sequence of whole protobuf fields is a valid message, which can be merged into earlier ones.
struct RangeDecoder {
  /// Field 1, length-delimited.
  private static let rangeResponseTag: UInt64 = 1 << 3 | 2

  /// True for `RangeStream`, each of whose messages has a `RangeResponse` in a field.
  private let isNested: Bool
  private var bytes = ByteBuffer()
  /// The bytes that are left of the current `RangeResponse`. Without nesting, it has no limit but the end of the input.
  private var remaining: Int
  private var response = RangeResponse()

  init(isNested: Bool) {
    self.isNested = isNested
    remaining = isNested ? 0 : .max
  }

  /// Returns the keys that this fragment completes.
  mutating func decode(_ fragment: ByteBuffer) throws -> [KeyValue] {
    bytes.discardReadBytes()
    bytes.writeImmutableBuffer(fragment)
    var madeProgress = true
    while madeProgress {
      if remaining > 0 {
        madeProgress = try mergeWholeFields()
      } else {
        madeProgress = readOuterField()
      }
    }
    return exchange(&response.kvs, with: [])
  }

  /// Returns the response without its keys. Throws if it was cut short.
  func finish() throws -> RangeResponse {
    guard bytes.readableBytes == 0, !isNested || remaining == 0, response.hasHeader else {
      throw BinaryDecodingError.truncated
    }
    return response
  }

  /// Merges the fields that have fully arrived into the response. Returns false if more bytes are needed.
  private mutating func mergeWholeFields() throws -> Bool {
    let fields = bytes.readWholeFields(limit: remaining)
    try response.merge(serializedBytes: BufferBytes(fields))
    remaining -= fields.readableBytes
    return fields.readableBytes > 0
  }

  /// Enters the next `RangeResponse`, or skips an unknown field beside it. Returns false if more bytes are needed.
  private mutating func readOuterField() -> Bool {
    guard let field = bytes.withUnsafeReadableBytes(FieldHead.init) else { return false }
    guard field.tag == Self.rangeResponseTag else { return bytes.readSlice(length: field.size) != nil }
    bytes.moveReaderIndex(forwardBy: field.contentOffset)
    remaining = field.size - field.contentOffset
    return true
  }
}
