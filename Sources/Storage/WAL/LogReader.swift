import DiskIO
import Platform

/// Reads the write-ahead log of a stopped node without modifying it.
public enum LogReader {
  /// Calls `body` for each record in order. Throws on damage, but ignores a last write that a crash left incomplete.
  public static func forEachRecord(
    in folder: String, on disk: any Disk, _ body: (LogRecord) throws -> Void
  ) throws {
    let segments = try LogWriter.segments(in: folder, on: disk)
    var chain: CRC32C?
    for segment in segments {
      let path = "\(folder)/\(segment.fileName)"
      let file = try withLogError { () throws(DiskError) in try disk.open(path, .read) }
      defer { file.close() }
      var reader = try withLogError { () throws(DiskError) in try SegmentReader(file, continuing: chain) }
      var step = try withLogError { () throws(DiskError) in try reader.next() }
      while case .record(let record) = step {
        try body(record)
        step = try withLogError { () throws(DiskError) in try reader.next() }
      }
      chain = reader.chain
      guard case .damage(var problem) = step else { continue }
      if segment == segments.last {
        let tail = try withLogError { () throws(DiskError) in try reader.tail(after: step) }
        guard case .damage(let tailProblem) = tail else { continue }
        problem = tailProblem
      }
      throw LogError.damaged(path: path, offset: reader.offset, what: problem)
    }
  }
}
