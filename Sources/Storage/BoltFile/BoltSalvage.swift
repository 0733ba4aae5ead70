import DiskIO

/// Reads the intact leaves of a damaged backend file. A page that the device can't read counts as damaged.
///
///     root ── branch ── leaf  leaf  ####  leaf        a damaged leaf is a gap in its bucket
///          └─ ######    leaf  leaf                    "stray" leaves are unreachable: orphaned like these, or freed
public struct BoltSalvage {
  public typealias Pair = (key: [UInt8], value: [UInt8])

  private let reader: BoltReader
  private let pageSize: Int
  private let pageCount: UInt64
  private var visited: Set<UInt64> = []
  /// False if the list of buckets is lost, so that all leaves are strays.
  public let hasBuckets: Bool
  /// True if damage may hide the file's last transaction, so that the buckets may show an earlier state.
  public let mayBeBehind: Bool
  /// Whether pages are verified against checksums. Files written by etcd have none.
  public let verifiesPages: Bool

  public init(_ file: any DiskFile) throws(DiskError) {
    let size = try file.size()
    let metas = (try? BoltReader.metas(file)) ?? []
    let pageSize = metas.first.map { Int($0.pageSize) } ?? Self.guessPageSize(of: file)
    let pageCount = min(UInt64(size / pageSize), metas.first?.pageCount ?? .max)
    // BoltWriter uses only the transaction IDs 0 and 1, and both its meta pages refer to the same, current tree. A file
    // without valid meta pages passes this test too, so that it is searched for BoltWriter's checksums.
    let isFromBoltWriter = metas.allSatisfy { $0.transaction <= 1 }
    let checksums = isFromBoltWriter ? Self.checksums(in: file, pageSize: pageSize, pageCount: pageCount) : nil
    func reader(root: UInt64) -> BoltReader {
      let meta = Meta(pageSize: pageSize, root: root, freelist: 0, pageCount: pageCount, transaction: 0)
      return BoltReader(unchecked: file, meta, checksums)
    }
    func readerWithBuckets(root: UInt64) -> BoltReader? {
      var reader = reader(root: root)
      do { try reader.readBuckets() } catch { return nil }
      return reader.roots.isEmpty ? nil : reader
    }
    let readers = metas.map { readerWithBuckets(root: $0.root) }
    var intact = readers.compactMap(\.self).first
    // Without meta pages, search for the list of buckets. This is safe only in a file from BoltWriter, as the checksums
    // show it to be, because etcd leaves outdated lists in free pages.
    if metas.isEmpty, checksums != nil { intact = (0..<pageCount).reversed().lazy.compactMap(readerWithBuckets).first }
    self.reader = intact ?? reader(root: 0)
    (self.pageSize, self.pageCount) = (pageSize, pageCount)
    hasBuckets = intact != nil
    let mayLackNewestTree = readers.count < 2 || readers[0] == nil  // A meta page or the newest bucket list is damaged.
    mayBeBehind = !isFromBoltWriter && mayLackNewestTree
    verifiesPages = checksums != nil
  }

  /// Calls `body` with each leaf of a bucket in order of keys, and with nil wherever leaves are lost.
  public mutating func forEachLeaf(in bucket: String, _ body: ([Pair]?) -> Void) {
    switch reader.roots[Array(bucket.utf8)] {
    case .page(let id): walk(id, from: [], to: nil, depth: 0, body)
    case .inline(let bytes, let id): body(pairs(in: bytes, id))
    case nil: if !hasBuckets { body(nil) }
    }
  }

  /// Calls `body` with each leaf that ``forEachLeaf(in:_:)`` hasn't visited. Such a leaf may be outdated.
  public func forEachStrayLeaf(_ body: ([Pair]) -> Void) {
    for id in 0..<pageCount where !visited.contains(id) {
      guard let bytes = try? reader.page(id), kind(of: bytes) == Page.Kind.leaf else { continue }
      // Skip a freed leaf if one of its overflow pages was reused. A reused page begins with its own ID.
      let isOverwritten = bytes.withUnsafeBytes { buffer in
        (1..<buffer.count / pageSize).contains { buffer.number(at: $0 * pageSize, UInt64.self) == id + UInt64($0) }
      }
      guard !isOverwritten, let leafPairs = pairs(in: bytes, id) else { continue }
      body(leafPairs)
      // Also report the pairs of small buckets that are stored inline. Such a value begins with a root page ID of 0.
      for pair in leafPairs where pair.value.starts(with: repeatElement(0, count: 8)) {
        if let inline = pairs(in: Array(pair.value.dropFirst(Page.bucketHeaderSize)), id) { body(inline) }
      }
    }
  }

  /// Walks a subtree whose keys must be in `lower..<upper`. A nil `upper` means no upper bound.
  private mutating func walk(
    _ id: UInt64, from lower: [UInt8], to upper: [UInt8]?, depth: Int, _ body: ([Pair]?) -> Void
  ) {
    guard depth < 64, !visited.contains(id), let bytes = try? reader.page(id) else { return body(nil) }
    if kind(of: bytes) == Page.Kind.leaf {
      guard let pairs = pairs(in: bytes, id) else { return body(nil) }
      if let first = pairs.first?.key, let last = pairs.last?.key {
        if first.lexicographicallyPrecedes(lower) { return body(nil) }
        if let upper, !last.lexicographicallyPrecedes(upper) { return body(nil) }
      }
      visited.insert(id)
      return body(pairs)
    }
    guard kind(of: bytes) == Page.Kind.branch, let children = children(in: bytes) else { return body(nil) }
    visited.insert(id)
    for (index, child) in children.enumerated() {
      let next = index + 1 < children.count ? children[index + 1].key : upper
      walk(child.page, from: index == 0 ? lower : child.key, to: next, depth: depth + 1, body)
    }
  }

  private func kind(of page: [UInt8]) -> UInt16 { page.withUnsafeBytes { $0.pageKind } }

  private func pairs(in leaf: [UInt8], _ id: UInt64) -> [Pair]? {
    var pairs: [Pair] = []
    var lastKey: [UInt8] = []
    do {
      try reader.walkLeaf(leaf, id, &lastKey) { key, value, _, _ in pairs.append((Array(key), Array(value))) }
    } catch { return nil }
    return pairs
  }

  /// The first key and the page ID of each child; nil if the branch is invalid. See ``Page`` for the layout.
  private func children(in branch: [UInt8]) -> [(key: [UInt8], page: UInt64)]? {
    branch.withUnsafeBytes { bytes in
      let count = bytes.elementCount
      guard count > 0, Page.headerSize + count * Page.elementSize <= bytes.count else { return nil }
      var children: [(key: [UInt8], page: UInt64)] = []
      for element in stride(from: Page.headerSize, to: Page.headerSize + count * Page.elementSize, by: Page.elementSize)
      {
        let start = element + Int(bytes.number(at: element, UInt32.self))
        let end = start + Int(bytes.number(at: element + 4, UInt32.self))
        guard end <= bytes.count else { return nil }
        children.append((Array(bytes[start..<end]), bytes.number(at: element + 8, UInt64.self)))
      }
      return children
    }
  }

  /// Guesses the page size of a file without meta pages: the size at which the most pages begin with their own ID.
  private static func guessPageSize(of file: any DiskFile) -> Int {
    let matches = Page.sizes.map { size in
      (2..<256).count { id in
        let header = (try? file.read(8, at: id * size)) ?? []
        return header.count == 8 && header.withUnsafeBytes { $0.pageID } == id
      }
    }
    let best = matches.indices.max { matches[$0] < matches[$1] }!
    return Page.sizes[best]
  }

  /// Finds the checksum table by its magic bytes, since the pages that lead to it may be damaged.
  private static func checksums(in file: any DiskFile, pageSize: Int, pageCount: UInt64) -> PageChecksums? {
    let pages = Int(pageCount)
    let start = (0..<pages).last {
      (try? file.read(PageChecksums.magic.count, at: $0 * pageSize)) == PageChecksums.magic
    }
    guard let start, let bytes = try? file.read((pages - start) * pageSize, at: start * pageSize) else { return nil }
    return PageChecksums(bytes, transaction: 1)
  }
}
