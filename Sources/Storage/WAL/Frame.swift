import Platform
import ProtobufWire

/// The encoding of a record in a segment. Frames begin at multiples of 8, so a length field never spans two disk
/// sectors, and a crash can't leave it half written:
///
///      0         8                                               8 + length   8-aligned
///     +---------+-----------------------------------------------+------------+
///     | length  | 08 kind  10 checksum  [1a length payload…]    | 0 … 0      |
///     +---------+-----------------------------------------------+------------+
///       little-endian: the low 56 bits are the record's length; the top byte is 0x80 | padding when there is padding
///
/// The record is etcd's `walpb.Record` in protobuf. Its checksum is the CRC-32C of all payloads since the log began, so
/// it also covers the records before it.
struct Frame {
  static let lengthSize = 8
  /// The maximum size of a record without its payload: the kind, the checksum and the payload's length, with tags.
  static let headerSizeMax = 2 + 6 + 11
  // The protobuf tags of the record's fields.
  static let kindTag: UInt8 = 0x08
  static let checksumTag: UInt8 = 0x10
  static let payloadTag: UInt8 = 0x1a

  /// Appends a record's frame to `bytes`, and adds its payload to `chain`, the log's running checksum.
  static func encode(
    _ kind: LogRecord.Kind, _ payload: ArraySlice<UInt8>, chain: inout CRC32C, into bytes: inout [UInt8]
  ) {
    chain.update(payload)
    let start = bytes.count
    bytes.append(contentsOf: repeatElement(0, count: lengthSize))
    bytes.append(kindTag)
    bytes.append(UInt8(kind.rawValue))
    bytes.append(checksumTag)
    bytes.append(varint: UInt64(chain.value))
    if kind != .checksum {
      bytes.append(payloadTag)
      bytes.append(varint: UInt64(payload.count))
      bytes.append(contentsOf: payload)
    }
    let length = bytes.count - start - lengthSize
    let padding = -length & 7  // up to the next multiple of 8
    bytes.append(contentsOf: repeatElement(0, count: padding))
    let field = UInt64(length) | (padding == 0 ? 0 : UInt64(0x80 | padding) << 56)
    for byte in 0..<lengthSize { bytes[start + byte] = UInt8(truncatingIfNeeded: field >> (8 * byte)) }
  }

  /// Decodes a length field; nil if it is invalid.
  static func decodeLength(_ field: UInt64) -> (length: Int, padding: Int)? {
    let length = Int(field & 0xff_ffff_ffff_ffff)
    let padding = -length & 7
    guard field >> 56 == (padding == 0 ? 0 : UInt64(0x80 | padding)) else { return nil }
    return (length, padding)
  }
}

/// The fields of a stored record. Its checksum has not been verified yet.
struct StoredRecord {
  var kind: UInt64 = 0
  var checksum: UInt32 = 0
  /// The position of the payload in the record's bytes.
  var payload: Range<Int> = 0..<0

  /// Reads the fields of a record; nil if the bytes are invalid.
  ///
  /// With `isPrefix`, the bytes are only the beginning of the record, and the payload may extend beyond them.
  init?(_ bytes: UnsafeRawBufferPointer, isPrefix: Bool = false) {
    var rest = bytes[...]
    while let tag = rest.popFirst() {
      guard let value = rest.popVarint() else { return nil }
      switch tag {
      case Frame.kindTag: kind = value
      case Frame.checksumTag:
        guard let number = UInt32(exactly: value) else { return nil }
        checksum = number
      case Frame.payloadTag:
        guard value <= 1 << 56 else { return nil }  // A record's length has only 56 bits.
        payload = rest.startIndex..<rest.startIndex + Int(value)
        if isPrefix { return }
        guard payload.upperBound <= bytes.count else { return nil }
        rest = rest[payload.upperBound...]
      default: return nil
      }
    }
  }
}
