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

  /// Replaces `$NAME` and `${NAME}` by the values of the variables. Any other `$` stays.
  ///
  /// The word's ``origin`` changes, so that a variable's value is never taken for a flag, an operator or a keyword.
  ///
  /// - Parameters:
  ///   - references: the word's ``references``, which the caller has already needed to check the names.
  ///   - keepsJSON: if the word is JSON, escapes the values so that it remains valid JSON.
  public mutating func replace(
    _ references: [Reference], keepingJSON keepsJSON: Bool = false, by value: (_ name: String) -> [UInt8]
  ) throws(ShellError) {
    if variableParts.isEmpty { return }
    if bytes.contains(where: Self.isSymbol) { rememberBareSymbols() }  // Typed wildcards must stay active.
    var json = keepsJSON && isJSONWithVariables ? JSONFiller() : nil
    var result: [UInt8] = []
    var position = 0
    for (name, place) in references {
      let before = bytes[position..<place.lowerBound]
      json?.advance(past: before)
      let plain = value(name)
      let filled = try json?.replacement(for: plain, of: name, before: bytes[place.upperBound...], in: self) ?? plain
      result += before
      valueParts.append(result.count..<result.count + filled.count)
      result += filled
      position = place.upperBound
    }
    if let first = references.first, origin != .hereDocument {
      origin = first.place.lowerBound == 0 ? .variable : .quoted
    }
    if !references.isEmpty, position == bytes.count { endsBare = false }  // The word ends with a variable's value.
    bytes = result + bytes[position...]
    variableParts = []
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
  var isJSONWithVariables: Bool {
    guard JSONExtent.begins(with: bytes.trimmed.first), bytes.contains(UInt8(ascii: "\"")) else { return false }
    var sample = bytes  // Try 0 for each variable, because it is valid both as a JSON value and inside a string.
    for (_, place) in references.reversed() { sample.replaceSubrange(place, with: [UInt8(ascii: "0")]) }
    if endsBare, sample.last == UInt8(ascii: ";") { sample.removeLast() }  // It ends a request in a transaction.
    if JSONExtent.resemblesJSON(sample) { return true }
    return origin == .hereDocument
      && sample.split(separator: UInt8(ascii: "\n")).allSatisfy { JSONExtent.resemblesJSON(Array($0)) }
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
  public static func isVariableName(_ text: some Collection<UInt8>) -> Bool {
    guard let first = text.first, !(UInt8(ascii: "0")...UInt8(ascii: "9")).contains(first) else { return false }
    return text.allSatisfy(isNameCharacter)
  }

  /// True for letters, digits and underscores.
  public static func isNameCharacter(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"):
      true
    default: false
    }
  }
}
