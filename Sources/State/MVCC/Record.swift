import Platform

/// A point in the store's history. Each transaction has one main revision, and each write in it a sub revision from 0.
public struct Revision: Hashable, Comparable, Sendable {
  public var main: Int64
  public var sub: Int64

  public init(main: Int64, sub: Int64) {
    self.main = main
    self.sub = sub
  }

  public static func < (a: Revision, b: Revision) -> Bool { a.main != b.main ? a.main < b.main : a.sub < b.sub }
}

/// A change of one key at one revision: a put, or a deletion (a tombstone). Immutable.
///
/// Everything is in one allocation, which all of the store's trees share:
///
///     [ object header | revision, create, version, lease, sizes | key bytes | value bytes ]
public struct Record: @unchecked Sendable {
  @usableFromInline
  struct Fields {
    var main: Int64
    var create: Int64
    /// 0 in a tombstone, at least 1 in a put.
    var version: Int64
    var lease: Int64
    var sub: UInt32
    var keyCount: UInt32
    var valueCount: UInt32
  }

  let storage: ManagedBuffer<Fields, UInt8>

  /// - Parameter version: 0 makes a tombstone, which has no value, create revision or lease.
  public init(
    revision: Revision, key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer, createRevision: Int64,
    version: Int64, lease: Int64
  ) {
    let fields = Fields(
      main: revision.main, create: createRevision, version: version, lease: lease, sub: UInt32(revision.sub),
      keyCount: UInt32(key.count), valueCount: UInt32(value.count))
    storage = ManagedBuffer<Fields, UInt8>.create(minimumCapacity: key.count + value.count) { _ in fields }
    storage.withUnsafeMutablePointerToElements { bytes in
      if let base = key.baseAddress { memcpy(bytes, base, key.count) }
      if let base = value.baseAddress { memcpy(bytes + key.count, base, value.count) }
    }
  }

  static func tombstone(of key: UnsafeRawBufferPointer, at revision: Revision) -> Record {
    Record(
      revision: revision, key: key, value: UnsafeRawBufferPointer(start: nil, count: 0), createRevision: 0, version: 0,
      lease: 0)
  }

  /// The keyless record that etcd's `snapshot restore --bump-revision` writes to raise the store's revision. Requests
  /// can't read it, but etcd keeps it and includes it in hashes.
  public static func revisionBump(to revision: Revision) -> Record {
    let nothing = UnsafeRawBufferPointer(start: nil, count: 0)
    return Record(
      revision: revision, key: nothing, value: nothing, createRevision: revision.main, version: 1, lease: 0)
  }

  public var revision: Revision { Revision(main: storage.header.main, sub: Int64(storage.header.sub)) }
  /// The main revision of this change. For a put it is the key's mod revision.
  public var modRevision: Int64 { storage.header.main }
  /// The main revision at which the key was created; 0 in a tombstone.
  public var createRevision: Int64 { storage.header.create }
  /// How many times the key was put since it was created; 0 in a tombstone.
  public var version: Int64 { storage.header.version }
  public var lease: Int64 { storage.header.lease }
  public var isTombstone: Bool { storage.header.version == 0 }
  public var keyCount: Int { Int(storage.header.keyCount) }
  public var valueCount: Int { Int(storage.header.valueCount) }

  /// The approximate size of the record in a backend file: its key and value, plus 52 bytes for the parts shown below.
  /// A record that doesn't fit on one bbolt page is rounded up to whole pages.
  ///
  ///     [ element 16 | revision 17 | numbers and tags, about 19 | key | value ]
  public var fileByteCount: Int {
    let size = 52 + keyCount + valueCount
    let page = 4096
    let pageHeader = 16
    return size <= page - pageHeader ? size : (size + pageHeader + page - 1) / page * page
  }

  /// The approximate memory of the record, including its allocation's header and its places in the store's trees.
  public var memoryByteCount: Int { Self.memoryOverhead + keyCount + valueCount }
  public static var memoryOverhead: Int { 128 }

  /// The key's bytes, valid within the closure.
  @inline(__always)
  public func withKey<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    let (fields, bytes) = storage.withUnsafeMutablePointers { ($0, $1) }
    defer { withExtendedLifetime(storage) {} }
    return try body(UnsafeRawBufferPointer(start: bytes, count: Int(fields.pointee.keyCount)))
  }

  /// The value's bytes, valid within the closure; none in a tombstone.
  @inline(__always)
  public func withValue<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    let (fields, bytes) = storage.withUnsafeMutablePointers { ($0, $1) }
    defer { withExtendedLifetime(storage) {} }
    return try body(
      UnsafeRawBufferPointer(start: bytes + Int(fields.pointee.keyCount), count: Int(fields.pointee.valueCount)))
  }

  /// Whether the value sorts before another's, bytewise.
  public func hasLesserValue(than other: Record) -> Bool {
    withValue { a in other.withValue { compareBytes(a, $0) < 0 } }
  }

  func hasSameKey(as other: Record) -> Bool {
    keyCount == other.keyCount && withKey { a in other.withKey { compareBytes(a, $0) == 0 } }
  }

  /// Whether both are the same object in memory.
  public static func === (a: Record, b: Record) -> Bool { a.storage === b.storage }
}

/// Compares bytes lexicographically. Returns a negative number, zero or a positive number, like `memcmp`.
@inline(__always)
func compareBytes(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Int {
  let shared = min(a.count, b.count)
  if shared > 0 {
    let order = memcmp(a.baseAddress!, b.baseAddress!, shared)
    if order != 0 { return Int(order) }
  }
  return a.count - b.count
}
