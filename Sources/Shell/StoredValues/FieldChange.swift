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
  /// Nil if the field is added, or removed.
  package var old: Document?
  package var new: Document?

  package init(path: [Step], old: Document? = nil, new: Document? = nil) {
    self.path = path
    self.old = old
    self.new = new
  }

  /// The members by which Kubernetes and others tell the items of a list apart.
  private static let itemNames = ["name", "type", "id", "key"]

  /// No member may occur twice in a map. The order of members makes no difference.
  package static func all(from old: Document?, to new: Document?, at path: [Step] = []) -> [FieldChange] {
    if let old = old?.members, let new = new?.members {
      return all(from: old.map { ($0.key, $0.value) }, to: new.map { ($0.key, $0.value) }) { path + [.member($0)] }
    }
    if let old = old?.items, let new = new?.items { return all(fromItems: old, to: new, at: path) }
    return old?.identity == new?.identity ? [] : [FieldChange(path: path, old: old, new: new)]
  }

  private typealias Named = [(name: [UInt8], value: Document)]

  private static func all(from old: Named, to new: Named, path: (String) -> [Step]) -> [FieldChange] {
    var unmatched = Dictionary(old) { $1 }
    func changes(_ name: [UInt8], to value: Document?) -> [FieldChange] {
      all(from: unmatched.removeValue(forKey: name), to: value, at: path(String(decoding: name, as: UTF8.self)))
    }
    return new.flatMap { changes($0.name, to: $0.value) } + old.flatMap { changes($0.name, to: nil) }
  }

  private static func all(fromItems old: [Document], to new: [Document], at path: [Step]) -> [FieldChange] {
    for member in itemNames {
      guard let old = named(old, by: member), let new = named(new, by: member) else { continue }
      let oldNames = Set(old.map(\.name))
      let newNames = Set(new.map(\.name))
      let orders = [old.map(\.name).filter(newNames.contains), new.map(\.name).filter(oldNames.contains)]
        .map { Document.list($0.map { .text($0) }) }
      let isReordered = orders[0].identity != orders[1].identity
      return all(from: old, to: new) { path + [.item($0)] }
        + (isReordered ? [FieldChange(path: path, old: orders[0], new: orders[1])] : [])
    }
    // One item more at the start must not look like a change of every other.
    let head = zip(old, new).prefix { $0.identity == $1.identity }.count
    let tail = zip(old[head...].reversed(), new[head...].reversed()).prefix { $0.identity == $1.identity }.count
    let oldEnd = old.count - tail
    let newEnd = new.count - tail
    return (head..<max(oldEnd, newEnd)).flatMap { index in
      all(
        from: index < oldEnd ? old[index] : nil, to: index < newEnd ? new[index] : nil, at: path + [.item("\(index)")])
    }
  }

  /// Nil unless each item has this member, with a value of its own.
  private static func named(_ items: [Document], by member: String) -> Named? {
    let names = items.compactMap { $0[member]?.bytes }
    return Set(names).count == items.count ? Array(zip(names, items)) : nil
  }

  /// `spec.containers[web].image`
  package var name: String {
    path.reduce(into: "") { name, step in
      switch step {
      case .member(let member):
        let isPlain = !member.isEmpty && !member.contains(where: ". [\"".contains)
        name += (name.isEmpty ? "" : ".") + (isPlain ? member : Document.jsonString(member))
      case .item(let item): name += "[\(item)]"
      }
    }
  }
}

extension Document {
  /// Equal for two documents with the same data. Numbers are compared as spelled, so that no digit is lost.
  package var identity: [UInt8] {
    func framed(_ mark: UInt8, _ bytes: [UInt8]) -> [UInt8] { [mark] + "\(bytes.count):".utf8 + bytes }
    switch content {
    case .plain(let word): return framed(meaning == .text ? 0 : 1, Array(word.utf8))
    case .text(let bytes): return framed(0, bytes)
    case .list(let items): return framed(2, items.flatMap(\.identity))
    case .map(let members):
      let ordered = members.sorted { $0.key.lexicographicallyPrecedes($1.key) }
      return framed(3, ordered.flatMap { framed(0, $0.key) + $0.value.identity })
    }
  }
}
