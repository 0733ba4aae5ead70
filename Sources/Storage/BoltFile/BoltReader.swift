import DiskIO
import Platform

/// Reads a backend file in bbolt's format, written by etcd or etch, with or without the SHA-256 that ends a snapshot.
///
/// Checks page numbers, positions and the order of keys. In an unchanged file from ``BoltWriter``, it also verifies the
/// checksum of every page.
public struct BoltReader: Sendable {
  private let file: any DiskFile
  private let meta: Meta
  private let checksums: PageChecksums?
  private(set) var roots: [[UInt8]: Root] = [:]  // The root of each bucket's tree, by the bucket's name.

  enum Root {
    case page(UInt64)
    /// The only page of a small bucket, which is embedded in the page with the ID `page`.
    case inline([UInt8], page: UInt64)
  }

  private var pageSize: Int { Int(meta.pageSize) }

  /// The size of the pages in use, in bytes. The file may be longer, because etcd preallocates space.
  public var size: Int { Int(meta.pageCount) * pageSize }

  /// True for an unchanged file from ``BoltWriter``.
  public var hasChecksums: Bool { checksums != nil }

  public init(_ file: any DiskFile) throws(BoltError) {
    self.file = file
    let size = try withBoltError { () throws(DiskError) in try file.size() }
    guard let meta = try Self.metas(file).first else { throw .notBackendFile(path: file.path) }
    self.meta = meta
    guard Int(clamping: meta.pageCount) <= size / Int(meta.pageSize) else {
      throw .damaged(
        path: file.path, page: UInt64(size / Int(meta.pageSize)),
        what: "the file ends before its \(meta.pageCount) pages")
    }
    checksums = try Self.checksums(file, meta)
    // BoltWriter uses only the transaction IDs 0 and 1. So does a new file from etcd, but that has only four pages.
    let isFromBoltWriter = meta.transaction <= 1 && meta.pageCount > 4
    // A file from BoltWriter must have checksums, unless etcd has since reused their page.
    if checksums == nil, isFromBoltWriter, try !Self.isChecksumPageReused(file, meta) {
      throw .damaged(path: file.path, page: meta.freelist, what: "the checksums of the other pages are damaged")
    }
    try readBuckets()
  }

  /// A reader that has checked nothing, and knows no buckets yet.
  init(unchecked file: any DiskFile, _ meta: Meta, _ checksums: PageChecksums?) {
    (self.file, self.meta, self.checksums) = (file, meta, checksums)
  }

  mutating func readBuckets() throws(BoltError) {
    var buckets: [(name: [UInt8], value: [UInt8], page: UInt64)] = []
    try walk([.page(meta.root)]) { key, value, flags, page throws(BoltError) in
      guard flags & Page.bucketFlag != 0, value.count >= Page.bucketHeaderSize else {
        throw damaged(page, "a bucket was expected")
      }
      buckets.append((Array(key), Array(value), page))
    }
    for bucket in buckets {
      let root = bucket.value.withUnsafeBytes { $0.number(at: 0, UInt64.self) }
      roots[bucket.name] =
        root == 0 ? .inline(Array(bucket.value.dropFirst(Page.bucketHeaderSize)), page: bucket.page) : .page(root)
    }
  }

  /// The names of all buckets, sorted by their bytes.
  public var buckets: [String] {
    roots.keys.sorted { $0.lexicographicallyPrecedes($1) }.map { String(decoding: $0, as: UTF8.self) }
  }

  /// Calls `body` with each pair of a bucket, in order of keys. A missing bucket has no pairs.
  ///
  /// The buffers are valid only during the call.
  public func forEach(
    in bucket: String, _ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws -> Void
  ) throws {
    for part in try parts(of: bucket, count: 1) { try forEach(in: part, body) }
  }

  /// A contiguous range of a bucket's pairs.
  public struct Part: Sendable {
    fileprivate var roots: ArraySlice<Root>
  }

  /// Divides a bucket into at most `count` parts of similar size, which threads can read in parallel. The caller must
  /// check that the keys ascend from one part to the next.
  public func parts(of bucket: String, count: Int) throws(BoltError) -> [Part] {
    guard let bucketRoot = roots[Array(bucket.utf8)] else { return [] }
    var level = [bucketRoot]
    // The root's children may be few and differ greatly in size. To divide evenly, descend up to three levels, until
    // there are four subtrees for each part.
    for _ in 0..<3 where count > 1 && level.count < 4 * count {
      var nextLevel: [Root] = []
      for root in level {
        guard case .page(let id) = root, let children = try children(of: try page(id), id) else {
          nextLevel.append(root)
          continue
        }
        nextLevel += children.map(Root.page)
      }
      level = nextLevel
    }
    let size = max(1, (level.count + count - 1) / count)
    return stride(from: 0, to: level.count, by: size).map { Part(roots: level[$0...].prefix(size)) }
  }

  public func forEach(
    in part: Part, _ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws -> Void
  ) throws {
    // `walk` can only throw `BoltError`, so save an error from `body` and rethrow it afterwards.
    var failure: (any Error)?
    try walk(part.roots) { key, value, flags, page throws(BoltError) in
      guard failure == nil else { return }
      guard flags & Page.bucketFlag == 0 else { throw damaged(page, "a pair was expected, not a bucket") }
      do { try body(key, value) } catch { failure = error }
    }
    if let failure { throw failure }
  }

  /// etcd's hash of a backend file: the CRC-32C of each bucket's name and its pairs. Also calls `body` for each pair.
  public func checksum(
    _ body: (_ bucket: String, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws -> Void = {
      _, _, _ in
    }
  ) throws -> UInt32 {
    var checksum = CRC32C()
    for bucket in buckets {
      checksum.update(bucket.utf8)
      try forEach(in: bucket) { key, value in
        checksum.update(key)
        checksum.update(value)
        try body(bucket, key, value)
      }
    }
    return checksum.value
  }

  typealias Visit = (
    _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, _ flags: UInt32, _ page: UInt64
  ) throws(BoltError) -> Void

  private func walk(_ roots: ArraySlice<Root>, _ visit: Visit) throws(BoltError) {
    var lastKey: [UInt8] = []
    // Limit the visits to the number of pages, because a damaged file may have cycles.
    var pagesLeft = meta.pageCount
    for root in roots {
      switch root {
      case .page(let id): try walk(page: id, depth: 0, &lastKey, &pagesLeft, visit)
      case .inline(let bytes, let id): try walkLeaf(bytes, id, &lastKey, visit)
      }
    }
  }

  private func walk(
    page id: UInt64, depth: Int, _ lastKey: inout [UInt8], _ pagesLeft: inout UInt64, _ visit: Visit
  ) throws(BoltError) {
    guard pagesLeft > 0, depth < 64 else { throw damaged(id, "the tree contains a cycle") }
    pagesLeft -= 1
    let bytes = try page(id)
    guard let children = try children(of: bytes, id) else { return try walkLeaf(bytes, id, &lastKey, visit) }
    for child in children { try walk(page: child, depth: depth + 1, &lastKey, &pagesLeft, visit) }
  }

  /// The IDs of a branch page's children; nil for a leaf. See ``Page`` for the layout of a branch element.
  private func children(of bytes: [UInt8], _ id: UInt64) throws(BoltError) -> [UInt64]? {
    let (kind, count) = bytes.withUnsafeBytes { ($0.pageKind, $0.elementCount) }
    if kind == Page.Kind.leaf { return nil }
    guard kind == Page.Kind.branch else { throw damaged(id, "it is neither branch nor leaf (\(kind))") }
    guard Page.headerSize + count * Page.elementSize <= bytes.count else {
      throw damaged(id, "its \(count) elements don't fit on it")
    }
    return bytes.withUnsafeBytes { page in
      (0..<count).map { page.number(at: Page.headerSize + $0 * Page.elementSize + 8, UInt64.self) }
    }
  }

  func walkLeaf(
    _ bytes: [UInt8], _ id: UInt64, _ lastKey: inout [UInt8], _ visit: Visit
  ) throws(BoltError) {
    var failure: BoltError?
    bytes.withUnsafeBytes { buffer in
      do throws(BoltError) { try walkLeaf(buffer, id, &lastKey, visit) } catch { failure = error }
    }
    if let failure { throw failure }
  }

  private func walkLeaf(
    _ bytes: UnsafeRawBufferPointer, _ id: UInt64, _ lastKey: inout [UInt8], _ visit: Visit
  ) throws(BoltError) {
    guard bytes.count >= Page.headerSize else { throw damaged(id, "an inline bucket is truncated") }
    let count = bytes.elementCount
    guard Page.headerSize + count * Page.elementSize <= bytes.count else {
      throw damaged(id, "its \(count) elements don't fit on it")
    }
    for index in 0..<count {
      // See `Page` for the layout of a leaf element.
      let element = Page.headerSize + index * Page.elementSize
      let start = element + Int(bytes.number(at: element + 4, UInt32.self))
      let keyEnd = start + Int(bytes.number(at: element + 8, UInt32.self))
      let end = keyEnd + Int(bytes.number(at: element + 12, UInt32.self))
      guard end <= bytes.count else { throw damaged(id, "element \(index) extends beyond it") }
      let key = UnsafeRawBufferPointer(rebasing: bytes[start..<keyEnd])
      guard lastKey.withUnsafeBytes({ $0.lexicographicallyPrecedes(key) }) else {
        throw damaged(id, "the key of element \(index) is out of order")
      }
      lastKey.replaceSubrange(0..<lastKey.count, with: key)
      try visit(
        key, UnsafeRawBufferPointer(rebasing: bytes[keyEnd..<end]), bytes.number(at: element, UInt32.self), id)
    }
  }

  /// Reads a page with its overflow pages.
  func page(_ id: UInt64) throws(BoltError) -> [UInt8] {
    guard id >= PageChecksums.firstPage, id < meta.pageCount else {
      throw damaged(id, "the tree refers to this page, but the file has only \(meta.pageCount)")
    }
    var bytes = try read(id, count: 1)
    let (number, overflow) = bytes.withUnsafeBytes { ($0.pageID, $0.overflowCount) }
    guard number == id else { throw damaged(id, "its header says page \(number)") }
    guard id + UInt64(overflow) < meta.pageCount else { throw damaged(id, "it extends beyond the end of the file") }
    if overflow > 0 { bytes += try read(id + 1, count: Int(overflow)) }
    return bytes
  }

  private func read(_ id: UInt64, count: Int) throws(BoltError) -> [UInt8] {
    let bytes = try withBoltError { () throws(DiskError) in try file.read(count * pageSize, at: Int(id) * pageSize) }
    guard bytes.count == count * pageSize else { throw damaged(id, "the file ends within it") }
    if let checksums {
      var computed = PageChecksums()
      bytes.withUnsafeBytes { buffer in
        for start in stride(from: 0, to: buffer.count, by: pageSize) {
          computed.add(UnsafeRawBufferPointer(rebasing: buffer[start..<start + pageSize]))
        }
      }
      let first = Int(id) - PageChecksums.firstPage
      for (offset, checksum) in computed.checksums.enumerated() {
        guard checksums.checksums.indices.contains(first + offset), checksums.checksums[first + offset] == checksum
        else { throw damaged(id + UInt64(offset), "its checksum is wrong") }
      }
    }
    return bytes
  }

  private func damaged(_ page: UInt64, _ problem: String) -> BoltError {
    .damaged(path: file.path, page: page, what: problem)
  }

  /// The transaction IDs in the valid meta pages, newest first. They change whenever etcd writes to the file.
  public static func transactions(of file: any DiskFile) throws(BoltError) -> [UInt64] {
    try metas(file).map(\.transaction)
  }

  /// The valid meta pages, newest first.
  static func metas(_ file: any DiskFile) throws(BoltError) -> [Meta] {
    func meta(at offset: Int) throws(BoltError) -> Meta? {
      let bytes = try withBoltError { () throws(DiskError) in try file.read(Meta.size, at: offset + Page.headerSize) }
      return bytes.withUnsafeBytes { Meta($0) }
    }
    let first = try meta(at: 0)
    // If the first meta page is damaged, the page size is unknown, so try all possible positions of the second.
    let pageSizes = if let first { [Int(first.pageSize)] } else { Page.sizes }
    for size in pageSizes {
      guard let second = try meta(at: size), second.pageSize == size else { continue }
      guard let first else { return [second] }
      return first.transaction > second.transaction ? [first, second] : [second, first]
    }
    return if let first { [first] } else { [] }
  }

  /// The page after the freelist, where the checksum table begins; nil if there is none.
  private static func checksumPage(_ file: any DiskFile, _ meta: Meta) throws(BoltError) -> UInt64? {
    guard meta.freelist < meta.pageCount else { return nil }
    let header = try withBoltError { () throws(DiskError) in
      try file.read(Page.headerSize, at: Int(meta.freelist) * Int(meta.pageSize))
    }
    let start = meta.freelist + UInt64(header.withUnsafeBytes { $0.overflowCount }) + 1
    return start < meta.pageCount ? start : nil
  }

  /// Whether etcd has reused the checksum table's page, which is listed as free. A page in use begins with its ID.
  private static func isChecksumPageReused(_ file: any DiskFile, _ meta: Meta) throws(BoltError) -> Bool {
    guard let start = try checksumPage(file, meta) else { return false }
    let header = try withBoltError { () throws(DiskError) in
      try file.read(Page.headerSize, at: Int(start) * Int(meta.pageSize))
    }
    return header.withUnsafeBytes { $0.pageID } == start
  }

  /// The checksum table, if it exists and is still valid.
  private static func checksums(_ file: any DiskFile, _ meta: Meta) throws(BoltError) -> PageChecksums? {
    guard let start = try checksumPage(file, meta) else { return nil }
    let pageSize = Int(meta.pageSize)
    let bytes = try withBoltError { () throws(DiskError) -> [UInt8] in
      let magic = try file.read(PageChecksums.magic.count, at: Int(start) * pageSize)
      guard magic == PageChecksums.magic else { return [] }
      return try file.read(Int(meta.pageCount - start) * pageSize, at: Int(start) * pageSize)
    }
    // BoltWriter marks the table with transaction 1, that of the second meta page. If that page is damaged, `meta` is
    // the first page, with transaction 0, and the table is still valid.
    return PageChecksums(bytes, transaction: max(1, meta.transaction))
  }
}
