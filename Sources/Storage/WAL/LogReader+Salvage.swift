import DiskIO
import Platform

extension LogReader {
  /// A find in a log that may be damaged.
  public enum Find {
    /// A record with the right checksum.
    case record(LogRecord, path: String, offset: Int)
    case damage(LogError)
    /// An incomplete write at the very end, as a crash leaves it.
    case tornEnd
  }

  /// Calls `body` for each record and each place of damage, in order, and continues after damage.
  ///
  /// - Parameter index: the last entry that the caller doesn't need. Older segments are skipped.
  public static func forEachFind<Failure: Error>(
    in folder: String, on disk: any Disk, from index: UInt64 = 0, _ body: (Find) throws(Failure) -> Void
  ) throws(Failure) {
    let all: [Segment]
    do throws(DiskError) {
      all = try disk.list(folder).compactMap { Segment(fileName: $0) }
    } catch {
      return try body(.damage(.disk(error)))
    }
    var chain: CRC32C?
    for segment in all[(all.lastIndex { $0.firstIndex <= index } ?? 0)...] {
      var finds = SegmentFinds(
        path: "\(folder)/\(segment.fileName)", disk: disk, isLast: segment == all.last, chain: chain)
      while let find = finds.next() { try body(find) }
      chain = finds.chain
    }
  }
}

/// The finds in one segment.
private struct SegmentFinds {
  let path: String
  let disk: any Disk
  let isLast: Bool
  /// The checksum before the segment, and at last that after it; nil if damage hides it.
  var chain: CRC32C?
  var reader: SegmentReader?
  var isAtEnd = false

  mutating func next() -> LogReader.Find? {
    if isAtEnd { return nil }
    do throws(DiskError) {
      var reader =
        if let open = self.reader.take() { open } else { try SegmentReader(disk.open(path, .read), continuing: chain) }
      defer { self.reader = reader }
      let step = try reader.next()
      if case .record(let record) = step { return .record(record, path: path, offset: reader.recordOffset) }
      return try find(after: step, &reader)
    } catch {
      (isAtEnd, chain) = (true, nil)
      return .damage(.disk(error))
    }
  }

  private mutating func find(
    after step: SegmentReader.Step, _ reader: inout SegmentReader
  ) throws(DiskError) -> LogReader.Find? {
    let offset = reader.offset
    let checksum = reader.chain
    var what = "records are missing"
    if case .damage(let found) = step { what = found }
    switch try reader.tail(after: step) {
    case .nothing:
      (isAtEnd, chain) = (true, reader.chain)
      // Every segment is created with its first records.
      if offset > 0 { return nil }
    case .torn:
      isAtEnd = try !reader.skipDamage()
      // etcd takes any sector of zeros for a torn write. Records behind it may have been acknowledged, though.
      if isAtEnd, isLast { return .tornEnd }
    case .damage:
      isAtEnd = try !reader.skipDamage()
    }
    if isLast, offset > 0, try wasAppended(to: reader.file, at: offset, continuing: checksum, since: step) {
      isAtEnd = true
      return .tornEnd
    }
    chain = nil
    return .damage(.damaged(path: path, offset: offset, what: what))
  }

  /// Whether a running member has written at the offset since it was read. Its later writes then look like damage.
  private func wasAppended(
    to file: any DiskFile, at offset: Int, continuing checksum: CRC32C, since step: SegmentReader.Step
  ) throws(DiskError) -> Bool {
    var reader = try SegmentReader(file, continuing: checksum, at: offset)
    switch (step, try reader.next()) {
    case (_, .record), (.end, .damage): return true
    default: return false
    }
  }
}
