import CPlatform

/// The CRC-32C (Castagnoli) checksum of a sequence of bytes, which may be added in parts.
///
/// Equal to Go's `crc32.Update(value, crc32.MakeTable(crc32.Castagnoli), bytes)`. The value is the whole state, so a
/// checksum can continue from one file to the next. The processor's CRC instruction is used if there is one.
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

  /// The "slicing-by-8" algorithm: looks up each of eight bytes in its own table, and XORs the results.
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

  /// Eight tables of 256 entries. Table n starts at n * 0x100, and has the CRC of each byte followed by n zero bytes.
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
