internal import CYaml
import GoText

extension Document.Flaw {
  static func tooDeep(at place: Document.Place) -> Self {
    Self("more than \(Document.maxDepth) mappings and lists are nested here", at: place)
  }

  /// Converts libyaml's error. Common mistakes get a message that says how to correct them.
  init(of parser: yaml_parser_t, in text: [UInt8]) {
    let problem = parser.problem.map { String(cString: $0) } ?? "out of memory"
    if parser.error == YAML_READER_ERROR {
      let message =
        switch parser.problem_value {
        case _ where !problem.hasPrefix("control"): "the text is not in UTF-8"
        case 0: "the file isn't text, or is UTF-16 without a byte-order mark; save it as UTF-8"
        case let code: "control characters (\(code)) aren't allowed"
        }
      self.init(message, at: Document.Place(of: parser.problem_offset, in: text))
      return
    }
    let context = parser.context.map { String(cString: $0) } ?? ""
    let place = Document.Place(parser.problem_mark)
    let contextStart = Document.Place(parser.context_mark)
    let lines = String(decoding: text, as: UTF8.self).split(
      omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    func line(_ place: Document.Place) -> Substring { lines.dropFirst(place.line - 1).first ?? "" }
    /// The error for a line that begins like `key:value`; nil for any other line.
    func missingSpace(_ place: Document.Place) -> Self? {
      let word = line(place).trimmingWhitespace().prefix { !$0.isWhitespace }
      let hasInnerColon = word.dropLast().contains(":") && !word.hasSuffix(":")
      guard hasInnerColon, !word.hasPrefix("#") else { return nil }
      let message = "a space is missing after the colon"
      return Self("\(message) in \(word)", withoutContent: message, at: place)
    }
    // Look for a no-break space on the error's line and the one before, because libyaml may report it a line late.
    let nearbyLines = lines.prefix(place.line).dropFirst(max(0, place.line - 2))
    if let index = nearbyLines.lastIndex(where: { $0.contains(":\u{a0}") }) {
      self.init("a no-break space follows the colon; type a plain one", at: Document.Place(line: index + 1, column: 1))
      return
    }
    let textAfterError = lines.dropFirst(place.line - 1).joined().unicodeScalars.dropFirst(place.column - 1)
    let isIndentedWithTab = line(place).prefix(while: \.isWhitespace).contains("\t")
    switch problem {
    case _ where isIndentedWithTab && !context.contains("flow"):  // Tabs are allowed within `[…]` and `{…}`.
      self.init("the line is indented with a tab; use spaces", at: Document.Place(line: place.line, column: 1))
    case "found unexpected end of stream": self.init("the quote is never closed", at: contextStart)
    case "found unknown escape character":
      self.init("this is not a valid escape; within single quotes, a backslash stands for itself", at: place)
    case "found character that cannot start any token":
      self.init("a value that begins with this character must be in quotes", at: place)
    case "could not find expected ':'":
      let message = "expected a colon and a space after the key"
      self =
        missingSpace(contextStart)
        ?? Self("\(message) \(line(contextStart).trimmingWhitespace())", withoutContent: message, at: contextStart)
    case _ where problem.hasPrefix("mapping values are not allowed"):
      let above = Document.Place(line: max(1, place.line - 1), column: 1)
      let message = "a key can't begin here: check the indentation, or put a value with a colon in quotes"
      self = missingSpace(above) ?? Self(message, at: place)
    case _ where problem.hasPrefix("Maximum nesting"): self = .tooDeep(at: place)
    case "did not find expected key":
      self.init("expected a key: check the indentation, and that nothing follows a closing quote", at: place)
    case _ where textAfterError.isEmpty && problem.hasPrefix("did not find expected ','"):
      self.init("the \(context.hasSuffix("mapping") ? "{" : "[") is never closed", at: contextStart)
    default: self.init(context.isEmpty ? problem : "\(problem) \(context)", at: place)
    }
  }
}

extension Document.Place {
  init(_ mark: yaml_mark_t) { self.init(line: mark.line + 1, column: mark.column + 1) }
}
