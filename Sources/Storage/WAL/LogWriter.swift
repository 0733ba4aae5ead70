import DiskIO
import Platform

/// The open write-ahead log. Appends batches of records to a chain of segments in one directory.
///
///     …1-0000.wal            …2-00c8.wal            …3-0190.wal   <- the tail, preallocated to 64 MB
///     [checksum][metadata][state] [batch][batch]…   [checksum][metadata][state] [batch] 0000000000
///
/// The format is etcd's (`server/storage/wal`). Each batch begins with a checksum record, which etcd also accepts.
/// Recovery uses these records to tell a torn batch, which a crash left incomplete, from one that was damaged later.
///
/// After a failed append it is unknown what reached the disk, so the log accepts no more appends until it is reopened
/// and recovered. Use a writer from one thread at a time.
public final class LogWriter {
  /// Size at which a segment is closed and the next one begun: etcd's 64 MB.
  public static let segmentSize = 64_000_000
  /// The tail is filled with zeros ahead of the writes, in steps of this size. Overwritten bytes sync faster than
  /// preallocated space, because the file system has no metadata to update.
  static let zeroFillSize = 256 << 10

  public let folder: String
  /// The bytes of records appended since the log was opened.
  public private(set) var byteCount = 0
  /// Whether the tail lacks space because of ``lend(byteCount:)``.
  public private(set) var hasLentSpace = false
  let disk: any Disk
  let segmentSize: Int
  /// Oldest first. The last one is the tail.
  private var segments: [Segment]
  private var tail: any DiskFile
  /// Offset of the next batch.
  private var position: Int
  /// The tail contains written zeros from `position` up to here.
  private var zeroedEnd: Int
  private var chain: CRC32C  // The running checksum of all payloads.
  private var metadata: LogRecord?  // The latest metadata and state records are repeated in each new segment.
  private var state: LogRecord?
  private var failure: LogError?
  private var buffer: [UInt8] = []

  init(
    folder: String, disk: any Disk, segmentSize: Int, segments: [Segment], tail: any DiskFile, position: Int,
    chain: CRC32C, metadata: LogRecord?, state: LogRecord?
  ) {
    self.folder = folder
    self.disk = disk
    self.segmentSize = segmentSize
    self.segments = segments
    self.tail = tail
    self.position = position
    self.zeroedEnd = position
    self.chain = chain
    self.metadata = metadata
    self.state = state
  }

  /// The number of segments, including the tail but not those given up by ``release(upTo:keeping:)``.
  public var segmentCount: Int { segments.count }

  /// Whether the directory contains a log.
  public static func exists(_ folder: String, on disk: any Disk) throws(LogError) -> Bool {
    try withLogError { () throws(DiskError) in
      guard try disk.exists(folder) else { return false }
      return try disk.list(folder).contains { Segment(fileName: $0) != nil }
    }
  }

  /// Throws if another process has the log open.
  public static func checkUnused(_ folder: String, on disk: any Disk) throws(LogError) {
    guard let last = try segments(in: folder, on: disk).last else { return }
    try withLogError { () throws(DiskError) in
      let tail = try disk.open("\(folder)/\(last.fileName)", .update)
      defer { tail.close() }
      try tail.lock()
    }
  }

  /// The directory's segments, oldest first; throws if there is a gap.
  static func segments(in folder: String, on disk: any Disk) throws(LogError) -> [Segment] {
    let names = try withLogError { () throws(DiskError) in try disk.list(folder) }
    let segments = names.compactMap { Segment(fileName: $0) }
    for (before, after) in zip(segments, segments.dropFirst()) where after.sequence != before.sequence + 1 {
      throw .missingSegment(
        folder: folder, what: "a segment is missing between \(before.fileName) and \(after.fileName)")
    }
    return segments
  }

  /// Creates a log. After a crash, its first segment exists with its contents or not at all. An existing directory is
  /// used as it is, because it may be a mount point, which can be neither created nor renamed.
  /// - Parameter records: the first batch, which must include the metadata.
  public static func create(
    _ folder: String, on disk: any Disk, _ records: [LogRecord], segmentSize: Int = LogWriter.segmentSize
  ) throws(LogError) -> LogWriter {
    try withLogError { () throws(DiskError) in
      try disk.createDirectory(folder)
      try disk.syncDirectory(PosixDisk.folder(of: folder))
      let segment = Segment(sequence: 0, firstIndex: 0)
      var chain = CRC32C()
      var bytes: [UInt8] = []
      Frame.encode(.checksum, [], chain: &chain, into: &bytes)
      for record in records { Frame.encode(record.kind, record.payload, chain: &chain, into: &bytes) }
      let tail = try create(segment, holding: bytes, in: folder, on: disk, segmentSize)
      return LogWriter(
        folder: folder, disk: disk, segmentSize: segmentSize, segments: [segment], tail: tail, position: bytes.count,
        chain: chain, metadata: records.last { $0.kind == .metadata }, state: records.last { $0.kind == .state })
    }
  }

  /// Writes a batch of records and syncs it. The batch is durable when this returns.
  /// - Parameters:
  ///   - nextIndex: the index of the next entry to be written, in this batch or later. It names a new segment.
  ///   - mayBeginSegment: asked when the tail is full. If false, the tail grows instead.
  ///   - written: called between the write and the sync.
  public func append(
    _ records: [LogRecord], nextIndex: UInt64, mayBeginSegment: () -> Bool = { true }, written: () -> Void = {}
  ) throws(LogError) {
    if let failure { throw failure }
    do throws(DiskError) {
      if position >= segmentSize, mayBeginSegment() { try beginSegment(firstIndex: nextIndex) }
      try write(records)
      written()
      try tail.sync()
    } catch {
      failure = .disk(error)
      throw .disk(error)
    }
    rememberMetadataAndState(in: records)
  }

  /// The number of segments before the one that contains the entry at `index`.
  public func segmentCount(before index: UInt64) -> Int { segments.lastIndex { $0.firstIndex <= index } ?? 0 }

  /// Releases the segments before the one that contains the entry at `index`.
  /// - Parameter count: the minimum number of segments to keep.
  /// - Returns: the segments for the caller to remove, or nil if there are none.
  public func release(upTo index: UInt64, keeping count: Int = 1) -> ReleasedSegments? {
    let surplus = min(segmentCount(before: index), segments.count - count)
    // After a failed append, keep all segments. The lost batch may have recorded the checkpoint that replaces them.
    guard surplus > 0, failure == nil else { return nil }
    segments.removeFirst(surplus)
    return ReleasedSegments(folder: folder, disk: disk, firstNeeded: segments[0])
  }

  /// The number of bytes to append until the tail is full or reaches the next multiple of `size`, whichever is first.
  public func distanceToMultiple(of size: Int) -> Int { min(size - position % size, segmentSize - position) }

  /// The preallocated bytes that the tail can lend, and still hold half of the records that would fit into the segment.
  public var spareByteCount: Int { max(0, ((try? tail.size()) ?? 0) - max(position, (position + segmentSize) / 2)) }

  /// Frees up to this much of the tail's preallocated space, until ``takeBack(freeByteCount:)``.
  public func lend(byteCount: Int) {
    guard failure == nil, byteCount > 0, let size = try? tail.size(), size > position else { return }
    let end = max(position, size - byteCount)
    zeroedEnd = min(zeroedEnd, end)
    hasLentSpace = true
    try? tail.truncate(to: end)
  }

  /// Preallocates the lent space again, as far as the disk has room.
  public func takeBack(freeByteCount: Int) {
    guard hasLentSpace, failure == nil, let size = try? tail.size() else { return }
    // Leave a margin, because the file system needs blocks of its own.
    let end = min(segmentSize, size + freeByteCount - Self.zeroFillSize)
    // Don't try again after a failure, because each attempt fills an ext4 disk for a moment.
    let hasFailed = end > size && (try? tail.preallocate(end)) == nil
    if hasFailed || end == segmentSize { hasLentSpace = false }
  }

  public func close() {
    tail.close()
  }

  private func write(_ records: [LogRecord]) throws(DiskError) {
    buffer.removeAll(keepingCapacity: true)
    Frame.encode(.checksum, [], chain: &chain, into: &buffer)
    for record in records { Frame.encode(record.kind, record.payload, chain: &chain, into: &buffer) }
    let end = position + buffer.count
    if end > zeroedEnd, end < segmentSize {  // Pad the write with zeros up to the next multiple of `zeroFillSize`.
      zeroedEnd = min(segmentSize, (end / Self.zeroFillSize + 1) * Self.zeroFillSize)
      buffer.append(contentsOf: [UInt8](repeating: 0, count: zeroedEnd - end))
    }
    let hasZeroPadding = position + buffer.count > end
    do {
      try tail.write(buffer, at: position)
    } catch  where error.reason == .full && hasZeroPadding {
      // Retry without the padding. If the records alone fit on the disk, the append must succeed, or recovery would
      // replay records whose write was reported as failed.
      try tail.write(Array(buffer.prefix(end - position)), at: position)
    }
    byteCount += end - position
    position = end
  }

  /// Closes the tail and continues in a new segment.
  private func beginSegment(firstIndex: UInt64) throws(DiskError) {
    try tail.truncate(to: position)
    try tail.sync()
    let segment = Segment(sequence: segments.last!.sequence + 1, firstIndex: firstIndex)
    var bytes: [UInt8] = []
    Frame.encode(.checksum, [], chain: &chain, into: &bytes)
    if let metadata { Frame.encode(.metadata, metadata.payload, chain: &chain, into: &bytes) }
    if let state { Frame.encode(.state, state.payload, chain: &chain, into: &bytes) }
    let next = try Self.create(segment, holding: bytes, in: folder, on: disk, segmentSize)
    tail.close()
    tail = next
    hasLentSpace = false
    segments.append(segment)
    position = bytes.count
    zeroedEnd = position
  }

  /// Creates a segment and opens it. After a crash, it exists with its head or not at all.
  private static func create(
    _ segment: Segment, holding head: [UInt8], in folder: String, on disk: any Disk, _ segmentSize: Int
  ) throws(DiskError) -> any DiskFile {
    let temporary = "\(folder)/\(segment.sequence).tmp"
    let file = try disk.open(temporary, .create)
    // Ignore a failure, because a disk without room for a whole segment may still have room for the next entries.
    try? file.preallocate(segmentSize)
    try file.write(head, at: 0)
    try file.sync()
    file.close()
    let path = "\(folder)/\(segment.fileName)"
    try disk.rename(temporary, to: path)
    try disk.syncDirectory(folder)
    let tail = try disk.open(path, .update)
    try tail.lock()
    return tail
  }

  private func rememberMetadataAndState(in records: [LogRecord]) {
    for record in records {
      switch record.kind {
      case .metadata: metadata = record
      case .state: state = record
      case .entry, .checksum, .snapshot: break
      }
    }
  }
}

/// The segments before those that a log still needs. Removing them can take long, and may happen on another thread.
public struct ReleasedSegments: Sendable {
  let folder: String
  let disk: any Disk
  let firstNeeded: Segment

  /// Deletes the segment files, including any left by an earlier attempt. Oldest first, so a crash leaves no gap.
  /// - Parameter isSaved: asked immediately before each deletion whether all entries before an index are stored
  ///   elsewhere. If they aren't, the remaining files stay.
  public func remove(while isSaved: (_ endIndex: UInt64) -> Bool) throws(LogError) {
    try withLogError { () throws(DiskError) in
      for name in try disk.list(folder) {
        guard let segment = Segment(fileName: name), segment.sequence < firstNeeded.sequence else { continue }
        guard isSaved(firstNeeded.firstIndex) else { break }
        try disk.remove("\(folder)/\(name)")
      }
      try disk.syncDirectory(folder)
    }
  }
}

/// Runs disk calls and wraps their errors.
func withLogError<Result>(_ body: () throws(DiskError) -> Result) throws(LogError) -> Result {
  do throws(DiskError) { return try body() } catch { throw .disk(error) }
}
