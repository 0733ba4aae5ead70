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

  /// The answers to the puts of a transaction have the same bytes. This decodes only the first of them, which saves
  /// a sixth of the instructions of an import.
  fileprivate init(_ buffer: ByteBuffer) throws {
    self.init()
    var rest = buffer
    var previous = ByteBuffer()
    while rest.readableBytes > 0 {
      guard let head = rest.withUnsafeReadableBytes(FieldHead.init), let field = rest.readSlice(length: head.size)
      else {
        // SwiftProtobuf reports what is malformed.
        try merge(serializedBytes: BufferBytes(rest))
        return
      }
      if head.tag == Self.responsesTag, field == previous, let last = responses.last {
        responses.append(last)
      } else {
        try merge(serializedBytes: BufferBytes(field))
      }
      previous = field
    }
  }
}
