import GoText
import JSONSyntax

/// Escapes or validates the values of variables that are inserted into JSON, so that they can't alter its structure.
///
///     {"name": "$name"}      any text, escaped
///     {"port": $port}        one JSON value
struct JSONFiller {
  private var nesting = JSONNesting()
  private var followsBracket = false

  /// Reads the text up to the next variable.
  mutating func advance(past text: ArraySlice<UInt8>) {
    nesting.add(text)
    followsBracket = text.trimmed.last == UInt8(ascii: "[")
  }

  /// Returns the bytes that replace the variable `name` at the current position.
  ///
  /// - Parameter rest: the text after the variable.
  func replacement(for value: [UInt8], of name: String, before rest: ArraySlice<UInt8>, in word: Word)
    throws(ShellError) -> [UInt8]
  {
    guard let text = String(validating: value, as: UTF8.self) else {
      throw .badArguments("$\(name) cannot be inserted into JSON because its value is not valid UTF-8", at: word)
    }
    if nesting.isInString { return Array(GoValue.readableJSON(text).utf8.dropFirst().dropLast()) }
    // In `[$ports]`, the variable may hold any number of items.
    let fillsList = followsBracket && rest.trimmed.first == UInt8(ascii: "]")
    guard (try? JSONScanner.singleValue(fillsList ? "[".utf8 + value[...] + "]".utf8 : value[...])) != nil else {
      throw .badArguments(
        "the value of $\(name) is not valid JSON", remedy: "to insert the value as a JSON string, write \"$\(name)\"",
        at: word)
    }
    return value
  }
}

extension Word.Template {
  /// Tells whether text with a `$` is JSON as it stands, or only once its variables are replaced. Otherwise nil.
  package init?(json text: [UInt8]) {
    guard text.contains(UInt8(ascii: "$")) else { return nil }
    var word = Word(text)
    word.variableParts = [text.indices]
    guard word.isJSONWithVariables else { return nil }
    self = JSONExtent.resemblesJSON(text) ? .json : .jsonWithBareVariables
  }
}
