/// Sorts records by key. Comparing keys is slow when there are many, because each one is elsewhere in memory. So this sorts by
/// eight bytes of each key, which are copied next to each other, and looks at the next eight only where they are equal:
///
///     load/000 | 000007      load/000 | 000012      load/001 | …
extension ContiguousArray<Record> {
  /// The indices of the records in order of key. Those of one key stay in their order.
  func indicesByKey() -> [Int] {
    var pieces = indices.map { KeyPiece(of: self[$0], at: 0, index: $0) }
    pieces.withUnsafeMutableBufferPointer { pieces in
      // Not by recursion: two revisions of a key of 1 MiB would take it 131,072 levels deep.
      var unsorted = [(range: pieces.indices, offset: 0)]
      while let (range, offset) = unsorted.popLast() {
        var group = UnsafeMutableBufferPointer(rebasing: pieces[range])
        group.sort { $0.bytes != $1.bytes ? $0.bytes < $1.bytes : $0.order < $1.order }
        var start = range.lowerBound
        while start < range.upperBound {
          let first = pieces[start]
          var end = start + 1
          if first.continues {
            while end < range.upperBound, pieces[end].continues, pieces[end].bytes == first.bytes { end += 1 }
          }
          if end - start > 1 {
            let next = offset + KeyPiece.size
            for position in start..<end {
              let index = pieces[position].index
              pieces[position] = KeyPiece(of: self[index], at: next, index: index)
            }
            unsorted.append((start..<end, next))
          }
          start = end
        }
      }
    }
    return pieces.map(\.index)
  }
}

/// Eight bytes of a record's key.
private struct KeyPiece {
  static let size = 8

  /// The bytes as a number, with zeros after the key's end.
  let bytes: UInt64
  /// The number of bytes left in the key, at most 9, then the record's index: a key comes before its extensions, and the
  /// records of one key keep their order.
  let order: UInt64

  init(of record: Record, at offset: Int, index: Int) {
    let (bytes, left) = record.withKey { key -> (UInt64, Int) in
      let left = key.count - offset
      if left >= Self.size {
        return (UInt64(bigEndian: key.loadUnaligned(fromByteOffset: offset, as: UInt64.self)), left)
      }
      let rest = key[offset...].reduce(0) { $0 << 8 | UInt64($1) }
      return (left == 0 ? 0 : rest << (8 * UInt64(Self.size - left)), left)
    }
    self.bytes = bytes
    order = UInt64(min(left, Self.size + 1)) << 48 | UInt64(index)
  }

  var index: Int { Int(order & 0xffff_ffff_ffff) }
  /// True if the key has bytes after this piece.
  var continues: Bool { order >> 48 > Self.size }
}
