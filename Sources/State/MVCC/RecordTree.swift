import Platform

/// An ordered set of records with value semantics. Copying it costs one reference count; the next write to either copy
/// duplicates only the nodes on its path, a few dozen references each.
///
///     interior   [ first of A | first of B | first of C ]      firsts[i] is the first record below children[i]
///                   |            |            |
///     leaves     [ a a a ]    [ b b b ]    [ c c ]
///
/// Every node counts the live records (puts, not tombstones) below it. Counting a range therefore takes two descents,
/// whatever its length, and subtrees of tombstones are skipped whole.
///
/// Nodes shrink lazily: they are merged only when a quarter full.
struct RecordTree<Order: RecordOrder>: Sendable {
  /// The maximum number of elements in a node. Larger nodes make the tree flatter. Smaller nodes make writes cheaper
  /// while a snapshot exists, because writing to a shared node copies its elements. With 32, a million keys need four
  /// levels, or five if inserted in random order.
  static var capacity: Int { 32 }

  private(set) var root = RecordNode()

  var count: Int { root.count }
  var liveCount: Int { root.live }
  var last: Record? { root.last }
}

/// A node of a ``RecordTree``. It is changed in place only if it is uniquely referenced.
final class RecordNode: @unchecked Sendable {
  /// The records of a leaf; in an interior node, the first record below each child.
  var firsts: ContiguousArray<Record>
  /// Empty in a leaf.
  var children: ContiguousArray<RecordNode>
  var count: Int  // The number of records in this subtree.
  var live: Int  // The number of those records that are not tombstones.

  var isLeaf: Bool { children.isEmpty }

  init() {
    firsts = []
    children = []
    count = 0
    live = 0
  }

  init(copying other: RecordNode) {
    firsts = other.firsts
    children = other.children
    count = other.count
    live = other.live
  }

  init(firsts: ContiguousArray<Record>, children: ContiguousArray<RecordNode>) {
    self.firsts = firsts
    self.children = children
    count = 0
    live = 0
    recount()
  }

  /// Loads this node's records into the CPU cache. Otherwise a scan would wait for each record in turn, because atomic
  /// retains keep the processor from loading ahead.
  func prefetchRecords() {
    firsts.withUnsafeBytes { records in
      for address in records.assumingMemoryBound(to: UnsafeRawPointer.self) {
        // A record's header fills its first cache line, and its key begins in the second.
        Heap.prefetch(address)
        Heap.prefetch(address + 64)
      }
    }
  }

  func recount() {
    if isLeaf {
      count = firsts.count
      live = firsts.reduce(0) { $0 + ($1.isTombstone ? 0 : 1) }
    } else {
      count = children.reduce(0) { $0 + $1.count }
      live = children.reduce(0) { $0 + $1.live }
    }
  }

  var last: Record? { isLeaf ? firsts.last : children[children.count - 1].last }

  /// Moves the upper half to a new node. A node that overflowed at its end gives away only its last element, so that
  /// records inserted in order fill the nodes completely.
  func split(atEnd: Bool) -> RecordNode {
    let middle = atEnd ? firsts.count - 1 : firsts.count / 2
    let upper = RecordNode(
      firsts: ContiguousArray(firsts[middle...]), children: isLeaf ? [] : ContiguousArray(children[middle...]))
    firsts.removeSubrange(middle...)
    if !children.isEmpty { children.removeSubrange(middle...) }
    count -= upper.count
    live -= upper.live
    return upper
  }
}

extension RecordTree {
  /// Creates a tree with full nodes from records that are in its order.
  init(sorted records: ContiguousArray<Record>) {
    func groups(of count: Int) -> [Range<Int>] {
      stride(from: 0, to: count, by: Self.capacity).map { $0..<min($0 + Self.capacity, count) }
    }
    var level = groups(of: records.count).map { RecordNode(firsts: ContiguousArray(records[$0]), children: []) }
    while level.count > 1 {
      level = groups(of: level.count).map { group in
        RecordNode(
          firsts: ContiguousArray(level[group].lazy.map { $0.firsts[0] }), children: ContiguousArray(level[group]))
      }
    }
    self.init()
    if let top = level.first { root = top }
  }
}

// MARK: Finding elements

extension RecordTree {
  /// The index of the node's first element at or after the position. Unlike `leadingCount`, it stops at an exact match,
  /// which saves every read and write a comparison of keys at each level.
  @inline(__always)
  static func lowerBound(_ node: RecordNode, _ position: Order.Position) -> (index: Int, isExact: Bool) {
    node.firsts.withUnsafeBufferPointer { firsts in
      var low = 0
      var high = firsts.count
      while low < high {
        let middle = (low + high) / 2
        let order = Order.compare(firsts[middle], position)
        if order == 0 { return (middle, true) }
        if order < 0 { low = middle + 1 } else { high = middle }
      }
      return (low, false)
    }
  }

  /// The index of the child whose subtree contains the position.
  @inline(__always)
  static func childIndex(_ node: RecordNode, _ position: Order.Position) -> Int {
    let (index, isExact) = lowerBound(node, position)
    return isExact ? index : max(index - 1, 0)
  }

  func find(_ position: Order.Position) -> Record? {
    var node = root
    while !node.isLeaf { node = node.children[Self.childIndex(node, position)] }
    let (index, isExact) = Self.lowerBound(node, position)
    return isExact ? node.firsts[index] : nil
  }

  /// The last record that is at or before the position.
  func last(notAfter position: Order.Position) -> Record? {
    var node = root
    while !node.isLeaf { node = node.children[Self.childIndex(node, position)] }
    let (index, isExact) = Self.lowerBound(node, position)
    if isExact { return node.firsts[index] }
    // The descent picks a leaf whose first record isn't after the position, unless the whole tree is after it.
    return index > 0 ? node.firsts[index - 1] : nil
  }

  /// The number of live records before the position.
  func liveCount(before position: Order.Position) -> Int {
    var node = root
    var total = 0
    while !node.isLeaf {
      let index = Self.childIndex(node, position)
      for child in 0..<index { total += node.children[child].live }
      node = node.children[index]
    }
    let (index, _) = Self.lowerBound(node, position)
    for i in 0..<index where !node.firsts[i].isTombstone { total += 1 }
    return total
  }

  /// Visits records in order, from the first at or after the position, until the body returns false.
  ///
  /// - Parameter onlyLive: skips tombstones, whole subtrees of them at once.
  func forEach<E: Error>(
    from position: Order.Position? = nil, onlyLive: Bool = false, _ body: (Record) throws(E) -> Bool
  ) throws(E) {
    _ = try Self.visit(root, position, onlyLive, body)
  }

  private static func visit<E: Error>(
    _ node: RecordNode, _ position: Order.Position?, _ onlyLive: Bool, _ body: (Record) throws(E) -> Bool
  ) throws(E) -> Bool {
    if onlyLive && node.live == 0 { return true }
    if node.isLeaf {
      var index = if let position { lowerBound(node, position).index } else { 0 }
      if position == nil { node.prefetchRecords() }  // The scan is likely to read the whole leaf.
      while index < node.firsts.count {
        let record = node.firsts[index]
        let isSkipped = onlyLive && record.isTombstone
        if !isSkipped, try !body(record) { return false }
        index += 1
      }
      return true
    }
    var index = 0
    if let position {
      index = childIndex(node, position)
      if try !visit(node.children[index], position, onlyLive, body) { return false }
      index += 1
    }
    while index < node.children.count {
      if try !visit(node.children[index], nil, onlyLive, body) { return false }
      index += 1
    }
    return true
  }
}

// MARK: Writing

extension RecordTree {
  /// Inserts or replaces the record at the position.
  ///
  /// - Parameter make: creates the new record from the current one.
  /// - Returns: the record that was replaced.
  @discardableResult
  mutating func update(_ position: Order.Position, _ make: (Record?) -> Record) -> Record? {
    var change = LeafChange()
    if let sibling = Self.update(position, make, in: &root, &change) {
      root = RecordNode(firsts: [root.firsts[0], sibling.firsts[0]], children: [root, sibling])
    }
    return change.replaced
  }

  /// The effect of an update on the nodes above its leaf.
  private struct LeafChange {
    var replaced: Record?
    var addedLive = 0  // The change in the number of live records: -1, 0 or 1.
    /// True while the new record is the first of its subtree, on the way up from the leaf.
    var isFirst = false
  }

  /// - Returns: the node's new right sibling, if it was split.
  private static func update(
    _ position: Order.Position, _ make: (Record?) -> Record, in node: inout RecordNode, _ change: inout LeafChange
  ) -> RecordNode? {
    if !isKnownUniquelyReferenced(&node) { node = RecordNode(copying: node) }
    let isAtEnd: Bool
    if node.isLeaf {
      let (index, isExact) = lowerBound(node, position)
      let old = isExact ? node.firsts[index] : nil
      let new = make(old)
      if isExact { node.firsts[index] = new } else { node.firsts.insert(new, at: index) }
      let wasLive = if let old { !old.isTombstone } else { false }
      let addedLive = (new.isTombstone ? 0 : 1) - (wasLive ? 1 : 0)
      change = LeafChange(replaced: old, addedLive: addedLive, isFirst: index == 0)
      isAtEnd = index == node.firsts.count - 1
    } else {
      let index = childIndex(node, position)
      isAtEnd = index == node.firsts.count - 1
      if let sibling = update(position, make, in: &node.children[index], &change) {
        node.children.insert(sibling, at: index + 1)
        node.firsts.insert(sibling.firsts[0], at: index + 1)
      }
      if change.isFirst { node.firsts[index] = node.children[index].firsts[0] }
      if index > 0 { change.isFirst = false }
    }
    if change.replaced == nil { node.count += 1 }
    node.live += change.addedLive
    return node.firsts.count > capacity ? node.split(atEnd: isAtEnd) : nil
  }

  /// Adds a record that sorts after all others.
  mutating func append(_ record: Record) {
    if let sibling = Self.append(record, to: &root) {
      root = RecordNode(firsts: [root.firsts[0], sibling.firsts[0]], children: [root, sibling])
    }
  }

  private static func append(_ record: Record, to node: inout RecordNode) -> RecordNode? {
    if !isKnownUniquelyReferenced(&node) { node = RecordNode(copying: node) }
    node.count += 1
    if !record.isTombstone { node.live += 1 }
    if node.isLeaf {
      node.firsts.append(record)
    } else {
      guard let sibling = append(record, to: &node.children[node.children.count - 1]) else { return nil }
      node.children.append(sibling)
      node.firsts.append(sibling.firsts[0])
    }
    return node.firsts.count > capacity ? node.split(atEnd: true) : nil
  }

  @discardableResult
  mutating func remove(_ position: Order.Position) -> Record? {
    let removed = Self.remove(position, from: &root)
    while root.children.count == 1 { root = root.children[0] }
    return removed
  }

  private static func remove(_ position: Order.Position, from node: inout RecordNode) -> Record? {
    if !isKnownUniquelyReferenced(&node) { node = RecordNode(copying: node) }
    if node.isLeaf {
      let (index, isExact) = lowerBound(node, position)
      guard isExact else { return nil }
      let removed = node.firsts.remove(at: index)
      node.count -= 1
      if !removed.isTombstone { node.live -= 1 }
      return removed
    }
    let index = childIndex(node, position)
    guard let removed = remove(position, from: &node.children[index]) else { return nil }
    node.count -= 1
    if !removed.isTombstone { node.live -= 1 }
    if node.children[index].firsts.isEmpty {
      node.children.remove(at: index)
      node.firsts.remove(at: index)
      if node.children.isEmpty { node = RecordNode() }
      return removed
    }
    node.firsts[index] = node.children[index].firsts[0]
    if node.children[index].firsts.count <= capacity / 4 { merge(in: node, at: index) }
    return removed
  }

  /// Merges a nearly empty child with a neighbour if both fit into one node with room to spare.
  private static func merge(in node: RecordNode, at index: Int) {
    let left = index > 0 ? index - 1 : index
    guard left + 1 < node.children.count else { return }
    let (a, b) = (node.children[left], node.children[left + 1])
    guard a.firsts.count + b.firsts.count <= capacity / 2 else { return }
    node.children[left] = RecordNode(firsts: a.firsts + b.firsts, children: a.children + b.children)
    node.children.remove(at: left + 1)
    node.firsts.remove(at: left + 1)
  }
}
