import EtcdAPI
import GRPCWire
import NIOCore
import Platform
import SwiftProtobuf

extension SwiftProtobuf.Message {
  func encoded() -> ByteBuffer { withEncodedBytes { ByteBuffer(bytes: $0) } }

  static func decoded(from buffer: ByteBuffer, of endpoint: Endpoint) throws(EtcdError) -> Self {
    if Self.self == RangeResponse.self { try checkKeysFit(in: buffer) }
    do {
      if Self.self == TxnResponse.self { return try TxnResponse(buffer) as! Self }
      return try Self(serializedBytes: BufferBytes(buffer))
    } catch {
      throw .undecodable(error, from: endpoint)
    }
  }
}

/// The memory of a decoded key-value pair, apart from its key and value.
let bytesPerPair = 300

/// Throws if a response has too many keys. Decoding small ones takes many times the size of the message.
private func checkKeysFit(in response: ByteBuffer) throws(EtcdError) {
  guard response.readableBytes > SizeLimit.response.bytes / 16 else { return }
  let limit = SizeLimit.remaining()
  var room = limit.bytes
  var rest = response
  while let field = rest.withUnsafeReadableBytes(FieldHead.init), rest.readSlice(length: field.size) != nil {
    room -= field.size + bytesPerPair
    if room < 0 { throw .responseTooLarge(for: limit) }
  }
}

extension EtcdError {
  static func undecodable(_ error: any Error, from endpoint: Endpoint) -> EtcdError {
    EtcdError(
      .internal, "the response of \(endpoint.text) can't be decoded", cause: "\(error)",
      remedy: "check that the server runs etcd 3.4 or later")
  }
}

extension TxnResponse {
  /// Field 3, length-delimited.
  private static let responsesTag: UInt64 = 3 << 3 | 2

  /// Decodes a response, caching the last two distinct operation results so that repeats aren't decoded again. A
  /// transaction's puts have identical results, as do its deletions, so this saves a sixth of an import's instructions.
  fileprivate init(_ buffer: ByteBuffer) throws {
    self.init()
    var rest = buffer
    var recent: [(field: ByteBuffer, response: ResponseOp)] = []
    while rest.readableBytes > 0 {
      guard let head = rest.withUnsafeReadableBytes(FieldHead.init), let field = rest.readSlice(length: head.size)
      else {
        // The rest is malformed, so let SwiftProtobuf throw the error.
        try merge(serializedBytes: BufferBytes(rest))
        return
      }
      if let index = recent.firstIndex(where: { $0.field == field }) {
        responses.append(recent[index].response)
        continue
      }
      try merge(serializedBytes: BufferBytes(field))
      if head.tag == Self.responsesTag, let last = responses.last { recent = recent.suffix(1) + [(field, last)] }
    }
  }
}
