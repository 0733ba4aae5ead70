import DiskIO

/// Space that another directory needs, and that the log therefore must not take by preallocating a segment.
public struct SpareRoom: Sendable {
  let folder: String
  public var byteCount: Int

  public init(in folder: String, byteCount: Int) {
    self.folder = folder
    self.byteCount = byteCount
  }
}

extension Disk {
  /// Preallocates a segment if that leaves the spare room free. A segment that isn't preallocated grows with its writes.
  func preallocate(_ segment: any DiskFile, to size: Int, leaving room: SpareRoom?) {
    if let room, let space = space(at: segment.path), self.space(at: room.folder)?.fileSystemID == space.fileSystemID,
      space.writableBytes < Double(size + room.byteCount)
    {
      return
    }
    // Ignore a failure, because a disk without room for a whole segment may still have room for the next entries.
    try? segment.preallocate(size)
  }
}
