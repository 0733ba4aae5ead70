// Protobuf's varints: seven bits a byte, lowest first, with the top bit set in all bytes but the last.
//
//     300  ->  ac 02

extension RangeReplaceableCollection<UInt8> {
  @inlinable
  public mutating func append(varint number: UInt64) {
    var rest = number
    while rest >= 0x80 {
      append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    append(UInt8(truncatingIfNeeded: rest))
  }
}

extension Collection<UInt8> where SubSequence == Self {
  /// Removes a number from the front and returns it. Returns nil, and removes nothing, if there is no valid number.
  @inlinable
  public mutating func popVarint() -> UInt64? {
    var value: UInt64 = 0
    var shift: UInt64 = 0
    var position = startIndex
    while position < endIndex, shift < 64 {
      let byte = self[position]
      formIndex(after: &position)
      value |= UInt64(byte & 0x7f) << shift
      if byte < 0x80 {
        self = self[position...]
        return value
      }
      shift += 7
    }
    return nil
  }
}

extension BidirectionalCollection<UInt8> where SubSequence == Self {
  /// Like `popVarint()`, but also rejects a varint that is padded with zeros, which no encoder writes.
  mutating func popShortestVarint() -> UInt64? {
    let original = self
    guard let value = popVarint() else { return nil }
    let varint = original[..<startIndex]
    let isPadded = varint.count > 1 && varint.last == 0
    return isPadded ? nil : value
  }
}
