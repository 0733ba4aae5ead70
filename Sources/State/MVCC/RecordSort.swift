/// Sorts records by key. Comparing whole keys causes many cache misses, so this copies the first eight bytes of each
/// key into one array and sorts that. Each run of equal pieces is then sorted by the next eight bytes, and so on:
///
///     load/000 | 000007      load/000 | 000012      load/001 | …
extension ContiguousArray<Record> {
  /// The indices of the records in order of key. The sort is stable.
  func indicesByKey() -> [Int] {
    var pieces = indices.map { KeyPiece(of: self[$0], at: 0, index: $0) }
    pieces.withUnsafeMutableBufferPointer { pieces in
      // Use an explicit stack, because two revisions of a 1 MiB key would recurse 131,072 levels deep.
      var unsorted = [(range: pieces.indices, offset: 0)]
      while let (range, offset) = unsorted.popLast() {
        var group = UnsafeMutableBufferPointer(rebasing: pieces[range])
        group.sort { $0.bytes != $1.bytes ? $0.bytes < $1.bytes : $0.tieBreaker < $1.tieBreaker }
        // Find each run of equal pieces whose keys continue, and queue it for sorting by the keys' next pieces.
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
  /// Orders pieces with equal `bytes`. The high 16 bits hold the key's remaining length, capped at 9, so that shorter
  /// keys sort first. The low 48 bits hold the record's index, which makes the sort stable.
  let tieBreaker: UInt64

  init(of record: Record, at offset: Int, index: Int) {
    let (bytes, remaining) = record.withKey { key -> (UInt64, Int) in
      let remaining = key.count - offset
      if remaining >= Self.size {
        return (UInt64(bigEndian: key.loadUnaligned(fromByteOffset: offset, as: UInt64.self)), remaining)
      }
      let rest = key[offset...].reduce(0) { $0 << 8 | UInt64($1) }
      return (remaining == 0 ? 0 : rest << (8 * UInt64(Self.size - remaining)), remaining)
    }
    self.bytes = bytes
    tieBreaker = UInt64(min(remaining, Self.size + 1)) << 48 | UInt64(index)
  }

  var index: Int { Int(tieBreaker & 0xffff_ffff_ffff) }
  /// True if the key has bytes after this piece.
  var continues: Bool { tieBreaker >> 48 > Self.size }
}
