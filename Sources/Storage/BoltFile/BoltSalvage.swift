import DiskIO

/// Reads the intact leaves of a damaged backend file. A page that the device can't read counts as damaged.
///
///     root ── branch ── leaf  leaf  ####  leaf        a damaged leaf is a gap in its bucket
///          └─ ######    leaf  leaf                    leaves without their branch are strays, as are those that were freed
public struct BoltSalvage {
  public typealias Pair = (key: [UInt8], value: [UInt8])

  private let reader: BoltReader
  private let pageSize: Int
  private let pageCount: UInt64
  private var visited: Set<UInt64> = []
  /// False if the list of buckets is lost, so that all leaves are strays.
  public let hasBuckets: Bool
  /// True if the buckets may be those from before the last transaction.
  public let mayBeBehind: Bool
  /// True if every page that is returned has the right checksum. Files of etcd's have none.
  public let verifiesPages: Bool

  public init(_ file: any DiskFile) throws(DiskError) {
    let size = try file.size()
    let metas = (try? BoltReader.metas(file)) ?? []
    let pageSize = metas.first.map { Int($0.pageSize) } ?? Self.pageSize(of: file)
    let pageCount = min(UInt64(size / pageSize), metas.first?.pageCount ?? .max)
    // Only ``BoltWriter`` ends with transaction 1, and both of its meta pages name the same tree.
    let isOurs = metas.allSatisfy { $0.transaction <= 1 }
    let checksums = isOurs ? Self.checksums(in: file, pageSize: pageSize, pageCount: pageCount) : nil
    func reader(root: UInt64) -> BoltReader {
      let meta = Meta(pageSize: pageSize, root: root, freelist: 0, pageCount: pageCount, transaction: 0)
      return BoltReader(unchecked: file, meta, checksums)
    }
    func readerWithBuckets(root: UInt64) -> BoltReader? {
      var reader = reader(root: root)
      return (try? reader.readBuckets()) == nil || reader.roots.isEmpty ? nil : reader
    }
    let readers = metas.map { readerWithBuckets(root: $0.root) }
    var sound = readers.compactMap(\.self).first
    // Our files have one list of buckets. etcd's also have outdated ones.
    if metas.isEmpty, checksums != nil { sound = (0..<pageCount).reversed().lazy.compactMap(readerWithBuckets).first }
    self.reader = sound ?? reader(root: 0)
    (self.pageSize, self.pageCount) = (pageSize, pageCount)
    hasBuckets = sound != nil
    mayBeBehind = !isOurs && (readers.count < 2 || readers[0] == nil)
    verifiesPages = checksums != nil
  }

  /// The leaves of a bucket in order of keys, with nil for each place where some are lost.
  public mutating func forEachLeaf(in bucket: String, _ body: ([Pair]?) -> Void) {
    switch reader.roots[Array(bucket.utf8)] {
    case .page(let id): walk(id, from: [], to: nil, depth: 0, body)
    case .inline(let bytes, let id): body(pairs(in: bytes, id))
    case nil: if !hasBuckets { body(nil) }
    }
  }

  /// The leaves that ``forEachLeaf(in:_:)`` hasn't come across, of any bucket and any age.
  public func forEachStrayLeaf(_ body: ([Pair]) -> Void) {
    for id in 0..<pageCount where !visited.contains(id) {
      guard let bytes = try? reader.page(id), kind(of: bytes) == Page.Kind.leaf else { continue }
      // The overflow pages of a freed leaf may have been used again. Then one of them begins with its own number.
      let isOverwritten = bytes.withUnsafeBytes { buffer in
        (1..<buffer.count / pageSize).contains { buffer.number(at: $0 * pageSize, UInt64.self) == id + UInt64($0) }
      }
      guard !isOverwritten, let found = pairs(in: bytes, id) else { continue }
      body(found)
      // A small bucket has no root page, and lies within the list of buckets.
      for pair in found where pair.value.starts(with: repeatElement(0, count: 8)) {
        if let inline = pairs(in: Array(pair.value.dropFirst(Page.bucketHeaderSize)), id) { body(inline) }
      }
    }
  }

  /// - Parameters:
  ///   - lower: the keys that the parent expects are from this one up to `upper`.
  private mutating func walk(
    _ id: UInt64, from lower: [UInt8], to upper: [UInt8]?, depth: Int, _ body: ([Pair]?) -> Void
  ) {
    guard depth < 64, !visited.contains(id), let bytes = try? reader.page(id) else { return body(nil) }
    if kind(of: bytes) == Page.Kind.leaf {
      guard let pairs = pairs(in: bytes, id) else { return body(nil) }
      if let first = pairs.first?.key, let last = pairs.last?.key {
        guard !first.lexicographicallyPrecedes(lower), upper.map(last.lexicographicallyPrecedes) ?? true else {
          return body(nil)
        }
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

  private func kind(of page: [UInt8]) -> UInt16 { page.withUnsafeBytes { $0.number(at: 8, UInt16.self) } }

  private func pairs(in leaf: [UInt8], _ id: UInt64) -> [Pair]? {
    var pairs: [Pair] = []
    var lastKey: [UInt8] = []
    let read: Void? = try? reader.walkLeaf(leaf, id, &lastKey) { key, value, _, _ in
      pairs.append((Array(key), Array(value)))
    }
    return read.map { pairs }
  }

  private func children(in branch: [UInt8]) -> [(key: [UInt8], page: UInt64)]? {
    branch.withUnsafeBytes { bytes in
      let count = Int(bytes.number(at: 10, UInt16.self))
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

  /// Without a meta page: the size at which most of the first pages begin with their number.
  private static func pageSize(of file: any DiskFile) -> Int {
    let matches = Page.sizes.map { size in
      (2..<256).count { id in
        let header = (try? file.read(8, at: id * size)) ?? []
        return header.count == 8 && header.withUnsafeBytes { $0.number(at: 0, UInt64.self) } == id
      }
    }
    return zip(Page.sizes, matches).max { $0.1 < $1.1 }!.0
  }

  /// Searches for the table, since the pages that lead to it may be damaged.
  private static func checksums(in file: any DiskFile, pageSize: Int, pageCount: UInt64) -> PageChecksums? {
    let pages = Int(pageCount)
    let start = (0..<pages).last {
      (try? file.read(PageChecksums.magic.count, at: $0 * pageSize)) == PageChecksums.magic
    }
    guard let start, let bytes = try? file.read((pages - start) * pageSize, at: start * pageSize) else { return nil }
    return PageChecksums(bytes, transaction: 1)
  }
}
