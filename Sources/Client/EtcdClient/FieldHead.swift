import NIOCore
import ProtobufWire

/// The tag and length at the start of a protobuf field, which show where the next field begins.
struct FieldHead {
  let tag: UInt64
  /// The offset of the content of a string or a message, after the tag and length.
  let contentOffset: Int
  /// The size of the whole field, including bytes that have not arrived yet.
  let size: Int

  /// Returns nil if the tag or length is incomplete or malformed.
  init?(_ wire: UnsafeRawBufferPointer) {
    var rest = wire[...]
    guard let tag = rest.popVarint() else { return nil }
    let wireType = tag & 7
    let length: UInt64?
    switch wireType {
    case 0:
      // A varint has no length prefix, so its value is skipped here, and no content remains.
      guard rest.popVarint() != nil else { return nil }
      length = 0
    case 1: length = 8  // fixed64
    case 2: length = rest.popVarint()  // length-delimited
    case 5: length = 4  // fixed32
    default: return nil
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
