/// Finds the parts of a word in which `$NAME` can stand for a variable: those outside quotes, and in double quotes.
///
///     /app/$name        "a b/$name"       one part each
///     '$name'           \$name            none
///     "$name"x          two parts, so that the variable's name ends at the quote
package struct VariableParts {
  /// The parts with a `$`, as positions in the bytes of the word.
  package private(set) var found: [Range<Int>] = []
  private var start = 0
  private var hasDollar = false

  package init() {}

  /// Called when a `$` is read outside quotes or in double quotes.
  package mutating func recordDollar() { hasDollar = true }

  /// Called before a quote or an escape, and at the end of the word.
  package mutating func end(at position: Int) {
    if hasDollar { found.append(start..<position) }
    hasDollar = false
  }

  /// Called after a quote or an escape.
  package mutating func begin(at position: Int) { start = position }
}
