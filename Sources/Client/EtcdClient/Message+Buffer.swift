import EtcdAPI
import GRPCWire
import NIOCore
import SwiftProtobuf

extension SwiftProtobuf.Message {
  func encoded() -> ByteBuffer { withEncodedBytes { ByteBuffer(bytes: $0) } }

  static func decoded(from buffer: ByteBuffer, of endpoint: Endpoint) throws(EtcdError) -> Self {
    do {
      return try Self(serializedBytes: BufferBytes(buffer))
    } catch {
      throw EtcdError(
        .internal, "the response of \(endpoint.text) can't be decoded", cause: "\(error)",
        remedy: "is it etcd, 3.4 or later?")
    }
  }
}
