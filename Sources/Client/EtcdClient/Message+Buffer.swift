import EtcdAPI
import GRPCWire
import NIOCore
import ProtobufWire
import SwiftProtobuf

extension SwiftProtobuf.Message {
  func encoded() -> ByteBuffer { withEncodedBytes { ByteBuffer(bytes: $0) } }

  static func decoded(from buffer: ByteBuffer, of endpoint: Endpoint) throws(EtcdError) -> Self {
    do {
      if Self.self == TxnResponse.self { return try TxnResponse(buffer) as! Self }
      return try Self(serializedBytes: BufferBytes(buffer))
    } catch {
      throw EtcdError(
        .internal, "the response of \(endpoint.text) can't be decoded", cause: "\(error)",
        remedy: "is it etcd, 3.4 or later?")
    }
  }
}

extension TxnResponse {
  private static let responsesTag: UInt64 = 3 << 3 | 2

  /// The answers to the puts of a transaction have the same bytes. This decodes only the first of them, which saves
  /// a sixth of the instructions of an import.
  fileprivate init(_ buffer: ByteBuffer) throws {
    self.init()
    var (rest, previous) = (buffer, ByteBuffer())
    while rest.readableBytes > 0 {
      let (tag, size) = rest.withUnsafeReadableBytes(Self.firstField)
      let field = rest.readSlice(length: size)!
      if tag == Self.responsesTag, field == previous, let last = responses.last {
        responses.append(last)
      } else {
        try merge(serializedBytes: BufferBytes(field))
      }
      previous = field
    }
  }

  /// For a malformed or fixed-width field, returns the size of the whole message, so that SwiftProtobuf decodes the rest.
  private static func firstField(of message: UnsafeRawBufferPointer) -> (tag: UInt64?, size: Int) {
    var rest = message[...]
    guard let tag = rest.popVarint(), let number = rest.popVarint() else { return (nil, message.count) }
    if tag & 7 == 0 { return (tag, rest.startIndex) }
    return tag & 7 == 2 && number <= rest.count ? (tag, rest.startIndex + Int(number)) : (nil, message.count)
  }
}
