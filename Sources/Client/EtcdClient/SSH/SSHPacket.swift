import NIOCore

/// A message of the SSH connection protocol (RFC 4254), as it is sent over ssh's control socket: with a length, but
/// without padding or encryption.
struct SSHPacket {
  enum Kind: UInt8 {
    case open = 90
    case openConfirmation, openFailure, windowAdjust, data, extendedData, endOfFile, close, request, success, failure
  }

  enum Field {
    case number(Int)
    case flag(Bool)
    case bytes(ByteBuffer)

    static func text(_ text: String) -> Field { .bytes(ByteBuffer(string: text)) }
  }

  /// Splits the bytes from the control socket into messages, and removes their lengths.
  struct Framing: NIOSingleStepByteToMessageDecoder {
    func decode(buffer: inout ByteBuffer) -> ByteBuffer? { buffer.readLengthPrefixedSlice(as: UInt32.self) }
    func decodeLast(buffer: inout ByteBuffer, seenEOF: Bool) -> ByteBuffer? { decode(buffer: &buffer) }
  }

  let kind: Kind
  private var fields: ByteBuffer

  /// Reads a message's header: the padding length, the kind and the channel number.
  init(_ frame: ByteBuffer) throws(SSHFailure) {
    var frame = frame
    guard let (_, code, _) = frame.readMultipleIntegers(as: (UInt8, UInt8, UInt32).self),
      let kind = Kind(rawValue: code)
    else { throw .unsupported }
    self.kind = kind
    fields = frame
  }

  mutating func readNumber() throws(SSHFailure) -> Int {
    guard let number = fields.readInteger(as: UInt32.self) else { throw .unsupported }
    return Int(number)
  }

  mutating func readFlag() throws(SSHFailure) -> Bool {
    guard let byte = fields.readInteger(as: UInt8.self) else { throw .unsupported }
    return byte != 0
  }

  mutating func readBytes() throws(SSHFailure) -> ByteBuffer {
    guard let bytes = fields.readLengthPrefixedSlice(as: UInt32.self) else { throw .unsupported }
    return bytes
  }

  static func encoded(_ kind: Kind, _ fields: [Field]) -> ByteBuffer {
    var packet = ByteBuffer()
    let paddingLength: UInt8 = 0
    packet.writeMultipleIntegers(UInt32(0), paddingLength, kind.rawValue)  // The length is filled in below.
    for field in fields {
      switch field {
      case .number(let number): packet.writeInteger(UInt32(number))
      case .flag(let flag): packet.writeInteger(UInt8(flag ? 1 : 0))
      case .bytes(let bytes):
        packet.writeInteger(UInt32(bytes.readableBytes))
        packet.writeImmutableBuffer(bytes)
      }
    }
    packet.setInteger(UInt32(packet.readableBytes - MemoryLayout<UInt32>.size), at: 0)
    return packet
  }
}
