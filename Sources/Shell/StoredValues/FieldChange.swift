import GoText
import Documents

/// A field that differs between two documents.
///
///     spec.replicas                         3 → 5
///     spec.containers[web].image            the item of a list whose items have names
///     metadata.finalizers[0]                an item without one, at its position
package struct FieldChange {
  package enum Step: Equatable {
    case member(String)
    case item(String)
  }

  package var path: [Step]
  /// The values before and after the change. `old` is nil for an added field, and `new` for a removed one.
  package var old: Document?
  package var new: Document?

  package init(path: [Step], old: Document? = nil, new: Document? = nil) {
    self.path = path
    self.old = old
    self.new = new
  }

  /// The fields by which Kubernetes and others tell the items of a list apart.
  private static let identifyingFields = ["name", "type", "id", "key"]

  /// Returns the fields that differ, ignoring the order of members. A map must not have the same key twice.
  package static func all(from old: Document?, to new: Document?, at path: [Step] = []) -> [FieldChange] {
    if let old, let new, old.isWrittenLike(new) { return [] }
    if let old = old?.members, let new = new?.members {
      return diffByName(from: old.map { ($0.key, $0.value) }, to: new.map { ($0.key, $0.value) }) {
        path + [.member($0)]
      }
    }
    if let old = old?.items, let new = new?.items { return diffLists(from: old, to: new, at: path) }
    return old?.identity == new?.identity ? [] : [FieldChange(path: path, old: old, new: new)]
  }

  private typealias NamedList = [(name: [UInt8], value: Document)]

  private static func diffByName(from old: NamedList, to new: NamedList, path: (String) -> [Step]) -> [FieldChange] {
    var unmatched = Dictionary(old) { $1 }
    func changes(_ name: [UInt8], to value: Document?) -> [FieldChange] {
      all(from: unmatched.removeValue(forKey: name), to: value, at: path(String(decoding: name, as: UTF8.self)))
    }
    let changedOrAdded = new.flatMap { changes($0.name, to: $0.value) }
    let removed = old.flatMap { changes($0.name, to: nil) }  // A name that was matched above yields no change here.
    return changedOrAdded + removed
  }

  private static func diffLists(from old: [Document], to new: [Document], at path: [Step]) -> [FieldChange] {
    // If a field identifies every item, match the items by it, and report a new order as one further change.
    for member in identifyingFields {
      guard let old = named(old, by: member), let new = named(new, by: member) else { continue }
      let oldNames = Set(old.map(\.name))
      let newNames = Set(new.map(\.name))
      let oldOrder = Document.list(old.map(\.name).filter(newNames.contains).map { .text($0) })
      let newOrder = Document.list(new.map(\.name).filter(oldNames.contains).map { .text($0) })
      let isReordered = oldOrder.identity != newOrder.identity
      return diffByName(from: old, to: new) { path + [.item($0)] }
        + (isReordered ? [FieldChange(path: path, old: oldOrder, new: newOrder)] : [])
    }
    // Compare by position. Skip the common head and tail, so that an inserted item doesn't change all later ones.
    let head = zip(old, new).prefix { $0.identity == $1.identity }.count
    let tail = zip(old[head...].reversed(), new[head...].reversed()).prefix { $0.identity == $1.identity }.count
    let oldEnd = old.count - tail
    let newEnd = new.count - tail
    return (head..<max(oldEnd, newEnd)).flatMap { index in
      all(
        from: index < oldEnd ? old[index] : nil, to: index < newEnd ? new[index] : nil, at: path + [.item("\(index)")])
    }
  }

  /// Pairs each item with the value of its `member`. Returns nil unless all items have distinct values for it.
  private static func named(_ items: [Document], by member: String) -> NamedList? {
    let names = items.compactMap { $0[member]?.bytes }
    return Set(names).count == items.count ? Array(zip(names, items)) : nil
  }

  /// `spec.containers[web].image`
  package var name: String {
    path.reduce(into: "") { name, step in
      switch step {
      case .member(let member):
        let isPlain = !member.isEmpty && !member.contains(where: ". [\"".contains)
        if !name.isEmpty { name += "." }
        name += isPlain ? member : GoValue.readableJSON(member)
      case .item(let item): name += "[\(item)]"
      }
    }
  }
}

extension Document {
  /// True if both have the same content, order and quoting. This is much cheaper than comparing their ``identity``.
  fileprivate func isWrittenLike(_ other: Document) -> Bool {
    switch (content, other.content) {
    case (.plain(let one), .plain(let other)): one.utf8.elementsEqual(other.utf8)
    case (.text(let one), .text(let other)): one == other
    case (.list(let one), .list(let other)): one.elementsEqual(other) { $0.isWrittenLike($1) }
    case (.map(let one), .map(let other)):
      one.elementsEqual(other) { $0.key == $1.key && $0.value.isWrittenLike($1.value) }
    default: false
    }
  }

  /// A canonical encoding for comparing documents: a type tag, length and content. Numbers keep their spelling.
  package var identity: [UInt8] {
    func framed(_ typeTag: UInt8, _ bytes: [UInt8]) -> [UInt8] { [typeTag] + "\(bytes.count):".utf8 + bytes }
    switch content {
    case .plain(let word): return framed(meaning == .text ? 0 : 1, Array(word.utf8))  // 0 is any string.
    case .text(let bytes): return framed(0, bytes)
    case .list(let items): return framed(2, items.flatMap(\.identity))
    case .map(let members):
      let ordered = members.sorted { $0.key.lexicographicallyPrecedes($1.key) }
      return framed(3, ordered.flatMap { framed(0, $0.key) + $0.value.identity })
    }
  }
}
