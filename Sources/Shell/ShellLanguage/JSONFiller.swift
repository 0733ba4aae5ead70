import JSONSyntax

/// Puts the values of variables into JSON, so that none can change what stands around it.
///
///     {"name": "$name"}      any text, escaped
///     {"port": $port}        one JSON value
struct JSONFiller {
  private var nesting = JSONNesting()

  /// Reads the text up to the next variable.
  mutating func pass(_ text: ArraySlice<UInt8>) { nesting.add(text) }

  func filling(_ value: [UInt8], of name: String, in word: Word) throws(ShellError) -> [UInt8] {
    guard String(validating: value, as: UTF8.self) != nil else {
      throw .badArguments("$\(name) cannot be inserted into JSON because its value is not valid UTF-8", at: word)
    }
    if nesting.isInString { return value.flatMap(Self.escaped) }
    guard (try? JSONScanner.only(value[...])) != nil else {
      throw .badArguments(
        "the value of $\(name) is not valid JSON", remedy: "to insert the value as a JSON string, write \"$\(name)\"",
        at: word)
    }
    return value
  }

  private static func escaped(_ byte: UInt8) -> [UInt8] {
    switch byte {
    case UInt8(ascii: "\""), UInt8(ascii: "\\"): [UInt8(ascii: "\\"), byte]
    case UInt8(ascii: "\n"): Array("\\n".utf8)
    case UInt8(ascii: "\t"): Array("\\t".utf8)
    case ..<0x20: Array("\\u00\(byte < 0x10 ? "0" : "")\(String(byte, radix: 16))".utf8)
    default: [byte]
    }
  }
}

extension Word.Template {
  /// The kind of JSON that has a `$`; nil for JSON without one, and for any other text.
  init?(json text: [UInt8]) {
    guard text.contains(UInt8(ascii: "$")) else { return nil }
    var word = Word(text)
    word.variableParts = [text.indices]
    guard word.isJSONWithVariables else { return nil }
    self = JSONExtent.isJSON(text) ? .json : .jsonWithGaps
  }
}
