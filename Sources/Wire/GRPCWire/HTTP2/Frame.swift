import NIOCore

/// The header of an HTTP/2 frame, nine bytes (RFC 9113, 4.1):
///
///     +-----------------+------+-------+---+---------------+
///     |   length (24)   | type | flags | R |  stream (31)  |
///     +-----------------+------+-------+---+---------------+
struct FrameHeader: Equatable {
  static let size = 9

  var length: Int
  var type: UInt8
  var flags: FrameFlags
  var stream: UInt32
}

enum FrameType: UInt8 {
  case data = 0x0
  case headers = 0x1
  case priority = 0x2
  case resetStream = 0x3
  case settings = 0x4
  case pushPromise = 0x5
  case ping = 0x6
  case goAway = 0x7
  case windowUpdate = 0x8
  case continuation = 0x9
}

struct FrameFlags: OptionSet {
  let rawValue: UInt8

  static let endStream = FrameFlags(rawValue: 0x1)
  static let acknowledgement = FrameFlags(rawValue: 0x1)
  static let endHeaders = FrameFlags(rawValue: 0x4)
  static let padded = FrameFlags(rawValue: 0x8)
  static let priority = FrameFlags(rawValue: 0x20)
}

/// The beginning of a client's connection (RFC 9113, 3.4).
let clientPreface: StaticString = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"

extension ByteBuffer {
  /// The frame header at the reader index, which doesn't move; nil if it is incomplete.
  func peekFrameHeader() -> FrameHeader? {
    guard readableBytes >= FrameHeader.size,
      let lengthAndType = getInteger(at: readerIndex, as: UInt32.self),
      let flags = getInteger(at: readerIndex + 4, as: UInt8.self),
      let stream = getInteger(at: readerIndex + 5, as: UInt32.self)
    else { return nil }
    return FrameHeader(
      length: Int(lengthAndType >> 8), type: UInt8(truncatingIfNeeded: lengthAndType),
      flags: FrameFlags(rawValue: flags), stream: stream & 0x7fff_ffff)
  }

  /// Writes a DATA frame with one whole message, in a single buffer write to keep small messages cheap.
  mutating func writeDataFrame(message: UnsafeRawBufferPointer, flags: FrameFlags, stream: UInt32) {
    let headerSize = FrameHeader.size
    let length = MessageDeframer.prefixSize + message.count
    writeWithUnsafeMutableBytes(minimumWritableBytes: headerSize + length) { bytes in
      bytes.storeBytes(of: (UInt32(length) << 8 | UInt32(FrameType.data.rawValue)).bigEndian, as: UInt32.self)
      bytes[4] = flags.rawValue
      bytes.storeBytes(of: stream.bigEndian, toByteOffset: 5, as: UInt32.self)
      bytes[headerSize] = 0  // gRPC's "compressed" flag
      bytes.storeBytes(of: UInt32(message.count).bigEndian, toByteOffset: headerSize + 1, as: UInt32.self)
      UnsafeMutableRawBufferPointer(rebasing: bytes[(headerSize + MessageDeframer.prefixSize)...]).copyMemory(
        from: message)
      return headerSize + length
    }
  }

  mutating func writeFrameHeader(length: Int, type: FrameType, flags: FrameFlags = [], stream: UInt32) {
    writeMultipleIntegers(UInt32(length) << 8 | UInt32(type.rawValue), flags.rawValue, stream)
  }

  mutating func writeSettings(_ values: [(SettingsParameter, UInt32)]) {
    writeFrameHeader(length: values.count * 6, type: .settings, stream: 0)
    for (parameter, value) in values { writeMultipleIntegers(parameter.rawValue, value) }
  }

  mutating func writeSettingsAcknowledgement() {
    writeFrameHeader(length: 0, type: .settings, flags: .acknowledgement, stream: 0)
  }

  mutating func writePing(_ payload: UInt64, acknowledgement: Bool) {
    writeFrameHeader(length: 8, type: .ping, flags: acknowledgement ? .acknowledgement : [], stream: 0)
    writeInteger(payload)
  }

  mutating func writeResetStream(_ stream: UInt32, code: HTTP2ErrorCode) {
    writeFrameHeader(length: 4, type: .resetStream, stream: stream)
    writeInteger(code.rawValue)
  }

  mutating func writeWindowUpdate(_ stream: UInt32, increment: Int) {
    writeFrameHeader(length: 4, type: .windowUpdate, stream: stream)
    writeInteger(UInt32(increment))
  }

  mutating func writeGoAway(lastStream: UInt32, code: HTTP2ErrorCode, reason: String) {
    writeFrameHeader(length: 8 + reason.utf8.count, type: .goAway, stream: 0)
    writeMultipleIntegers(lastStream, code.rawValue)
    writeString(reason)
  }

  /// Writes a header block as HEADERS and, if necessary, CONTINUATION frames.
  mutating func writeHeaderBlock(_ block: ByteBuffer, stream: UInt32, endStream: Bool, maxFrameSize: Int) {
    var rest = block
    var type = FrameType.headers
    var flags: FrameFlags = endStream ? .endStream : []
    repeat {
      let length = min(rest.readableBytes, maxFrameSize)
      if length == rest.readableBytes { flags.insert(.endHeaders) }
      writeFrameHeader(length: length, type: type, flags: flags, stream: stream)
      writeImmutableBuffer(rest.readSlice(length: length)!)
      type = .continuation
      flags = []
    } while rest.readableBytes > 0
  }

  /// Removes the padding of a DATA or HEADERS payload. Returns false if it is longer than the payload (RFC 9113, 6.1).
  mutating func removePadding(_ flags: FrameFlags) -> Bool {
    guard flags.contains(.padded) else { return true }
    guard let padding = readInteger(as: UInt8.self), Int(padding) <= readableBytes else { return false }
    moveWriterIndex(to: writerIndex - Int(padding))
    return true
  }
}
