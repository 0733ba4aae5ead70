extension Word {
  public typealias Reference = (name: String, place: Range<Int>)

  /// The name and the range of each `$NAME` and `${NAME}` in the word.
  public var references: [Reference] {
    var found: [Reference] = []
    for part in variableParts {
      var position = part.lowerBound
      while let sign = bytes[position..<part.upperBound].firstIndex(of: UInt8(ascii: "$")) {
        position = sign + 1
        guard let (name, end) = Self.variableName(in: bytes[position..<part.upperBound]) else { continue }
        found.append((name, sign..<end))
        position = end
      }
    }
    return found
  }

  /// Finds the ``variableParts`` of a template, and turns `\$` into `$`. JSON keeps its `\\`, even before a `$`.
  public mutating func enableTemplateVariables() {
    guard let template = template.take(), template != .string else { return }
    let backslash = UInt8(ascii: "\\")
    variableParts = [bytes.indices]
    guard bytes.contains(backslash) else { return }
    var rest = bytes[...]
    var text: [UInt8] = []
    var parts: [Range<Int>] = []
    var start = 0
    while let byte = rest.popFirst() {
      if byte == backslash, rest.first == UInt8(ascii: "$") {
        parts.append(start..<text.count)
        text.append(rest.removeFirst())
        start = text.count
      } else if byte == backslash, rest.first == backslash {
        text += [byte, rest.removeFirst()]
      } else {
        text.append(byte)
      }
    }
    bytes = text
    variableParts = parts + [start..<text.count]
  }

  /// True if the word is JSON, or lines of JSON, once its variables are replaced. It must contain a `"`, so `[$host]`
  /// counts as text.
  package var isJSONWithVariables: Bool {
    guard JSONExtent.begins(with: bytes.trimmed.first) else { return false }
    var sample = bytes(withZeroAt: references.map(\.place) + expansions.map(\.range))
    guard sample.contains(UInt8(ascii: "\"")) else { return false }
    if endsBare, sample.last == UInt8(ascii: ";") { sample.removeLast() }  // It ends a request in a transaction.
    if JSONExtent.resemblesJSON(sample) { return true }
    return origin == .hereDocument
      && sample.split(separator: UInt8(ascii: "\n")).allSatisfy { JSONExtent.resemblesJSON(Array($0)) }
  }

  /// A 0 is valid both as a JSON value and inside a string.
  private func bytes(withZeroAt places: [Range<Int>]) -> [UInt8] {
    var result: [UInt8] = []
    var position = 0
    for place in places.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      result += bytes[position..<place.lowerBound]
      result.append(UInt8(ascii: "0"))
      position = place.upperBound
    }
    return result + bytes[position...]
  }

  /// The start of a variable's name at the end of the word, after its `$` or `${`. Nil if there is none.
  public var typedVariable: ArraySlice<UInt8>? {
    guard let part = variableParts.last, part.upperBound == bytes.count,
      let sign = bytes[part].lastIndex(of: UInt8(ascii: "$"))
    else { return nil }
    let isBraced = bytes[(sign + 1)...].first == UInt8(ascii: "{")
    let name = bytes[(sign + (isBraced ? 2 : 1))...]
    return name.isEmpty || Self.isVariableName(name) ? name : nil
  }

  /// Reads `NAME` or `{NAME}`, and returns the position after it.
  public static func variableName(in text: ArraySlice<UInt8>) -> (name: String, end: Int)? {
    let isBraced = text.first == UInt8(ascii: "{")
    let name = text.dropFirst(isBraced ? 1 : 0).prefix(while: isNameCharacter)
    guard isVariableName(name) else { return nil }
    if !isBraced { return (String(decoding: name, as: UTF8.self), name.endIndex) }
    guard name.endIndex < text.endIndex, text[name.endIndex] == UInt8(ascii: "}") else { return nil }
    return (String(decoding: name, as: UTF8.self), name.endIndex + 1)
  }

  /// True for letters, digits and underscores that don't begin with a digit, as in a shell.
  public static func isVariableName(_ text: [UInt8]) -> Bool { isVariableName(text[...]) }

  /// This isn't generic, because across modules that would take ten times as long.
  @inlinable public static func isVariableName(_ text: ArraySlice<UInt8>) -> Bool {
    text.first.map(beginsName) == true && text.allSatisfy(isNameCharacter)
  }

  @inlinable public static func beginsName(_ byte: UInt8) -> Bool {
    isNameCharacter(byte) && !(UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
  }

  /// True for letters, digits and underscores.
  @inlinable public static func isNameCharacter(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"):
      true
    default: false
    }
  }
}

// In another module, these loops would copy each word.
extension [Word] {
  package var mayHaveVariables: Bool { indices.contains { self[$0].mayHaveVariables } }
  package var haveExpansions: Bool { indices.contains { !self[$0].expansions.isEmpty } }
}
