import NIOCore
import ProtobufWire

/// The start of a protobuf field, which tells where the next one begins.
struct FieldHead {
  let tag: UInt64
  /// The bytes before the content of a string or a message.
  let contentOffset: Int
  /// The bytes of the whole field, which need not all be there.
  let size: Int

  /// Nil if the head is incomplete or malformed.
  init?(_ wire: UnsafeRawBufferPointer) {
    var rest = wire[...]
    guard let tag = rest.popVarint() else { return nil }
    let wireType = tag & 7
    let length: UInt64? =
      switch wireType {
      case 0: rest.popVarint().map { _ in 0 }  // varint
      case 1: 8  // fixed64
      case 2: rest.popVarint()  // length-delimited
      case 5: 4  // fixed32
      default: nil
      }
    guard let length, length <= Int32.max else { return nil }
    self.tag = tag
    contentOffset = rest.startIndex
    size = rest.startIndex + Int(length)
  }
}

extension ByteBuffer {
  /// Reads the protobuf fields that have arrived completely, up to a number of bytes.
  mutating func readWholeFields(limit: Int = .max) -> ByteBuffer {
    let size = withUnsafeReadableBytes { wire in
      var rest = wire.prefix(limit)
      while let field = FieldHead(UnsafeRawBufferPointer(rebasing: rest)), field.size <= rest.count {
        rest = rest.dropFirst(field.size)
      }
      return rest.startIndex
    }
    return readSlice(length: size)!
  }
}
