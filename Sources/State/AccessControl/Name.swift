/// The name of a user or role, compared by its bytes as in etcd. Swift compares strings by canonical equivalence, so
/// different names could be equal.
struct Name: Hashable, Comparable {
  let text: String

  init(_ text: String) { self.text = text }

  static func == (a: Name, b: Name) -> Bool { a.text.utf8.elementsEqual(b.text.utf8) }
  static func < (a: Name, b: Name) -> Bool { a.text.utf8.lexicographicallyPrecedes(b.text.utf8) }

  func hash(into hasher: inout Hasher) {
    for byte in text.utf8 { hasher.combine(byte) }
    hasher.combine(0xff as UInt8)  // Marks the end of the name. UTF-8 never contains this byte.
  }
}
