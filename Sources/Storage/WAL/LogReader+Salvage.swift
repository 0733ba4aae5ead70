import DiskIO
import Platform

extension LogReader {
  /// An item found while scanning a log that may be damaged.
  public enum ScanItem {
    /// A record with the right checksum.
    case record(LogRecord, path: String, offset: Int)
    case damage(LogError)
    /// An incomplete write at the very end, as a crash leaves it.
    case tornEnd
  }

  /// Calls `body` for each record and each place of damage, in order, and continues after damage.
  ///
  /// - Parameter index: the caller needs the entries after this index. Reading starts in the segment that contains it.
  public static func scan<Failure: Error>(
    in folder: String, on disk: any Disk, from index: UInt64 = 0, _ body: (ScanItem) throws(Failure) -> Void
  ) throws(Failure) {
    let segments: [Segment]
    do throws(DiskError) {
      segments = try disk.list(folder).compactMap { Segment(fileName: $0) }
    } catch {
      return try body(.damage(.disk(error)))
    }
    var chain: CRC32C?
    let firstNeeded = segments.lastIndex { $0.firstIndex <= index } ?? 0
    for segment in segments[firstNeeded...] {
      var scanner = SegmentScanner(
        path: "\(folder)/\(segment.fileName)", disk: disk, isLast: segment == segments.last, chain: chain)
      while let item = scanner.next() { try body(item) }
      chain = scanner.chain
    }
  }
}

/// Iterates over the records and the damage in one segment.
private struct SegmentScanner {
  let path: String
  let disk: any Disk
  let isLast: Bool
  /// The running checksum at the segment's start, or at its end once it is scanned; nil if damage makes it unknown.
  var chain: CRC32C?
  var reader: SegmentReader?
  var isAtEnd = false

  mutating func next() -> LogReader.ScanItem? {
    if isAtEnd { return nil }
    do throws(DiskError) {
      var reader =
        if let open = self.reader.take() { open } else { try SegmentReader(disk.open(path, .read), continuing: chain) }
      defer { self.reader = reader }
      let step = try reader.next()
      if case .record(let record) = step { return .record(record, path: path, offset: reader.recordOffset) }
      return try item(after: step, &reader)
    } catch {
      isAtEnd = true
      chain = nil
      return .damage(.disk(error))
    }
  }

  /// Classifies a read that found no record as a clean end (nil), a torn write or damage, and moves past any damage.
  private mutating func item(
    after step: SegmentReader.Step, _ reader: inout SegmentReader
  ) throws(DiskError) -> LogReader.ScanItem? {
    let offset = reader.offset
    let checksum = reader.chain
    var problem = "records are missing"
    if case .damage(let description) = step { problem = description }
    switch try reader.tail(after: step) {
    case .nothing:
      isAtEnd = true
      chain = reader.chain
      // A segment is never created empty, so one without records is reported as damaged below.
      let hasRecords = offset > 0
      if hasRecords { return nil }
    case .torn:
      isAtEnd = try !reader.skipDamage()
      // etcd treats any zeroed sector as a torn write. Accept that only at the very end of the log. If valid records or
      // other segments follow, report damage below, because their writes may have been acknowledged.
      if isAtEnd, isLast { return .tornEnd }
    case .damage:
      isAtEnd = try !reader.skipDamage()
    }
    // A running member may be appending to the last segment. Treat its unfinished write like a torn one.
    if isLast, offset > 0, try wasAppended(to: reader.file, at: offset, continuing: checksum, since: step) {
      isAtEnd = true
      return .tornEnd
    }
    chain = nil
    return .damage(.damaged(path: path, offset: offset, what: problem))
  }

  /// Whether a running member has written at `offset` since `step` was read there, so that the damage is only apparent.
  private func wasAppended(
    to file: any DiskFile, at offset: Int, continuing checksum: CRC32C, since step: SegmentReader.Step
  ) throws(DiskError) -> Bool {
    var reader = try SegmentReader(file, continuing: checksum, at: offset)
    switch (step, try reader.next()) {
    case (_, .record), (.end, .damage): return true  // A whole or partial record has appeared.
    default: return false
    }
  }
}
