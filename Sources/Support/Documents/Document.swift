/// A value of YAML, JSON or CBOR. Scalars keep their spelling, so `1.10` and `007` are never changed by a conversion.
///
///     port: 8080          map(port: plain("8080"),
///     name: "no"              name: text("no"),
///     tags: [a]               tags: list(plain("a")))
///
/// Strings and keys are stored as bytes, because `String` treats the composed and decomposed forms of `é` as equal.
package struct Document: Sendable {
  package enum Content: Sendable {
    /// A scalar without quotes. ``Meaning`` tells whether it is a number, a Boolean, null or a string.
    case plain(String)
    case text([UInt8])
    case list([Document])
    /// The members in source order. Duplicate keys are kept.
    case map([Member])
  }

  package struct Member: Sendable {
    package var key: [UInt8]
    package var value: Document
    package var place: Place?
    /// True if the key had no quotes. Only the YAML reader sets it.
    package var hasPlainKey = false

    package init(_ key: some Sequence<UInt8>, _ value: Document, at place: Place? = nil) {
      self.init(Array(key), value, at: place)
    }

    package init(_ key: [UInt8], _ value: Document, at place: Place? = nil) {
      self.key = key
      self.value = value
      self.place = place
    }

    package var name: String { String(decoding: key, as: UTF8.self) }
  }

  /// A position in a text, counted from 1.
  package struct Place: Sendable, Equatable {
    package var line: Int
    package var column: Int

    package init(line: Int, column: Int) {
      self.line = line
      self.column = column
    }
  }

  /// The reason why a document can't be read or used.
  package struct Flaw: Error, Equatable {
    package var text: String
    /// The message without any excerpt from the document, which might contain a password. Use this in logs.
    package var textWithoutContent: String
    package var place: Place?

    package init(_ text: String, withoutContent: String? = nil, at place: Place? = nil) {
      self.text = text
      textWithoutContent = withoutContent ?? text
      self.place = place
    }
  }

  package var content: Content
  /// The value's position in the source. Only the YAML reader sets it.
  package var place: Place?

  package init(_ content: Content, at place: Place? = nil) {
    self.content = content
    self.place = place
  }

  package static let null = plain("null")
  package static func plain(_ word: String) -> Document { Document(.plain(word)) }
  package static func text(_ bytes: some Sequence<UInt8>) -> Document { Document(.text(Array(bytes))) }
  /// An overload for speed. The generic version isn't specialised for other modules, and is several times slower.
  package static func text(_ bytes: [UInt8]) -> Document { Document(.text(bytes)) }
  package static func list(_ items: [Document]) -> Document { Document(.list(items)) }
  package static func map(_ members: [Member]) -> Document { Document(.map(members)) }

  package var members: [Member]? { if case .map(let members) = content { members } else { nil } }
  package var items: [Document]? { if case .list(let items) = content { items } else { nil } }

  /// A scalar as it was typed, without quotes; nil for a list or a map.
  package var bytes: [UInt8]? {
    switch content {
    case .plain(let word): Array(word.utf8)
    case .text(let bytes): bytes
    case .list, .map: nil
    }
  }

  package var string: String? { bytes.map { String(decoding: $0, as: UTF8.self) } }

  /// The last member of a map with this name. Setting nil removes it.
  package subscript(name: String) -> Document? {
    get { members?.last { $0.key.elementsEqual(name.utf8) }?.value }
    set {
      guard var updated = members?.filter({ !$0.key.elementsEqual(name.utf8) }) else { return }
      if let newValue { updated.append(Member(name.utf8, newValue)) }
      content = .map(updated)
    }
  }

  /// The same document with the members of all maps in the order of their names.
  package var sorted: Document {
    switch content {
    case .plain, .text: return self
    case .list(let items): return Document(.list(items.map(\.sorted)), at: place)
    case .map(let members):
      let members = members.map { Member($0.key, $0.value.sorted, at: $0.place) }
      return Document(.map(members.sorted { $0.key.lexicographicallyPrecedes($1.key) }), at: place)
    }
  }

  /// The first member that repeats a name in its map; nil if there is none. Nested maps are searched too.
  package var repeatedMember: Member? {
    var seen = Set<[UInt8]>(minimumCapacity: members?.count ?? 0)
    for member in members ?? [] {
      if !seen.insert(member.key).inserted { return member }
      if let inner = member.value.repeatedMember { return inner }
    }
    for item in items ?? [] { if let inner = item.repeatedMember { return inner } }
    return nil
  }
}
