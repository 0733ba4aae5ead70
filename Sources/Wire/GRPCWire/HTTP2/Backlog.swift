import NIOCore

/// The bytes of a stream that wait for a send window: a buffer, and behind it the rest of a large message, which stays in
/// the array that it came in.
struct Backlog {
  private var buffer = ByteBuffer()
  private var kept: ArraySlice<UInt8> = []

  var count: Int { buffer.readableBytes + kept.count }

  mutating func add(message: UnsafeRawBufferPointer) {
    makeRoom()
    buffer.writeMessagePrefix(length: message.count)
    buffer.writeBytes(message)
  }

  mutating func add(keeping message: [UInt8], after head: [UInt8]) {
    makeRoom()
    buffer.writeMessagePrefix(length: head.count + message.count)
    buffer.writeBytes(head)
    kept = message[...]
  }

  mutating func add(bytes: ByteBuffer) {
    makeRoom()
    buffer.writeImmutableBuffer(bytes)
  }

  /// Lets more be written to the buffer, and reuses the space of what was sent.
  private mutating func makeRoom() {
    if buffer.readerIndex > buffer.readableBytes { buffer.discardReadBytes() }
    if !kept.isEmpty { kept.withUnsafeBytes { _ = buffer.writeBytes($0) } }
    kept = []
  }

  /// Moves the first bytes to the output. An empty backlog holds no memory.
  mutating func move(_ length: Int, to output: inout ByteBuffer) {
    let buffered = min(length, buffer.readableBytes)
    if buffered > 0 { output.writeImmutableBuffer(buffer.readSlice(length: buffered)!) }
    kept.prefix(length - buffered).withUnsafeBytes { _ = output.writeBytes($0) }
    kept = kept.dropFirst(length - buffered)
    if count == 0 { self = Backlog() }
  }
}
