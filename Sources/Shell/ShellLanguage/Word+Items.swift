/// What the variable of `each` holds.
package enum ItemKind: Sendable {
  /// A line from a program, an ID, or the name of a user or role.
  case text
  /// The full name of a key or directory from a listing. The current directory doesn't apply to it.
  case key, directory
  /// Another name that ends with a listed directory's slash, such as the `sys/` of `${t#/t/}`.
  case directoryEnd
  /// A line of a listing that has passed through a filter unchanged, and that is more than a name.
  case row

  package var isFullName: Bool { self == .key || self == .directory }
}

extension Word {
  /// The place at which an item of `each` was inserted.
  package struct ItemPart: Sendable, Equatable {
    package let range: Range<Int>
    package let kind: ItemKind

    package init(range: Range<Int>, kind: ItemKind) {
      self.range = range
      self.kind = kind
    }
  }

  /// True if a listed key or directory begins at this offset, so that the name from there on is a full one.
  package func hasListedName(at offset: Int) -> Bool {
    itemParts.contains { $0.range.lowerBound == offset && $0.kind.isFullName }
  }

  /// The word as a pattern in which an item's characters are ordinary, and all other wildcards count.
  package var patternWithLiteralItems: [UInt8] {
    let backslash = UInt8(ascii: "\\")
    return bytes.enumerated().flatMap { index, byte in
      let needsEscape = (Self.isWildcard(byte) || byte == backslash) && itemParts.contains { $0.range.contains(index) }
      return needsEscape ? [backslash, byte] : [byte]
    }
  }

  package var endsInListedDirectory: Bool { endsInItem(of: .directory) || endsInItem(of: .directoryEnd) }

  package func endsInItem(of kind: ItemKind) -> Bool {
    itemParts.last.map { $0.kind == kind && $0.range.upperBound == bytes.count } ?? false
  }
}
