import NIOCore

/// Extracts gRPC messages from the payload of a stream's DATA frames:
///
///     | compressed (1 byte: 0 or 1) | length (4 bytes) | message |
struct MessageDeframer {
  static let prefixSize = 5

  enum Failure: Error, Equatable {
    case tooLarge(length: Int)
    case compressed
    case undecodable(String)
    case invalidFlag(UInt8)
  }

  /// Whether compressed messages are allowed.
  var acceptsGzip = false
  /// The size of the fragments in which a long message is returned. The last fragment is shorter, and may be empty.
  /// Fragments can't be combined with compression.
  var fragmentSize = Int.max
  /// The bytes that are left of a message whose first fragments have been returned.
  private var remaining: Int?
  private var bytes = ByteBuffer()
  /// True if `bytes` shares its storage with a read buffer, or with a message that was returned.
  private var sharesStorage = false

  /// Bytes of the incomplete message.
  var held: Int { bytes.readableBytes }
  var isInsideMessage: Bool { held > 0 || remaining != nil }

  mutating func append(_ payload: ByteBuffer) {
    if bytes.readableBytes == 0 {
      bytes = payload
      sharesStorage = true
    } else {
      bytes.writeImmutableBuffer(payload)
    }
  }

  /// The next message or fragment; nil if more bytes are needed. Throws as soon as the prefix shows that the message is
  /// too large.
  mutating func next(maxSize: Int) throws(Failure) -> ByteBuffer? {
    if let remaining { return nextFragment(of: remaining) }
    guard let length = bytes.getInteger(at: bytes.readerIndex + 1, as: UInt32.self) else { return nil }
    let flag = bytes.getInteger(at: bytes.readerIndex, as: UInt8.self)!
    guard flag < 2 else { throw .invalidFlag(flag) }
    let isCompressed = flag == 1
    if isCompressed, !acceptsGzip { throw .compressed }
    guard Int(length) <= maxSize else { throw .tooLarge(length: Int(length)) }
    guard bytes.readableBytes >= Self.prefixSize + min(Int(length), fragmentSize) else { return nil }
    bytes.moveReaderIndex(forwardBy: Self.prefixSize)
    let message = nextFragment(of: Int(length))!
    if isCompressed { return try Self.decompress(message, maxSize: maxSize) }
    return Int(length) <= Self.maxCopiedSize ? ByteBuffer(buffer: message) : message
  }

  /// Returns up to `fragmentSize` of the `length` bytes that are left of a message; nil if they haven't arrived yet.
  private mutating func nextFragment(of length: Int) -> ByteBuffer? {
    guard let fragment = bytes.readSlice(length: min(length, fragmentSize)) else { return nil }
    remaining = length < fragmentSize ? nil : length - fragmentSize  // If 0 remains, an empty last fragment follows.
    sharesStorage = true
    return fragment
  }

  private static func decompress(_ message: ByteBuffer, maxSize: Int) throws(Failure) -> ByteBuffer {
    do throws(Gzip.Failure) {
      return try Gzip.decompress(message, limit: maxSize)
    } catch {
      switch error {
      case .tooLong(let length): throw .tooLarge(length: length)
      case .undecodable(let reason): throw .undecodable(reason)
      }
    }
  }

  /// Copies the beginning of an incomplete message, so that it doesn't keep the read buffer or earlier messages alive.
  mutating func copyRemainder() {
    guard sharesStorage else { return }
    bytes = bytes.readableBytes == 0 ? ByteBuffer() : ByteBuffer(buffer: bytes)
    sharesStorage = false
  }

  /// Messages up to this size are copied, because a slice would keep the whole read buffer (up to 64 KiB) alive.
  private static let maxCopiedSize = 1024
}

extension ByteBuffer {
  mutating func writeMessagePrefix(length: Int) {
    writeMultipleIntegers(UInt8(0), UInt32(length))
  }
}
