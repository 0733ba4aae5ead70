import NIOCore

/// A stream's outgoing bytes that wait for flow control: those in `buffer`, followed by those in `uncopied`. `uncopied`
/// is the unsent part of a large message, which stays in its original array to avoid a copy.
struct Backlog {
  private var buffer = ByteBuffer()
  private var uncopied: ArraySlice<UInt8> = []

  var count: Int { buffer.readableBytes + uncopied.count }

  mutating func add(message: UnsafeRawBufferPointer) {
    prepareToAppend()
    buffer.writeMessagePrefix(length: message.count)
    buffer.writeBytes(message)
  }

  /// Adds `head` followed by `message` as one gRPC message. `message` is retained instead of copied.
  mutating func add(keeping message: [UInt8], after head: [UInt8]) {
    prepareToAppend()
    buffer.writeMessagePrefix(length: head.count + message.count)
    buffer.writeBytes(head)
    uncopied = message[...]
  }

  mutating func add(bytes: ByteBuffer) {
    prepareToAppend()
    buffer.writeImmutableBuffer(bytes)
  }

  /// Reclaims the space of sent bytes, and moves `uncopied` into the buffer so that new bytes come after it.
  private mutating func prepareToAppend() {
    if buffer.readerIndex > buffer.readableBytes { buffer.discardReadBytes() }
    if !uncopied.isEmpty { uncopied.withUnsafeBytes { _ = buffer.writeBytes($0) } }
    uncopied = []
  }

  /// Moves the first `length` bytes to `output`, and frees the backlog's memory if nothing is left.
  mutating func move(_ length: Int, to output: inout ByteBuffer) {
    let buffered = min(length, buffer.readableBytes)
    if buffered > 0 { output.writeImmutableBuffer(buffer.readSlice(length: buffered)!) }
    uncopied.prefix(length - buffered).withUnsafeBytes { _ = output.writeBytes($0) }
    uncopied = uncopied.dropFirst(length - buffered)
    if count == 0 { self = Backlog() }
  }
}
