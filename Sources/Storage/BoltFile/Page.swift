/// The layout of bbolt's pages, with field sizes in bytes. All numbers are little-endian.
///
///     page      id 8 | kind 2 | count 2 | overflow 4 | elements … | keys and values …
///     branch element            position 4 | key size 4 | page 8
///     leaf element    flags 4 | position 4 | key size 4 | value size 4       positions count from the element itself
///
/// An element too large for the page continues in the `overflow` pages after it.
enum Page {
  static let headerSize = 16
  static let elementSize = 16
  /// The sizes that a file's pages may have: the powers of two from 512 bytes to 64 KiB.
  static let sizes = (9...16).map { 1 << $0 }

  enum Kind {
    static let branch: UInt16 = 0x01
    static let leaf: UInt16 = 0x02
    static let meta: UInt16 = 0x04
    static let freelist: UInt16 = 0x10
  }

  /// Flag of a leaf element whose value is a bucket.
  static let bucketFlag: UInt32 = 0x01
  /// A bucket as a value: root page 8 | sequence 8. If the root page is 0, the bucket's only page follows inline.
  static let bucketHeaderSize = 16
}

/// The contents of a meta page. A file begins with two of them, and the one with the higher transaction is valid.
struct Meta: Equatable {
  static let magic: UInt32 = 0xed0c_daed
  static let version: UInt32 = 2
  static let size = 64

  var pageSize: UInt32
  /// The root page of the tree of buckets.
  var root: UInt64
  var freelist: UInt64
  /// The number of pages in use; later ones were never used.
  var pageCount: UInt64
  var transaction: UInt64

  /// Decodes a meta page's contents, laid out as in ``bytes``; nil if they are invalid. The last field is a checksum.
  init?(_ bytes: UnsafeRawBufferPointer) {
    guard bytes.count >= Self.size, bytes.number(at: 0, UInt32.self) == Self.magic,
      bytes.number(at: 4, UInt32.self) == Self.version,
      bytes.number(at: 56, UInt64.self) == fnv1a(UnsafeRawBufferPointer(rebasing: bytes[..<56]))
    else { return nil }
    pageSize = bytes.number(at: 8, UInt32.self)
    root = bytes.number(at: 16, UInt64.self)
    freelist = bytes.number(at: 32, UInt64.self)
    pageCount = bytes.number(at: 40, UInt64.self)
    transaction = bytes.number(at: 48, UInt64.self)
    guard pageSize >= 512, pageSize.nonzeroBitCount == 1 else { return nil }
  }

  init(pageSize: Int, root: UInt64, freelist: UInt64, pageCount: UInt64, transaction: UInt64) {
    self.pageSize = UInt32(pageSize)
    self.root = root
    self.freelist = freelist
    self.pageCount = pageCount
    self.transaction = transaction
  }

  /// The contents after the page header.
  var bytes: [UInt8] {
    var bytes: [UInt8] = []
    bytes.append(number: Self.magic)
    bytes.append(number: Self.version)
    bytes.append(number: pageSize)
    bytes.append(number: UInt32(0))  // flags
    bytes.append(number: root)
    bytes.append(number: UInt64(0))  // the root bucket's sequence
    bytes.append(number: freelist)
    bytes.append(number: pageCount)
    bytes.append(number: transaction)
    bytes.append(number: bytes.withUnsafeBytes { fnv1a($0) })
    return bytes
  }
}

/// The 64-bit FNV-1a hash, bbolt's checksum of a meta page.
func fnv1a(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
  bytes.reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
}

extension UnsafeRawBufferPointer {
  func number<Number: FixedWidthInteger>(at offset: Int, _ type: Number.Type) -> Number {
    Number(littleEndian: loadUnaligned(fromByteOffset: offset, as: type))
  }

  // The fields of a page header, for a buffer that begins with one.
  var pageID: UInt64 { number(at: 0, UInt64.self) }
  var pageKind: UInt16 { number(at: 8, UInt16.self) }
  var elementCount: Int { Int(number(at: 10, UInt16.self)) }
  var overflowCount: UInt32 { number(at: 12, UInt32.self) }
}

extension [UInt8] {
  mutating func append(number: some FixedWidthInteger) {
    Swift.withUnsafeBytes(of: number.littleEndian) { append(contentsOf: $0) }
  }

  private static let zeros = [UInt8](repeating: 0, count: BoltWriter.pageSize)

  /// Appends zeros up to `size`. They are copied from `zeros`, because that is fast even in debug builds.
  mutating func pad(to size: Int) {
    while size - count >= Self.zeros.count { append(contentsOf: Self.zeros) }
    append(contentsOf: Self.zeros[..<(size - count)])
  }
}
