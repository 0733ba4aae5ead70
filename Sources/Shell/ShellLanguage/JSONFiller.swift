import GoText
import JSONSyntax

/// How JSON with variables was written.
package enum JSONQuoting {
  /// Without outer quotes, or as a here-document.
  case plain
  /// In double quotes, in which Bash would not escape a value.
  case asArgument
}

/// Escapes or validates the values of variables that are inserted into JSON, so that they can't alter its structure.
///
///     {"name": "$name"}      any text, escaped
///     {"port": $port}        one JSON value
///     ["a", $others]         any number of items
///     {"ratio": 0.$digits}   a part of a number
struct JSONFiller {
  private let word: Word
  private let quoting: JSONQuoting
  private var nesting = JSONNesting()
  /// The brackets that are open.
  private var brackets: [UInt8] = []
  /// The variables that are a part of a number, with their offsets in the result.
  private var numberParts: [(name: String, offset: Int)] = []

  init(for word: Word, _ quoting: JSONQuoting) {
    self.word = word
    self.quoting = quoting
  }

  /// Returns the bytes that replace a variable.
  ///
  /// - Parameter text: what lies between the previous variable and this one.
  mutating func replacement(for variable: Word.Insertion, after text: ArraySlice<UInt8>, at offset: Int)
    throws(ShellError) -> [UInt8]
  {
    advance(past: text)
    let name = variable.name ?? ""
    let value = variable.value.bytes
    guard let string = String(validating: value, as: UTF8.self) else {
      throw .badArguments("$\(name) cannot be inserted into JSON because its value is not valid UTF-8", at: word)
    }
    if nesting.isInString {
      if quoting == .asArgument, value.contains(UInt8(ascii: "\\")), Self.isValid(value, between: "\"", "\"") {
        throw .badArguments(
          "the value of $\(name) has backslashes, which may already be JSON's escapes",
          remedy: """
            to have the value escaped, write the JSON without its outer quotes; to keep its escapes, write \
            \(name)="\\"$\(name)\\"" first, and omit the quotes around $\(name) in the JSON
            """, at: word)
      }
      return Array(GoValue.readableJSON(string).utf8.dropFirst().dropLast())
    }
    let rest = word.bytes[variable.place.upperBound...]
    let touchesNumber = text.last.map(Self.isInNumber) ?? true || rest.first.map(Self.isInNumber) == true
    if touchesNumber || rest.first == UInt8(ascii: "$") {
      guard !value.isEmpty, value.allSatisfy(Self.isInNumber) else { throw invalidValue(of: name) }
      numberParts.append((name, offset))
    } else if brackets.last == UInt8(ascii: "[") {
      let fillsList = text.trimmed.last == UInt8(ascii: "[") && rest.trimmed.first == UInt8(ascii: "]")
      guard Self.isValid(value, between: "[", "]"), fillsList || !value.trimmed.isEmpty else {
        throw invalidValue(of: name)
      }
    } else if !Self.isValid(value, between: "", "") {
      throw invalidValue(of: name)
    }
    return value
  }

  /// Throws if the parts of a number don't fit together, as in `0$n`.
  func checkNumbers(in result: [UInt8]) throws(ShellError) {
    var end = 0
    for (name, offset) in numberParts where offset >= end {
      let start = result[..<offset].lastIndex { !Self.isInNumber($0) }.map { $0 + 1 } ?? 0
      end = result[offset...].firstIndex { !Self.isInNumber($0) } ?? result.count
      guard Self.isValid(Array(result[start..<end]), between: "", "") else { throw invalidValue(of: name) }
    }
  }

  private mutating func advance(past text: ArraySlice<UInt8>) {
    for byte in text {
      nesting.add(byte)
      if nesting.depth > brackets.count { brackets.append(byte) }
      if nesting.depth < brackets.count { _ = brackets.popLast() }
    }
  }

  private static func isInNumber(_ byte: UInt8) -> Bool { "0123456789.eE+-".utf8.contains(byte) }

  private static func isValid(_ value: [UInt8], between opening: String, _ closing: String) -> Bool {
    (try? JSONScanner.singleValue(opening.utf8 + value[...] + closing.utf8)) != nil
  }

  private func invalidValue(of name: String) -> ShellError {
    .badArguments(
      "the value of $\(name) is not valid JSON in this place",
      remedy: "to insert the value as a JSON string, write \"$\(name)\"", at: word)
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
