import Essentials
import SwiftProtobuf

/// A faster `serializedBytes()` for this module's messages. It makes one pass, and encodes small messages on the stack.
///
/// SwiftProtobuf measures a nested message again at every level, in code that can't be specialised for another module's
/// messages. This encoder supports only the field types that etcd uses: no maps, zigzag or fixed-width numbers.
public struct MessageEncoder: ~Copyable {
  private var writer: FieldWriter

  /// Calls `body` with what `fill` has appended. The bytes are valid only during that call.
  @_specialize(where Result == Void)
  @_specialize(where Result == Data)
  public static func withBytes<Result>(
    of fill: (inout MessageEncoder) -> Void, _ body: (UnsafeRawBufferPointer) -> Result
  ) -> Result {
    withUnsafeTemporaryAllocation(byteCount: 1024, alignment: 1) { stack in
      var encoder = MessageEncoder(writer: FieldWriter(start: stack.baseAddress!, capacity: stack.count))
      defer { encoder.writer.free() }
      fill(&encoder)
      return body(UnsafeRawBufferPointer(start: encoder.writer.start, count: encoder.writer.count))
    }
  }

  /// Appends the fields of a message.
  @_specialize(where Content == PutRequest)
  @_specialize(where Content == TxnRequest)
  @_specialize(where Content == RequestHeader)
  @_specialize(where Content == PutResponse)
  @_specialize(where Content == RangeResponse)
  @_specialize(where Content == TxnResponse)
  @_specialize(where Content == DeleteRangeResponse)
  @_specialize(where Content == WatchResponse)
  @_specialize(where Content == LeaseGrantResponse)
  @_specialize(where Content == LeaseKeepAliveResponse)
  @_specialize(where Content == RaftMessage)
  @_specialize(where Content == RaftHardState)
  public mutating func append<Content: Message>(_ message: Content) { writer.write(message) }

  /// Appends a message as a field of another.
  public mutating func append(_ message: some Message, asField number: Int) {
    let contentOffset = writer.beginNested(number)
    append(message)
    writer.endNested(from: contentOffset)
  }

  /// Appends fields that are encoded already.
  public mutating func append(encoded bytes: [UInt8]) { bytes.withUnsafeBytes { writer.write($0) } }
}

extension Message {
  /// Calls `body` with the encoded message. The bytes are valid only during that call.
  public func withEncodedBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
    MessageEncoder.withBytes(of: { $0.append(self) }, body)
  }

  /// Encodes a large message. If it fits in `capacity`, no buffer has to grow, which takes several times the memory.
  public func encoded(capacity: Int) -> [UInt8] {
    var overflow: [UInt8]?
    let bytes = [UInt8](unsafeUninitializedCapacity: max(capacity, 1)) { buffer, count in
      var writer = FieldWriter(start: buffer.baseAddress!, capacity: buffer.count)
      defer { writer.free() }
      writer.write(self)
      if writer.isOnHeap {
        overflow = Array(UnsafeRawBufferPointer(start: writer.start, count: writer.count))
      } else {
        count = writer.count
      }
    }
    return overflow ?? bytes
  }
}

extension WatchResponse {
  /// Calls `body` with the encoded response, followed by events that are already encoded.
  public func withEncodedBytes(followedBy events: [UInt8], _ body: (UnsafeRawBufferPointer) -> Void) {
    MessageEncoder.withBytes(
      of: { encoder in
        encoder.append(self)
        encoder.append(encoded: events)
      }, body)
  }
}

/// Writes protobuf's wire format to a buffer, which moves to the heap when it is full.
private struct FieldWriter {
  var start: UnsafeMutableRawPointer
  var capacity: Int
  var count = 0
  var isOnHeap = false

  enum WireType: UInt64 {
    case varint = 0
    case lengthDelimited = 2
  }

  static let longestVarint = 10

  func free() { if isOnHeap { start.deallocate() } }

  mutating func reserve(_ extra: Int) { if count + extra > capacity { grow(by: extra) } }

  @inline(never)
  mutating func grow(by extra: Int) {
    capacity = max(count + extra + capacity, 4 * capacity)
    let larger = UnsafeMutableRawPointer.allocate(byteCount: capacity, alignment: 1)
    larger.copyMemory(from: start, byteCount: count)
    free()
    start = larger
    isOnHeap = true
  }

  mutating func write(varint number: UInt64) {
    reserve(Self.longestVarint)
    count = store(varint: number, at: count)
  }

  /// - Returns: the offset after the number.
  func store(varint number: UInt64, at offset: Int) -> Int {
    var (rest, offset) = (number, offset)
    while rest >= 0x80 {
      start.storeBytes(of: UInt8(truncatingIfNeeded: rest) | 0x80, toByteOffset: offset, as: UInt8.self)
      rest >>= 7
      offset += 1
    }
    start.storeBytes(of: UInt8(truncatingIfNeeded: rest), toByteOffset: offset, as: UInt8.self)
    return offset + 1
  }

  mutating func write(_ bytes: UnsafeRawBufferPointer) {
    guard let source = bytes.baseAddress else { return }
    reserve(bytes.count)
    (start + count).copyMemory(from: source, byteCount: bytes.count)
    count += bytes.count
  }

  mutating func write(_ message: some Message) {
    // `traverse` only rethrows the visitor's errors, and this visitor never throws.
    try! message.traverse(visitor: &self)
  }

  mutating func writeTag(_ number: Int, _ type: WireType) { write(varint: UInt64(number) << 3 | type.rawValue) }

  /// Begins a field whose length isn't known yet, and reserves one byte for the length.
  /// - Returns: the offset of the field's content.
  mutating func beginNested(_ number: Int) -> Int {
    writeTag(number, .lengthDelimited)
    write(varint: 0)
    return count
  }

  /// Fills in a nested field's length. If the varint needs more than the one reserved byte, the content is moved.
  mutating func endNested(from contentOffset: Int) {
    let length = count - contentOffset
    if length >= 0x80 {
      let significantBits = length.bitWidth - length.leadingZeroBitCount
      let extra = (significantBits - 1) / 7  // The bytes needed beyond the first. A varint holds seven bits per byte.
      reserve(extra)
      (start + contentOffset + extra).copyMemory(from: start + contentOffset, byteCount: length)
      count += extra
    }
    _ = store(varint: UInt64(length), at: contentOffset - 1)
  }
}

extension FieldWriter: Visitor {
  mutating func visitSingularUInt64Field(value: UInt64, fieldNumber: Int) {
    writeTag(fieldNumber, .varint)
    write(varint: value)
  }

  mutating func visitSingularInt64Field(value: Int64, fieldNumber: Int) {
    visitSingularUInt64Field(value: UInt64(bitPattern: value), fieldNumber: fieldNumber)
  }

  mutating func visitSingularBoolField(value: Bool, fieldNumber: Int) {
    visitSingularUInt64Field(value: value ? 1 : 0, fieldNumber: fieldNumber)
  }

  mutating func visitSingularEnumField(value: some Enum, fieldNumber: Int) {
    visitSingularInt64Field(value: Int64(value.rawValue), fieldNumber: fieldNumber)
  }

  mutating func visitPackedEnumField(value: [some Enum], fieldNumber: Int) {
    let contentOffset = beginNested(fieldNumber)
    for element in value { write(varint: UInt64(truncatingIfNeeded: element.rawValue)) }
    endNested(from: contentOffset)
  }

  mutating func visitSingularBytesField(value: Data, fieldNumber: Int) {
    writeTag(fieldNumber, .lengthDelimited)
    write(varint: UInt64(value.count))
    value.withUnsafeBytes { write($0) }
  }

  mutating func visitSingularStringField(value: String, fieldNumber: Int) {
    visitSingularBytesField(value: Data(value.utf8), fieldNumber: fieldNumber)
  }

  mutating func visitSingularMessageField(value: some Message, fieldNumber: Int) {
    let contentOffset = beginNested(fieldNumber)
    write(value)
    endNested(from: contentOffset)
  }

  mutating func visitRepeatedMessageField(value: [some Message], fieldNumber: Int) {
    for message in value { visitSingularMessageField(value: message, fieldNumber: fieldNumber) }
  }

  mutating func visitUnknown(bytes: Data) { bytes.withUnsafeBytes { write($0) } }

  func visitSingularDoubleField(value: Double, fieldNumber: Int) { unsupported() }

  func visitMapField<Key, Value: MapValueType>(
    fieldType: _ProtobufMap<Key, Value>.Type, value: _ProtobufMap<Key, Value>.BaseType, fieldNumber: Int
  ) { unsupported() }

  func visitMapField<Key, Value>(
    fieldType: _ProtobufEnumMap<Key, Value>.Type, value: _ProtobufEnumMap<Key, Value>.BaseType, fieldNumber: Int
  ) where Value.RawValue == Int { unsupported() }

  func visitMapField<Key, Value>(
    fieldType: _ProtobufMessageMap<Key, Value>.Type, value: _ProtobufMessageMap<Key, Value>.BaseType, fieldNumber: Int
  ) { unsupported() }

  private func unsupported() -> Never { preconditionFailure("etcd's messages have no field of this type") }
}
