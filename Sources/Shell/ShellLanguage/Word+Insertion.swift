import Platform

extension Word {
  /// A variable or an expansion in a word, and its value.
  package struct Insertion {
    /// Nil for an expansion.
    package let name: String?
    package let place: Range<Int>
    package let value: InsertedValue

    package init(_ value: InsertedValue, of name: String?, at place: Range<Int>) {
      self.name = name
      self.place = place
      self.value = value
    }
  }

  /// Replaces the variables and expansions by their values. Any other `$` stays.
  ///
  /// The word's ``origin`` changes, so that a value is never taken for a flag, an operator or a keyword.
  ///
  /// - Parameters:
  ///   - insertions: from left to right.
  ///   - json: escapes the values, so that the word remains valid JSON.
  package mutating func insert(_ insertions: [Insertion], asJSON json: JSONQuoting? = nil) throws(ShellError) {
    if bytes.contains(where: Self.isSymbol) { rememberBareSymbols() }  // Typed wildcards must stay active.
    var filler = json.map { JSONFiller(for: self, $0) }
    var marks = unboxedMarks
    var result: [UInt8] = []
    result.reserveCapacity(2 * bytes.count)
    var position = 0
    let hasNewline = insertions.contains { $0.value.flaw == .newline }
    for insertion in hasNewline ? insertions.map(droppingFinalNewline) : insertions {
      let value = insertion.value
      let before = bytes[position..<insertion.place.lowerBound]
      position = insertion.place.upperBound
      try checkSize(result.count + before.count + value.bytes.count)
      result += before
      let start = result.count
      result += try filler?.replacement(for: insertion, after: before, at: start) ?? value.bytes
      let endsSegment = position == bytes.count || bytes[position] == Self.slash
      // `$tenant/quota` has a single slash, although a listed directory ends in one.
      if value.item != nil, value.bytes.last == Self.slash, position < bytes.count, endsSegment { position += 1 }

      marks.valueParts.append(start..<result.count)
      if filler == nil { for gap in value.gaps { marks.valueParts.append(start + gap..<start + gap) } }
      if let kind = value.item { marks.itemParts.append(ItemPart(range: start..<result.count, kind: kind)) }
      if let trace = value.trace { marks.tracedValues.append(trace) }
      if let flaw = value.flaw, filler == nil, flaw.preventsWrite || marks.flaw == nil {
        let beginsSegment =
          start == 0 || result[start - 1] == Self.slash || (looksLikeFlag && result[start - 1] == UInt8(ascii: "="))
        if (beginsSegment && endsSegment) || value.bytes.contains(Self.slash)
          || [.lostSegment, .newline].contains(flaw)
        {
          marks.flaw = flaw
        }
      }
    }
    if let first = insertions.first {
      if origin != .hereDocument { origin = first.place.lowerBound == 0 ? .variable : .quoted }
      if position == bytes.count { endsBare = false }
      if first.place == bytes.indices {
        marks.variableName = first.name
        marks.revision = first.value.revision
      }
    }
    result += bytes[position...]
    try checkSize(result.count)
    try filler?.checkNumbers(in: result)
    bytes = result
    marks.variableParts = []
    marks.expansions = []
    unboxedMarks = marks
  }

  /// A value that is the whole argument stays exact, so that it can be copied or compared. So does a document.
  private func droppingFinalNewline(of insertion: Insertion) -> Insertion {
    let text = Array(insertion.value.bytes.withoutNewlineIfOneLine)
    let isArgument = insertion.place == bytes.indices || looksLikeFlag || isOperandOfComparison(insertion.place)
    guard insertion.value.flaw == .newline, text.count < insertion.value.bytes.count, !isArgument else {
      return insertion
    }
    let value = InsertedValue(text, trace: insertion.value.trace?.part(text))
    return Insertion(value, of: insertion.name, at: insertion.place)
  }

  /// True for the `$old` in `value(/k)=$old`, and in a word such as `!=$old`.
  private func isOperandOfComparison(_ place: Range<Int>) -> Bool {
    let signs = bytes[..<place.lowerBound].reversed().prefix(while: " =!<>\"'".utf8.contains)
    let head = bytes[..<(place.lowerBound - signs.count)]
    let followsValue = head.last == UInt8(ascii: ")") && ["value(", "val("].contains { head.starts(with: $0.utf8) }
    return (followsValue || head.isEmpty) && signs.contains(where: "=<>".utf8.contains)
      && bytes[place.upperBound...].allSatisfy("\"'".utf8.contains)
  }

  private static let slash = UInt8(ascii: "/")

  /// Throws if this word makes its statement too large to run.
  package func checkSize(_ count: Int) throws(ShellError) {
    // Most statements are small, and needn't find out how much memory there is.
    guard count > SizeLimit.small.bytes, count > SizeLimit.expandedText.bytes else { return }
    throw .badArguments(
      "with its variables, the statement would be longer than \(SizeLimit.expandedText)",
      remedy: "pass large data through a pipe or a file", at: self)
  }
}
