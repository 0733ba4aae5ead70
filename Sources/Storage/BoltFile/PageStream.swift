/// Collects the pages of a backend file in order of their numbers, from the first after the two meta pages.
struct PageStream {
  private let pageSize = BoltWriter.pageSize
  /// False if pages are only counted.
  let keepsBytes: Bool
  private var nextPage = UInt64(PageChecksums.firstPage)
  private var checksums = PageChecksums()
  /// Finished pages. The caller removes them after writing or sending them.
  var bytes: [UInt8] = []

  init(keepsBytes: Bool) { self.keepsBytes = keepsBytes }

  /// - Returns: the number of the page.
  mutating func write(_ node: TreeBuilder.Node) -> UInt64 {
    let id = nextPage
    nextPage += UInt64(node.pageCount)
    guard keepsBytes else { return id }
    let start = bytes.count
    bytes.pad(to: start + node.pageCount * pageSize)
    bytes.withUnsafeMutableBytes { node.encode(id: id, into: UnsafeMutableRawBufferPointer(rebasing: $0[start...])) }
    addChecksums(from: start)
    return id
  }

  /// Appends the freelist and the checksum table, whose pages the freelist lists as free. Returns the meta pages.
  mutating func finish(root: UInt64) -> BoltEncoder.Head {
    let tableSize = PageChecksums.headerSize + 4 * (Int(nextPage) - PageChecksums.firstPage + 1)
    // The table contains the freelist's checksums, and the freelist the table's page numbers, so their sizes depend on
    // each other. Grow both until they fit, with 4 bytes per checksum, 8 per page number, and a spare entry in each.
    var freelistPages = 1
    var tablePages = 0
    while true {
      tablePages = (tableSize + 4 * freelistPages + pageSize - 1) / pageSize
      let needed = (Page.headerSize + 8 * (tablePages + 1) + pageSize - 1) / pageSize
      if needed <= freelistPages { break }
      freelistPages = needed
    }
    let freelist = nextPage
    let table = freelist + UInt64(freelistPages)
    precondition(tablePages < 0xffff, "files of 256 GB or more need a longer freelist format")
    let start = bytes.count
    bytes.append(number: freelist)
    bytes.append(number: Page.Kind.freelist)
    bytes.append(number: UInt16(tablePages))  // element count
    bytes.append(number: UInt32(freelistPages - 1))  // overflow pages
    for page in 0..<UInt64(tablePages) { bytes.append(number: table + page) }
    bytes.pad(to: start + freelistPages * pageSize)
    addChecksums(from: start)
    let tableStart = bytes.count
    // Stamp the table with the transaction ID of the newer meta page, which is written below.
    bytes.append(contentsOf: checksums.bytes(transaction: 1))
    bytes.pad(to: tableStart + tablePages * pageSize)
    nextPage = table + UInt64(tablePages)
    var metas: [UInt8] = []
    for id in 0...UInt64(1) {
      metas.append(number: id)
      metas.append(number: Page.Kind.meta)
      metas.append(number: UInt16(0))  // element count
      metas.append(number: UInt32(0))  // overflow pages
      metas += Meta(pageSize: pageSize, root: root, freelist: freelist, pageCount: nextPage, transaction: id).bytes
      metas.pad(to: Int(id + 1) * pageSize)
    }
    return BoltEncoder.Head(metaPages: metas, fileSize: Int(nextPage) * pageSize)
  }

  private mutating func addChecksums(from start: Int) {
    bytes.withUnsafeBytes { bytes in
      for page in stride(from: start, to: bytes.count, by: pageSize) {
        checksums.add(UnsafeRawBufferPointer(rebasing: bytes[page..<page + pageSize]))
      }
    }
  }
}
