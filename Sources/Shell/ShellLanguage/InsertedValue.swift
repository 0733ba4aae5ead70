/// The value of a variable or an expansion, with the facts that the guards need wherever it is used.
package struct InsertedValue: Sendable {
  /// Stands for a value that is not known yet. It is valid as a key, a number, a duration and an ID.
  package static let placeholder = InsertedValue(Array("1".utf8))

  /// A reason why the value may not be what a line means by it.
  package enum Flaw: Sendable {
    /// The value, or a segment of it, is the `null` that jq prints for a missing field.
    case null
    /// An empty variable has had a part in the name, which no longer shows the gap: `${path%/}` has removed the slash
    /// before it, or it has widened a listing.
    case lostSegment
    /// The value has several lines, or `$(…)` has kept a stored value's final newline, which Bash would drop.
    case newline
    /// The text of a listing, whose directories end in a slash.
    case listing
    /// The same, of a listing that needs guards which only a loop's own list has, as for `--exclude`.
    case guardedListing

    package var preventsWrite: Bool { self == .null || self == .lostSegment }
  }

  package var bytes: [UInt8]
  /// Set if the value is secret, or was read from keys.
  package var trace: TracedValue?
  /// Set if the value is an item of a loop, or begins with a listed name.
  package var item: ItemKind?
  /// The offsets at which an empty variable has left out a part, as in `/tenants/$name` with no name.
  package var gaps: [Int] = []
  package var flaw: Flaw?
  /// The revision that a command has read or written to get the value.
  package var revision: Int64?

  package init(_ bytes: [UInt8], trace: TracedValue? = nil, item: ItemKind? = nil) {
    self.bytes = bytes
    self.trace = trace
    self.item = item
  }
}

extension [UInt8] {
  /// The text without its final newlines, as Bash's `$(…)` has it. A document of several lines stays exact.
  package var withoutNewlineIfOneLine: ArraySlice<UInt8> {
    let line = prefix { $0 != UInt8(ascii: "\n") }
    return dropFirst(line.count).allSatisfy { $0 == UInt8(ascii: "\n") } ? line : self[...]
  }
}
