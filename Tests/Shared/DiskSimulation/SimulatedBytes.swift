import Foundation

/// The contents of a file. Zeros at the end are only counted, so preallocated space needs no memory.
struct SimulatedBytes {
  private(set) var size = 0
  private var kept: [UInt8] = []

  /// All bytes from here on are zero.
  var keptCount: Int { kept.count }

  /// Reads bytes from an offset, fewer if the file ends before.
  func read(_ count: Int, at offset: Int) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: max(0, min(count, size - offset)))
    guard offset < kept.count else { return bytes }
    bytes.withUnsafeMutableBytes { target in
      kept.withUnsafeBytes { target.copyMemory(from: .init(rebasing: $0[offset...].prefix(target.count))) }
    }
    return bytes
  }

  mutating func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) {
    let end = offset + bytes.count
    size = max(size, end)
    let isLast = end >= kept.count
    let count = isLast ? Self.countWithoutLastZeros(bytes) : bytes.count
    if isLast {
      let missing = (count == 0 ? min(offset, kept.count) : offset + count) - kept.count
      if missing > 0 { kept += [UInt8](repeating: 0, count: missing) } else { kept.removeLast(-missing) }
    }
    guard count > 0 else { return }
    kept.withUnsafeMutableBytes {
      UnsafeMutableRawBufferPointer(rebasing: $0[offset...]).copyMemory(from: .init(rebasing: bytes.prefix(count)))
    }
  }

  mutating func flipBit(at offset: Int, _ bit: Int) {
    var byte = read(1, at: offset)
    byte[0] ^= 1 << bit
    byte.withUnsafeBytes { write($0, at: offset) }
  }

  mutating func resize(to newSize: Int) {
    if newSize < kept.count { kept.removeLast(kept.count - newSize) }
    size = newSize
  }

  /// Compares shrinking parts of the bytes with themselves shifted by one, which is fast even in debug builds.
  private static func countWithoutLastZeros(_ bytes: UnsafeRawBufferPointer) -> Int {
    var (count, part) = (bytes.count, bytes.count)
    while part > 0, count > 0, let start = bytes.baseAddress {
      part = min(part, count)
      let first = start + (count - part)
      if bytes[count - part] == 0, memcmp(first, first + 1, part - 1) == 0 { count -= part } else { part /= 2 }
    }
    return count
  }
}
