import DiskIO

/// Writes sorted pairs to a new backend file in bbolt's format. It needs about a megabyte of memory.
///
///     var writer = BoltWriter(file)
///     try writer.beginBucket("key")
///     try writer.add(key, value)          // in order of keys
///     …
///     let size = try writer.finish()      // the file is complete and synced
public struct BoltWriter {
  /// The page size that etcd uses on almost every machine.
  public static let pageSize = 4096
  public static let keySizeMax = 32768
  private static let bufferSize = 1 << 20
  /// The bytes to write between syncs. Syncs must stay short, because they delay WAL syncs on the same disk.
  private static let unsyncedMax = 4 << 20

  private let file: any DiskFile
  private var encoder = BoltEncoder()
  private var offset = PageChecksums.firstPage * pageSize
  private var syncedOffset = 0

  /// - Parameter file: must be empty.
  public init(_ file: any DiskFile) { self.file = file }

  /// Begins a bucket and ends the previous one. A bucket may stay empty.
  public mutating func beginBucket(_ name: String) throws(BoltError) { try encode { $0.beginBucket(name) } }

  /// Adds a pair to the current bucket. Keys must ascend within a bucket and have 1 to ``keySizeMax`` bytes.
  public mutating func add(_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws(BoltError) {
    try encode { encoder in encoder.add(key, valueCount: value.count) { $0.copyMemory(from: value) } }
  }

  public mutating func add(_ key: [UInt8], _ value: [UInt8]) throws(BoltError) { try encode { $0.add(key, value) } }

  /// Lets `body` add buckets and pairs.
  public mutating func encode(_ body: (inout BoltEncoder) -> Void) throws(BoltError) {
    body(&encoder)
    guard encoder.bytes.count >= Self.bufferSize else { return }
    try withBoltError { () throws(DiskError) in
      try flush()
      guard offset - syncedOffset >= Self.unsyncedMax else { return }
      try file.sync()
      syncedOffset = offset
    }
  }

  /// Writes the tree of buckets and syncs the file.
  /// - Returns: the size of the file.
  public mutating func finish() throws(BoltError) -> Int {
    let head = encoder.finish()
    try withBoltError { () throws(DiskError) in
      try flush()
      try file.write(head.metaPages, at: 0)
      try file.sync()
    }
    return head.fileSize
  }

  private mutating func flush() throws(DiskError) {
    try file.write(encoder.bytes, at: offset)
    offset += encoder.bytes.count
    encoder.bytes.removeAll(keepingCapacity: true)
  }
}
