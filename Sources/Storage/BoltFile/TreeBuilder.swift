/// Builds a bucket's tree from the bottom up, from pairs in ascending order. Leaves are written when they are full, and
/// each level above collects the first keys and page numbers of the level below.
///
///     level 1              [a→9 m→12]
///     level 0       [a→2 f→3]   [m→10 t→11]
///     leaves      2:[a…] 3:[f…] 10:[m…] 11:[t…]
struct TreeBuilder {
  private static let pageSize = BoltWriter.pageSize

  /// A page being filled. Its elements and the bytes they point to are stored separately, because on the page all
  /// elements come first.
  struct Node {
    struct Element {
      /// Where the key begins in `data`. Its position on the page is known only once the page is full.
      var start: Int
      var keyCount: Int
      /// Used only in a leaf, as is `flags`.
      var valueCount = 0
      var flags: UInt32 = 0
      /// Used only in a branch.
      var child: UInt64 = 0
    }

    let kind: UInt16
    private var elements: [Element] = []
    /// Only the first `dataCount` bytes are in use.
    private var data = [UInt8](repeating: 0, count: TreeBuilder.pageSize)
    private var dataCount = 0

    init(kind: UInt16) { self.kind = kind }

    var isEmpty: Bool { elements.isEmpty }
    var size: Int { Page.headerSize + elements.count * Page.elementSize + dataCount }
    var pageCount: Int { (size + TreeBuilder.pageSize - 1) / TreeBuilder.pageSize }
  }

  private var leaf = Node(kind: Page.Kind.leaf)
  private var branches: [Node] = []  // The branch being filled at each level, lowest first.

  /// - Parameter fill: writes the value.
  @inline(__always)
  mutating func add(
    _ key: UnsafeRawBufferPointer, valueCount: Int, flags: UInt32 = 0, to pages: inout PageStream,
    fill: (UnsafeMutableRawBufferPointer) -> Void
  ) {
    if !leaf.isEmpty {
      precondition(leaf.ends(before: key), "keys must ascend")
      if leaf.size + Page.elementSize + key.count + valueCount > Self.pageSize { finishLeaf(&pages) }
    }
    leaf.add(key, valueCount: valueCount, flags: flags, fill: fill)
  }

  /// The whole tree as one page, if it is small enough to be stored inline, in the bucket's entry in its parent.
  var inlinePage: [UInt8]? {
    guard branches.isEmpty, leaf.size <= Self.pageSize / 4 else { return nil }
    var bytes = [UInt8](repeating: 0, count: leaf.size)
    bytes.withUnsafeMutableBytes { leaf.encode(id: 0, into: $0) }
    return bytes
  }

  /// Writes the remaining pages and returns the number of the root page. A tree without pairs is one empty leaf.
  mutating func finish(_ pages: inout PageStream) -> UInt64 {
    if branches.isEmpty { return pages.write(leaf) }
    finishLeaf(&pages)
    var level = 0
    while level < branches.count - 1 {
      finishBranch(level, &pages)
      level += 1
    }
    return pages.write(branches[level])
  }

  private mutating func finishLeaf(_ pages: inout PageStream) {
    addChild(pages.write(leaf), leaf.firstKey, level: 0, &pages)
    leaf.removeAll()
  }

  private mutating func finishBranch(_ level: Int, _ pages: inout PageStream) {
    addChild(pages.write(branches[level]), branches[level].firstKey, level: level + 1, &pages)
    branches[level].removeAll()
  }

  private mutating func addChild(_ page: UInt64, _ key: [UInt8], level: Int, _ pages: inout PageStream) {
    if level == branches.count { branches.append(Node(kind: Page.Kind.branch)) }
    // Put at least two keys on a branch page, however long they are, or the tree would never narrow to one root.
    if branches[level].hasMultipleKeys, branches[level].size + Page.elementSize + key.count > Self.pageSize {
      finishBranch(level, &pages)
    }
    key.withUnsafeBytes { branches[level].add($0, child: page) { _ in } }
  }
}

extension TreeBuilder.Node {
  fileprivate var hasMultipleKeys: Bool { elements.count > 1 }
  fileprivate var firstKey: [UInt8] { Array(data[..<elements[0].keyCount]) }

  fileprivate func ends(before key: UnsafeRawBufferPointer) -> Bool {
    let last = elements[elements.count - 1]
    return data.withUnsafeBytes {
      UnsafeRawBufferPointer(rebasing: $0[last.start..<last.start + last.keyCount]).lexicographicallyPrecedes(key)
    }
  }

  @inline(__always)
  fileprivate mutating func add(
    _ key: UnsafeRawBufferPointer, valueCount: Int = 0, flags: UInt32 = 0, child: UInt64 = 0,
    fill: (UnsafeMutableRawBufferPointer) -> Void
  ) {
    let start = dataCount
    let keyEnd = start + key.count
    let end = keyEnd + valueCount
    elements.append(Element(start: start, keyCount: key.count, valueCount: valueCount, flags: flags, child: child))
    if data.count < end { data.pad(to: end) }
    data.withUnsafeMutableBytes { data in
      UnsafeMutableRawBufferPointer(rebasing: data[start..<keyEnd]).copyMemory(from: key)
      fill(UnsafeMutableRawBufferPointer(rebasing: data[keyEnd..<end]))
    }
    dataCount = end
  }

  fileprivate mutating func removeAll() {
    elements.removeAll(keepingCapacity: true)
    dataCount = 0
  }

  /// Writes the first ``size`` bytes of the page, in the layout described at ``Page``.
  func encode(id: UInt64, into page: UnsafeMutableRawBufferPointer) {
    func store<Number: FixedWidthInteger>(_ number: Number, at offset: Int) {
      page.storeBytes(of: number.littleEndian, toByteOffset: offset, as: Number.self)
    }
    store(id, at: 0)
    store(kind, at: 8)
    store(UInt16(elements.count), at: 10)
    store(UInt32(pageCount - 1), at: 12)
    let dataStart = Page.headerSize + elements.count * Page.elementSize
    for (index, element) in elements.enumerated() {
      let offset = Page.headerSize + index * Page.elementSize
      let position = UInt32(dataStart + element.start - offset)
      if kind == Page.Kind.leaf {
        store(element.flags, at: offset)
        store(position, at: offset + 4)
        store(UInt32(element.keyCount), at: offset + 8)
        store(UInt32(element.valueCount), at: offset + 12)
      } else {
        store(position, at: offset)
        store(UInt32(element.keyCount), at: offset + 4)
        store(element.child, at: offset + 8)
      }
    }
    data.withUnsafeBytes {
      UnsafeMutableRawBufferPointer(rebasing: page[dataStart...]).copyMemory(from: .init(rebasing: $0[..<dataCount]))
    }
  }
}
