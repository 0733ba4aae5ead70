import DiskIO
import Platform

/// Reads a segment frame by frame and verifies its checksums.
struct SegmentReader {
  /// The contents at the current offset.
  enum Step {
    case record(LogRecord)
    /// Zeros, or the end of the file.
    case end
    /// A frame that is incomplete or has changed.
    case damage(String)
  }

  let file: any DiskFile
  let size: Int
  /// Offset of the next frame.
  private(set) var offset: Int
  /// Offset of the last record returned.
  private(set) var recordOffset: Int
  /// Offset of the last checksum record, and so of the current batch.
  private(set) var batchOffset: Int
  private(set) var chain: CRC32C  // The running checksum of all payloads.
  /// Whether `chain` is known, so that the next checksum record must match it. If not, that record is trusted.
  private var isChained: Bool

  /// The part of the file that was read last.
  private var window: [UInt8] = []
  private var windowStart = 0
  private static let windowSize = 1 << 20

  /// - Parameters:
  ///   - chain: the checksum at the end of the previous segment; nil for the first one.
  ///   - offset: where to start reading.
  init(_ file: any DiskFile, continuing chain: CRC32C?, at offset: Int = 0) throws(DiskError) {
    self.file = file
    self.size = try file.size()
    self.offset = offset
    self.recordOffset = offset
    self.batchOffset = offset
    self.chain = chain ?? CRC32C()
    self.isChained = chain != nil
  }

  mutating func next() throws(DiskError) -> Step {
    while true {
      let field = try lengthField(at: offset)
      if field == 0 { return .end }
      guard let (length, padding) = Frame.decodeLength(field) else { return .damage("the record's length is invalid") }
      guard length <= size - offset - Frame.lengthSize - padding else {
        return .damage("the record extends past the end of the file")
      }
      let start = try load(offset + Frame.lengthSize, length)
      let stored = window.withUnsafeBytes { StoredRecord(UnsafeRawBufferPointer(rebasing: $0[start..<start + length])) }
      guard let stored, let kind = LogRecord.Kind(rawValue: stored.kind) else { return .damage("not a valid record") }
      let payload = window[start + stored.payload.lowerBound..<start + stored.payload.upperBound]
      if kind == .checksum {
        guard !isChained || chain.value == stored.checksum else {
          return .damage("the stored checksum does not match the preceding records")
        }
        chain = CRC32C(continuing: stored.checksum)
        isChained = true
        batchOffset = offset
      } else {
        var continued = chain
        continued.update(payload)
        guard continued.value == stored.checksum else { return .damage("the record's checksum is wrong") }
        chain = continued
        isChained = true
      }
      recordOffset = offset
      offset += Frame.lengthSize + length + padding
      if kind != .checksum { return .record(LogRecord(kind, payload)) }
    }
  }

  /// Moves to the next record that can be verified, after damage; false if there is none.
  ///
  /// Each checksum continues the previous frame's. The first frame with an intact header therefore can't be verified
  /// and is skipped, but its stored checksum lets the reader verify the frames after it.
  mutating func skipDamage() throws(DiskError) -> Bool {
    var position = offset
    while position < size {
      let field = try lengthField(at: position)
      let start = position + Frame.lengthSize
      position = start
      if field == 0, position % Self.sectorSize == 0 {  // Jump over a hole in the file.
        guard let written = try file.nextWritten(from: position) else { break }
        position = max(position, written & ~7)  // Frames are 8-byte aligned.
      }
      guard field != 0, let (length, padding) = Frame.decodeLength(field), length <= size - start - padding else {
        continue
      }
      let header = try bytes(start..<start + min(length, Frame.headerSizeMax))
      guard let stored = header.withUnsafeBytes({ StoredRecord($0, isPrefix: true) }),
        LogRecord.Kind(rawValue: stored.kind) != nil
      else { continue }
      var resumed = self
      resumed.offset = start + length + padding
      resumed.chain = CRC32C(continuing: stored.checksum)
      resumed.isChained = true
      var trial = resumed
      guard case .record = try trial.next() else { continue }
      self = resumed
      return true
    }
    return false
  }

  /// Loads a range of bytes, which must lie within the file.
  /// - Returns: its position in the window.
  mutating func load(_ position: Int, _ count: Int) throws(DiskError) -> Int {
    if position < windowStart || position + count > windowStart + window.count {
      window = try file.read(max(count, Self.windowSize), at: position)
      // Pad a short read with zeros, because a running member may have cut off the unused end of the file.
      if window.count < count { window += repeatElement(0, count: count - window.count) }
      windowStart = position
    }
    return position - windowStart
  }

  /// The eight bytes at an offset as a little-endian number; 0 at the end of the file.
  mutating func lengthField(at position: Int) throws(DiskError) -> UInt64 {
    guard position + Frame.lengthSize <= size else { return 0 }
    let start = try load(position, Frame.lengthSize)
    return window.withUnsafeBytes { UInt64(littleEndian: $0.loadUnaligned(fromByteOffset: start, as: UInt64.self)) }
  }

  /// The bytes of a range, fewer at the end of the file.
  mutating func bytes(_ range: Range<Int>) throws(DiskError) -> ArraySlice<UInt8> {
    let count = min(range.upperBound, size) - range.lowerBound
    guard count > 0 else { return [] }
    let start = try load(range.lowerBound, count)
    return window[start..<start + count]
  }
}
