import Keyspace
import ShellCore
import ShellLanguage
import ShellSyntax

extension Command {
  private static let anyWords = [Parameter("word", .text, optional: true, repeated: true)]

  static let test = Command(
    "test", group: .session, summary: "Compares texts or integers, for a condition", no: .marked, parameters: anyWords,
    details: """
      Texts take = and !=, and integers take -eq, -ne, -lt, -le, -gt and -ge. -z tests for an empty text, -n for any
      other, and ! negates. A false test fails with exit status 1. A text that is no integer is an error.

      Final newlines are ignored. Within a test, `$(get KEY)` of a missing key is empty. To test a file, use
      `if env test -f FILE`.
      """,
    examples: ["test 9 -lt 10"], place: .session, syntax: .literal
  ) { try check($0, isBracketed: false) }

  static let bracketedTest = Command(
    "[", group: .session, summary: "The same as test, with a final ]", no: .marked, parameters: anyWords,
    examples: ["[ 9 -lt 10 ]"], place: .session, syntax: .literal
  ) { try check($0, isBracketed: true) }

  static let succeed = Command(
    "true", group: .session, summary: "Does nothing, and succeeds", no: .marked, parameters: anyWords,
    examples: ["true"],
    place: .session, syntax: .literal
  ) { _ in }

  static let fail = Command(
    "false", group: .session, summary: "Does nothing, and fails with exit status 1", no: .marked, parameters: anyWords,
    examples: ["assert --fails false"], place: .session, syntax: .literal
  ) { _ in throw ShellError("exit status 1").asNo }

  private static func check(_ invocation: Invocation, isBracketed: Bool) throws(ShellError) {
    let expression = try TestExpression(invocation.words[...], isBracketed: isBracketed, after: nil)
    let holds =
      switch expression.question {
      case .isEmpty(let word): word.operand.isEmpty
      case .compares(let left, let comparison, let right): try comparison.holds(between: left, right)
      }
    if holds == expression.isNegated { throw ShellError("the test is false").asNo }
  }
}

extension TestExpression.Comparison {
  fileprivate func holds(between left: Word, _ right: Word) throws(ShellError) -> Bool {
    switch self {
    case .equal, .doubleEqual: try left.isSameText(as: right)
    case .unequal: try !left.isSameText(as: right)
    case .sameNumber: try left.integer == right.integer
    case .otherNumber: try left.integer != right.integer
    case .less: try left.integer < right.integer
    case .atMost: try left.integer <= right.integer
    case .greater: try left.integer > right.integer
    case .atLeast: try left.integer >= right.integer
    }
  }
}

extension ArraySlice<UInt8> {
  /// True for `/t/sys/` and `sys`, with or without a final slash.
  fileprivate func hasLastSegments(_ text: Self) -> Bool {
    let slash = DirectoryPath.separator
    let end = [slash] + text.dropLast(text.last == slash ? 1 : 0)
    return end.count > 1 && dropLast(last == slash ? 1 : 0).reversed().starts(with: end.reversed())
  }
}

extension Word {
  /// A stored value may end in newlines, which Bash's `$(…)` would have dropped.
  fileprivate var operand: ArraySlice<UInt8> {
    bytes[..<(bytes.lastIndex { $0 != UInt8(ascii: "\n") }.map { $0 + 1 } ?? 0)]
  }

  fileprivate var integer: Int64 {
    get throws(ShellError) {
      if let number = Int64(String(decoding: bytes.trimmed, as: UTF8.self)) { return number }
      // The value may be a secret, so the error only points to it.
      guard operand.isEmpty else { throw .badArguments("this operand is not an integer of 64 bits", at: self) }
      throw .badArguments(
        "this operand is empty, and not an integer", remedy: "give it a default, as in ${NAME:-0}", at: self)
    }
  }

  fileprivate func isSameText(as other: Word) throws(ShellError) -> Bool {
    // `[ "${k#/t/sys/}" = "$k" ]` tests for a prefix.
    for (whole, trimmed) in [(self, other), (other, self)] {
      guard let name = whole.variableName, let source = trimmed.quotedSource else { continue }
      if ["#", "%"].contains(where: { source.contains("${\(name)\($0)".utf8) }) { return operand == other.operand }
    }
    for (directory, text) in [(self, other), (other, self)] where directory.endsInListedDirectory {
      // Two names of a listing may be a key and a directory.
      guard !text.bytes.isEmpty || !text.valueParts.isEmpty, text.bytes.last != DirectoryPath.separator,
        !text.hasListedName(at: 0)
      else { continue }
      throw .badArguments(
        "a listed directory ends in /, so it never equals this text",
        remedy: text.bytes.dropLast().contains(DirectoryPath.separator)
          ? "end this text with a / too" : "compare \"$(basename \"$NAME\")\", which has no slashes",
        at: text)
    }
    for (name, text) in [(self, other), (other, self)] where name.hasListedName(at: 0) && !text.hasListedName(at: 0) {
      guard name.operand.hasLastSegments(text.operand) else { continue }
      throw .badArguments(
        "a listing gives the full name \(name.shown), which doesn't equal this short one",
        remedy: "write the full name", at: text)
    }
    return operand == other.operand
  }
}
