extension Record {
  /// Appends the record's key in the backend file: `main _ sub` with big-endian numbers, and a `t` for a tombstone.
  ///
  ///     00 00 00 00 00 00 00 05  5f  00 00 00 00 00 00 00 00  74
  public func encodeRevision(into bytes: inout [UInt8]) {
    withEncodedRevision { bytes.append(contentsOf: $0) }
  }

  /// Calls `body` with the bytes that ``encodeRevision(into:)`` appends. They are valid only during the call.
  @inline(__always)
  public func withEncodedRevision(_ body: (UnsafeRawBufferPointer) -> Void) {
    withUnsafeTemporaryAllocation(byteCount: 18, alignment: 1) { bytes in
      bytes.storeBytes(of: modRevision.bigEndian, as: Int64.self)
      bytes[8] = UInt8(ascii: "_")
      bytes.storeBytes(of: revision.sub.bigEndian, toByteOffset: 9, as: Int64.self)
      bytes[17] = UInt8(ascii: "t")
      body(UnsafeRawBufferPointer(rebasing: bytes[..<(isTombstone ? 18 : 17)]))
    }
  }

  /// Writes the record's value in the backend file: a `mvccpb.KeyValue`. For a tombstone the message has only the key,
  /// and for the keyless record of `snapshot restore --bump-revision` it is empty.
  /// - Parameter buffer: must hold at least ``keyValueByteCount`` bytes.
  public func encodeKeyValue(into buffer: UnsafeMutableRawBufferPointer) {
    var writer = BufferWriter(buffer: buffer)
    writeFields(withValue: true, to: &writer)
  }

  public var keyValueByteCount: Int { byteCount(withValue: true) }

  fileprivate func byteCount(withValue: Bool) -> Int {
    var counter = ByteCounter()
    writeFields(withValue: withValue, to: &counter)
    return counter.count
  }

  @inline(__always)
  fileprivate func writeFields(withValue includesValue: Bool, to writer: inout some FieldWriter) {
    if keyCount == 0 { return }  // A revision bump has no fields.
    withKey { writer.write(field: 1, bytes: $0) }
    if isTombstone { return }
    writer.write(field: 2, number: createRevision)
    writer.write(field: 3, number: modRevision)
    writer.write(field: 4, number: version)
    if includesValue { withValue { writer.write(field: 5, bytes: $0) } }
    writer.write(field: 6, number: lease)
  }
}

extension [Record] {
  /// Encodes the records as a repeated `mvccpb.KeyValue` field, between the already encoded fields `head` and `tail`.
  public func encoded(
    asField field: UInt64, withValues: Bool, after head: UnsafeRawBufferPointer, before tail: UnsafeRawBufferPointer
  ) -> [UInt8] {
    var counter = ByteCounter(count: head.count + tail.count)
    for record in self {
      let size = record.byteCount(withValue: withValues)
      counter.begin(field: field, byteCount: size)
      counter.count += size
    }
    return [UInt8](unsafeUninitializedCapacity: counter.count) { buffer, count in
      var writer = BufferWriter(buffer: UnsafeMutableRawBufferPointer(buffer))
      writer.write(head)
      for record in self {
        writer.begin(field: field, byteCount: record.byteCount(withValue: withValues))
        record.writeFields(withValue: withValues, to: &writer)
      }
      writer.write(tail)
      count = writer.count
    }
  }
}

/// A sink for protobuf fields. The same code measures and writes a message, so the message fits its buffer exactly.
private protocol FieldWriter {
  mutating func write(varint: UInt64)
  mutating func write(_ bytes: UnsafeRawBufferPointer)
}

// A tag is the field number shifted left by 3, plus the wire type: 2 for bytes, 0 for a number.
extension FieldWriter {
  @inline(__always)
  mutating func write(field: UInt64, number: Int64) {
    if number == 0 { return }
    write(varint: field << 3)
    write(varint: UInt64(bitPattern: number))
  }

  @inline(__always)
  mutating func write(field: UInt64, bytes: UnsafeRawBufferPointer) {
    if bytes.isEmpty { return }
    begin(field: field, byteCount: bytes.count)
    write(bytes)
  }

  @inline(__always)
  mutating func begin(field: UInt64, byteCount: Int) {
    write(varint: field << 3 | 2)
    write(varint: UInt64(byteCount))
  }
}

private struct ByteCounter: FieldWriter {
  var count = 0

  mutating func write(varint number: UInt64) {
    // A varint holds 7 bits per byte, and has at least one byte.
    let bitCount = 64 - (number | 1).leadingZeroBitCount
    count += (bitCount + 6) / 7
  }
  mutating func write(_ bytes: UnsafeRawBufferPointer) { count += bytes.count }
}

private struct BufferWriter: FieldWriter {
  let buffer: UnsafeMutableRawBufferPointer
  var count = 0

  mutating func write(varint number: UInt64) {
    var rest = number
    while rest >= 0x80 {
      buffer[count] = UInt8(truncatingIfNeeded: rest) | 0x80
      rest >>= 7
      count += 1
    }
    buffer[count] = UInt8(truncatingIfNeeded: rest)
    count += 1
  }

  mutating func write(_ bytes: UnsafeRawBufferPointer) {
    UnsafeMutableRawBufferPointer(rebasing: buffer[count...]).copyMemory(from: bytes)
    count += bytes.count
  }
}
