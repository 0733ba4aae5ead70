import ShellLanguage

/// The command in which an unfinished text ends. It may follow a separator, a keyword, `$(`, or a pipe to `each` or `put`.
struct LastCommand {
  /// It has read only that command.
  private(set) var tokenizer = Tokenizer()
  private(set) var isPipedPut = false
  private(set) var loopVariables: [String] = []
  /// The position of the innermost `$(` that is open.
  private(set) var substitutionStart: Int?

  /// Each step reads the rest of the text again.
  private static let stepLimit = 16

  init?(in text: ArraySlice<UInt8>, _ parser: Parser) {
    var start = 0
    for _ in 0...Self.stepLimit {
      tokenizer = Tokenizer(rule: parser.systemLineRule)
      tokenizer.offset = start
      guard let lines = try? tokenizer.read(text[start...]) else { return nil }
      guard tokenizer.place != .comment, let next = startOfInnerCommand(after: lines, upTo: text.count, parser) else {
        return
      }
      start = next
    }
    return nil
  }

  private mutating func startOfInnerCommand(after lines: [Statement], upTo end: Int, _ parser: Parser) -> Int? {
    let statement = tokenizer.unfinishedStatement
    let outline = Outline(lines + [statement].compactMap(\.self), parser)
    loopVariables += outline.loopVariables
    // A keyword at the very end may still become another word.
    if let lineStart = statement?.words.first?.span.lowerBound,
      let start = outline.commandMarks.map(\.span.upperBound).last(where: { lineStart < $0 && $0 < end })
    {
      isPipedPut = false
      return start
    }
    if let statement, let consumer = parser.typedConsumer(in: statement, parsedAs: parser.parse(statement)) {
      isPipedPut = consumer.kind == .put
      if consumer.kind == .each { loopVariables += consumer.call.first.arguments.prefix(1).map(\.text) }
      return end - consumer.length
    }
    // After a pipe, a `$(…)` is the system shell's.
    guard statement?.redirections.output == nil, let length = tokenizer.lengthOfOpenSubstitution else { return nil }
    isPipedPut = false
    substitutionStart = end - length - "$(".utf8.count
    return end - length
  }
}
