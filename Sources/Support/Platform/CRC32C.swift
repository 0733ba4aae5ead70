import CPlatform

/// The CRC-32C (Castagnoli) checksum of a sequence of bytes, which may be added in parts.
///
/// Equal to Go's `crc32.Update(value, crc32.MakeTable(crc32.Castagnoli), bytes)`. The value is the whole state, so a
/// checksum can continue from one file to the next. Where the processor has no instruction for it, eight bytes at a
/// time go through eight tables ("slicing by 8"):
///
///     bytes   b0 b1 b2 b3 | b4 b5 b6 b7
///             xor with value so far
///     tables  [7][6][5][4] [3][2][1][0]     each byte's share, as if followed by 7, 6, … 0 zero bytes
///     value   = xor of the eight
public struct CRC32C: Sendable, Hashable {
  /// The checksum of all bytes so far.
  public private(set) var value: UInt32

  /// - Parameter value: the checksum to continue from; 0 for a new one.
  public init(continuing value: UInt32 = 0) {
    self.value = value
  }

  public static func checksum(_ bytes: some Sequence<UInt8>) -> UInt32 {
    var crc = CRC32C()
    crc.update(bytes)
    return crc.value
  }

  @inlinable
  public mutating func update(_ bytes: some Sequence<UInt8>) {
    let contiguous: Void? = bytes.withContiguousStorageIfAvailable { update(UnsafeRawBufferPointer($0)) }
    if contiguous == nil {
      update(Array(bytes))
    }
  }

  public mutating func update(_ bytes: UnsafeRawBufferPointer) {
    if Self.hasInstruction {
      value = ~etch_crc32c(~value, bytes.baseAddress, bytes.count)
    } else {
      updateByTables(bytes)
    }
  }

  private static let hasInstruction = etch_has_crc32c()

  mutating func updateByTables(_ bytes: UnsafeRawBufferPointer) {
    var crc = ~value
    Self.tables.withUnsafeBufferPointer { tables in
      let table = tables.baseAddress!
      var offset = 0
      while bytes.count - offset >= 8 {
        let low = UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self)) ^ crc
        let high = UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 4, as: UInt32.self))
        let first = table[0x700 | Int(low & 0xff)] ^ table[0x600 | Int(low >> 8 & 0xff)]
        let second = table[0x500 | Int(low >> 16 & 0xff)] ^ table[0x400 | Int(low >> 24)]
        let third = table[0x300 | Int(high & 0xff)] ^ table[0x200 | Int(high >> 8 & 0xff)]
        let fourth = table[0x100 | Int(high >> 16 & 0xff)] ^ table[Int(high >> 24)]
        crc = first ^ second ^ third ^ fourth
        offset &+= 8
      }
      while offset < bytes.count {
        crc = crc >> 8 ^ table[Int(UInt8(truncatingIfNeeded: crc) ^ bytes[offset])]
        offset &+= 1
      }
    }
    value = ~crc
  }

  /// Eight tables of 256 entries. The first is that of the bytewise algorithm.
  private static let tables: [UInt32] = {
    let polynomial: UInt32 = 0x82f6_3b78  // Castagnoli's, bits reversed
    var tables = [UInt32](repeating: 0, count: 8 * 256)
    for byte in 0..<256 {
      var crc = UInt32(byte)
      for _ in 0..<8 {
        crc = crc & 1 == 1 ? crc >> 1 ^ polynomial : crc >> 1
      }
      tables[byte] = crc
    }
    for index in 256..<tables.count {
      let crc = tables[index - 256]
      tables[index] = crc >> 8 ^ tables[Int(crc & 0xff)]
    }
    return tables
  }()
}
