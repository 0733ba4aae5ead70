import DiskIO
import Platform

/// Tells a torn tail from damage.
///
/// A batch is written in one call and synced before the next one, so a crash leaves at most the last batch incomplete.
/// Each of its sectors was either written or still has the zeros that the segment was filled with. Such a batch can be
/// cut off, because it was never acknowledged. Anything else changed after it was written, and cutting there would lose
/// acknowledged data:
///
///     …frame frame [batch ###0000####] 000000        torn: a sector is missing, and no batch follows
///     …frame [batch ##x#] [batch ####] 000000        damage: a batch follows, so this one had been synced
///     …frame [batch ##x#] 00000000000000000000       damage: no sector of it is missing
///
/// etch begins each batch with a checksum record, so a later batch can be recognized. etcd doesn't mark its batches, so
/// only etcd's own rule applies to them: a record with a sector of zeros is torn.
extension SegmentReader {
  static let sectorSize = 512
  private static let blockSize = 8 * sectorSize

  /// The contents after the last complete record of the last segment.
  enum Tail {
    case nothing
    /// Part of a batch that was never acknowledged.
    case torn
    case damage(String)
  }

  /// - Parameter step: the result of ``next()`` at the current offset: `.end` or `.damage`.
  mutating func tail(after step: Step) throws(DiskError) -> Tail {
    let remainder = try scanRemainder()
    if remainder == .laterBatch { return .damage("the record is unreadable, and later writes follow it") }
    let sectorEnd = min(size, (offset / Self.sectorSize + 1) * Self.sectorSize)
    let sector = try bytes(offset..<sectorEnd)
    guard case .damage(let problem) = step else {
      // The length field is zero. If its sector was never written, the rest of the sector must be zero too.
      guard sector.allSatisfy({ $0 == 0 }) else {
        return .damage("the record's length field is zero, but more data follows")
      }
      return remainder == .nonZeroBytes ? .torn : .nothing
    }
    // A length field never spans sectors, so an invalid length means damage and not a torn write.
    guard let (length, padding) = Frame.decodeLength(try lengthField(at: offset)) else { return .damage(problem) }
    let isHeaderInSameSector = sector.count >= Frame.lengthSize + Frame.headerSizeMax
    if isHeaderInSameSector {  // The header was then written together with the length, so the two must agree.
      let header = sector.dropFirst(Frame.lengthSize).prefix(length)
      let stored = header.withUnsafeBytes { StoredRecord($0, isPrefix: true) }
      guard let stored, stored.payload.isEmpty || stored.payload.upperBound == length else {
        return .damage("the record's length field does not match its content")
      }
    }
    let end = offset + Frame.lengthSize + length + padding
    if end > size { return .torn }  // The file ends within the record.
    return try hasZeroSector(offset + Frame.lengthSize..<end) ? .torn : .damage(problem)
  }

  /// Whether the range has a sector, or part of one, with only zeros.
  private mutating func hasZeroSector(_ range: Range<Int>) throws(DiskError) -> Bool {
    var start = range.lowerBound
    while start < range.upperBound {
      let end = min(range.upperBound, (start / Self.sectorSize + 1) * Self.sectorSize)
      if try isZero(start..<end) { return true }
      start = end
    }
    return false
  }

  private enum Remainder { case onlyZeros, nonZeroBytes, laterBatch }

  /// Searches everything after the current offset for non-zero bytes and for the beginning of a batch: a checksum
  /// record followed by a record that is valid when verified against that checksum.
  private mutating func scanRemainder() throws(DiskError) -> Remainder {
    var remainder = Remainder.onlyZeros
    var position = offset
    while position < size {
      let field = try lengthField(at: position)
      if field == 0 {
        position += Frame.lengthSize
        if position % Self.sectorSize == 0 {  // Jump over a hole in the file.
          guard let written = try file.nextWritten(from: position) else { break }
          position = max(position, written & ~7)  // Frames are 8-byte aligned.
          // Also skip whole blocks of zeros, because the unused space of a copied segment is not a hole.
          while position + Self.blockSize <= size, try isZero(position..<position + Self.blockSize) {
            position += Self.blockSize
          }
        }
        continue
      }
      remainder = .nonZeroBytes
      if position > offset, try beginsBatch(at: position, field) { return .laterBatch }
      position += Frame.lengthSize
    }
    return remainder
  }

  private mutating func isZero(_ range: Range<Int>) throws(DiskError) -> Bool {
    try bytes(range).withUnsafeBytes { bytes in
      guard let start = bytes.baseAddress, let first = bytes.first else { return true }
      // All bytes are zero if the first is zero and each byte equals the next.
      return first == 0 && memcmp(start, start + 1, bytes.count - 1) == 0
    }
  }

  private mutating func beginsBatch(at position: Int, _ field: UInt64) throws(DiskError) -> Bool {
    let checksumRecordLengths = 4...9  // Two tags, the kind, and the checksum as a varint.
    guard let (length, _) = Frame.decodeLength(field), checksumRecordLengths.contains(length) else { return false }
    let record = try bytes(position + Frame.lengthSize..<position + Frame.lengthSize + length)
    guard let stored = record.withUnsafeBytes({ StoredRecord($0) }), stored.kind == LogRecord.Kind.checksum.rawValue
    else { return false }
    var lookahead = try SegmentReader(file, continuing: nil, at: position)
    if case .record = try lookahead.next() { return true }
    return false
  }
}
