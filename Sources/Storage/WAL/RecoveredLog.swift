import DiskIO
import Platform

/// A log that has been read and locked. Its files are unchanged until ``resume()``.
public struct RecoveredLog {
  /// The path at which ``resume()`` backs up a torn batch, one that a crash left incomplete; nil if there is none.
  public let brokenCopy: String?
  private let writer: LogWriter
  private let tail: any DiskFile  // The last segment.
  /// The position of the last batch in the tail, up to its last complete record.
  private let lastBatch: Range<Int>

  /// Reads the records of a log. Throws for any damage other than a torn tail.
  /// - Parameters:
  ///   - index: the caller needs the entries after this index. Reading starts in the segment that contains it.
  ///   - each: called for each record in order, including some before `index`.
  public static func read(
    _ folder: String, on disk: any Disk, from index: UInt64, segmentSize: Int = LogWriter.segmentSize,
    each: (LogRecord) throws(InvalidRecord) -> Void
  ) throws(LogError) -> RecoveredLog {
    let segments = try LogWriter.segments(in: folder, on: disk)
    let first = try startingSegmentIndex(for: index, in: segments, folder)
    var state: LogRecord?
    var metadata: LogRecord?
    var chain: CRC32C?  // The running checksum, which continues from one segment to the next.
    for (number, segment) in segments.enumerated() where number >= first {
      let path = "\(folder)/\(segment.fileName)"
      let isTail = number == segments.count - 1
      let file = try withLogError { () throws(DiskError) in try disk.open(path, isTail ? .update : .read) }
      if isTail { try withLogError { () throws(DiskError) in try file.lock() } }
      var reader = try withLogError { () throws(DiskError) in try SegmentReader(file, continuing: chain) }
      var step = try withLogError { () throws(DiskError) in try reader.next() }
      while case .record(let record) = step {
        if record.kind == .metadata {
          guard metadata == nil || metadata == record else {
            throw .damaged(path: path, offset: reader.recordOffset, what: "the log of another member starts here")
          }
          metadata = record
        }
        if record.kind == .state { state = record }
        do throws(InvalidRecord) {
          try each(record)
        } catch {
          throw .damaged(path: path, offset: reader.recordOffset, what: error.what)
        }
        step = try withLogError { () throws(DiskError) in try reader.next() }
      }
      chain = reader.chain
      guard isTail else {
        if case .damage(let problem) = step { throw .damaged(path: path, offset: reader.offset, what: problem) }
        continue
      }
      var brokenCopy: String?
      switch try withLogError({ () throws(DiskError) in try reader.tail(after: step) }) {
      case .damage(let problem): throw .damaged(path: path, offset: reader.offset, what: problem)
      case .torn: brokenCopy = path + ".broken"
      case .nothing: break
      }
      let writer = LogWriter(
        folder: folder, disk: disk, segmentSize: segmentSize, segments: segments, tail: file, position: reader.offset,
        chain: reader.chain, metadata: metadata, state: state)
      return RecoveredLog(
        brokenCopy: brokenCopy, writer: writer, tail: file, lastBatch: reader.batchOffset..<reader.offset)
    }
    preconditionFailure("the last segment ends the loop")
  }

  /// Cuts off a batch that a crash left incomplete, and opens the log for appending.
  public func resume() throws(LogError) -> LogWriter {
    try withLogError { () throws(DiskError) in
      if let brokenCopy {
        try copyLastBatch(to: brokenCopy)
        try tail.truncate(to: lastBatch.upperBound)
        try tail.sync()
      }
      // Ignore a failure to preallocate: the log can still be read, and a later append reports a full disk.
      if lastBatch.upperBound < writer.segmentSize { try? tail.preallocate(writer.segmentSize) }
      try rewriteLastBatch()
    }
    return writer
  }

  /// Releases the lock of a log that wasn't resumed.
  public func close() { tail.close() }

  /// Backs up the torn batch before it is cut off, in case it is really damaged data. The copy is a sparse file that
  /// omits zeros and earlier batches, because a full disk is a common cause of torn writes.
  private func copyLastBatch(to path: String) throws(DiskError) {
    let copy = try writer.disk.open(path, .create)
    defer { copy.close() }
    let zeros = [UInt8](repeating: 0, count: 64 << 10)
    let size = try tail.size()
    var offset = lastBatch.lowerBound
    while offset < size, let start = try tail.nextWritten(from: offset) {
      let bytes = try tail.read(zeros.count, at: start)
      if bytes != zeros { try copy.write(bytes, at: start) }
      offset = start + zeros.count
    }
    try copy.truncate(to: size)
    try copy.sync()
    try writer.disk.syncDirectory(writer.folder)
  }

  /// Makes the last batch durable, in case its writer crashed or failed to sync it. Syncing without rewriting is not
  /// enough, because after a failed sync Linux treats unwritten pages as clean.
  private func rewriteLastBatch() throws(DiskError) {
    try tail.write(try tail.read(lastBatch.count, at: lastBatch.lowerBound), at: lastBatch.lowerBound)
    try tail.sync()
  }

  /// The segment in which to start reading: the last one that begins at or before an index.
  private static func startingSegmentIndex(for index: UInt64, in segments: [Segment], _ folder: String) throws(LogError)
    -> Int
  {
    guard let oldest = segments.first else { throw .missingSegment(folder: folder, what: "it has no segments") }
    guard let found = segments.lastIndex(where: { $0.firstIndex <= index }) else {
      throw .missingSegment(
        folder: folder, what: "its oldest segment is \(oldest.fileName), which begins after entry \(index)")
    }
    return found
  }
}
