extension Record {
  /// Appends the record's key in the backend file: `main _ sub` with big-endian numbers, and a `t` for a tombstone.
  ///
  ///     00 00 00 00 00 00 00 05  5f  00 00 00 00 00 00 00 00  74
  public func encodeRevision(into bytes: inout [UInt8]) {
    withEncodedRevision { bytes.append(contentsOf: $0) }
  }

  /// Calls `body` with the same bytes, which are valid only during the call.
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

  /// Writes the record's value in the backend file: a `mvccpb.KeyValue`. A tombstone's contains only the key, and
  /// that of a revision bump nothing.
  /// - Parameter room: has at least ``keyValueByteCount`` bytes.
  public func encodeKeyValue(into room: UnsafeMutableRawBufferPointer) {
    var writer = RoomWriter(room: room)
    writeFields(withValue: true, to: &writer)
  }

  public var keyValueByteCount: Int { byteCount(withValue: true) }

  fileprivate func byteCount(withValue: Bool) -> Int {
    var counter = ByteCounter()
    writeFields(withValue: withValue, to: &counter)
    return counter.count
  }

  @inline(__always)
  fileprivate func writeFields(withValue isWanted: Bool, to writer: inout some FieldWriter) {
    if keyCount == 0 { return }
    withKey { writer.write(field: 1, run: $0) }
    if isTombstone { return }
    writer.write(field: 2, number: createRevision)
    writer.write(field: 3, number: modRevision)
    writer.write(field: 4, number: version)
    if isWanted { withValue { writer.write(field: 5, run: $0) } }
    writer.write(field: 6, number: lease)
  }
}

extension [Record] {
  /// Encodes a message in which the records are a repeated `mvccpb.KeyValue`, between fields that are encoded already.
  public func encoded(
    asField field: UInt64, withValues: Bool, after head: UnsafeRawBufferPointer, before tail: UnsafeRawBufferPointer
  ) -> [UInt8] {
    var counter = ByteCounter(count: head.count + tail.count)
    for record in self {
      let size = record.byteCount(withValue: withValues)
      counter.begin(field: field, byteCount: size)
      counter.count += size
    }
    return [UInt8](unsafeUninitializedCapacity: counter.count) { room, count in
      var writer = RoomWriter(room: UnsafeMutableRawBufferPointer(room))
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

/// Takes protobuf's fields. The same code measures and writes them, so that a message fits its room exactly.
private protocol FieldWriter {
  mutating func write(varint: UInt64)
  mutating func write(_ run: UnsafeRawBufferPointer)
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
  mutating func write(field: UInt64, run: UnsafeRawBufferPointer) {
    if run.isEmpty { return }
    begin(field: field, byteCount: run.count)
    write(run)
  }

  @inline(__always)
  mutating func begin(field: UInt64, byteCount: Int) {
    write(varint: field << 3 | 2)
    write(varint: UInt64(byteCount))
  }
}

private struct ByteCounter: FieldWriter {
  var count = 0

  mutating func write(varint number: UInt64) { count += (70 - (number | 1).leadingZeroBitCount) / 7 }
  mutating func write(_ run: UnsafeRawBufferPointer) { count += run.count }
}

private struct RoomWriter: FieldWriter {
  let room: UnsafeMutableRawBufferPointer
  var count = 0

  mutating func write(varint number: UInt64) {
    var rest = number
    while rest >= 0x80 {
      room[count] = UInt8(truncatingIfNeeded: rest) | 0x80
      (rest, count) = (rest >> 7, count + 1)
    }
    room[count] = UInt8(truncatingIfNeeded: rest)
    count += 1
  }

  mutating func write(_ run: UnsafeRawBufferPointer) {
    UnsafeMutableRawBufferPointer(rebasing: room[count...]).copyMemory(from: run)
    count += run.count
  }
}
