import EtcdAPI
import GRPCWire
import NIOCore
import SwiftProtobuf

extension SwiftProtobuf.Message {
  func encoded() -> ByteBuffer { withEncodedBytes { ByteBuffer(bytes: $0) } }

  static func decoded(from buffer: ByteBuffer, of endpoint: Endpoint) throws(EtcdError) -> Self {
    do {
      if Self.self == TxnResponse.self { return try TxnResponse(buffer) as! Self }
      return try Self(serializedBytes: BufferBytes(buffer))
    } catch {
      throw .undecodable(error, from: endpoint)
    }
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
