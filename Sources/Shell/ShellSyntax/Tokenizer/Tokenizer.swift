import ShellLanguage
import SystemShell

/// Splits bytes into statements of words, as a POSIX shell does: quotes, backslashes, `#` comments, `\` at the end of a
/// line, `<<EOF` here-documents, and `$'…'` with escapes such as `\x00`. There are no globs or lists. Variables and
/// expansions such as `$(…)` are only marked, because their values are known when the statement runs.
/// Unlike in a shell, a JSON object or array is a word as it stands, with its quotes, spaces and line breaks.
///
///     put "a b" $'\x00' <<EOF     # what follows is the value
///     two
///     lines
///     EOF
///     -> [put] [a b] [00] [two⏎lines⏎]
///
///     !ls | wc -l                  # a line for the system shell goes there as it stands
///     -> [!] [ls | wc -l                  # a line …]
///
/// Input may arrive in pieces of any size. The tokenizer keeps its place between them and looks at each byte once, so
/// that a line of 10 MiB or a value of 10,000 lines takes linear time.
public struct Tokenizer {
  /// A construct that the input so far leaves open.
  enum Opening: Equatable {
    case quote(Character)
    case hereDocument(String)
    /// A backslash at the end of the line.
    case continuation
  }

  enum Mode {
    case gap, bare, comment  // Between words, in the unquoted part of a word, and after `#`.
    /// After a `{` or `[` at the start of a word, which may be JSON. The text so far is in `possibleJSON`.
    /// Boxed, because the mode is copied several times for each word.
    indirect case json(JSONExtent)
    case single, double, ansi  // Inside `'…'`, `"…"` and `$'…'`.
    /// After a backslash: outside quotes, inside `"…"`, inside `$'…'`.
    case escape, doubleEscape, ansiEscape
    /// After a backslash and a carriage return, inside `"…"` or outside quotes. A line feed may follow.
    case escapedReturn(isQuoted: Bool)
    case ansiNumber(radix: UInt32, value: UInt32, digits: Int, limit: Int, isScalar: Bool)
    /// After `$`, and after `${` and a part of a name. The next byte tells whether an expansion begins.
    case dollar(isQuoted: Bool), braces(isQuoted: Bool)
    /// Inside ``openExpansion``.
    case expansion
    /// After a carriage return outside quotes, which is a space only before a line feed.
    case carriageReturn(inWord: Bool)
    case hereDocument
    /// After a `!` that gives the rest of the line to the system shell.
    case systemLine
    /// After an error, up to the end of the line.
    case skip
  }

  var mode = Mode.gap
  var words: [Word] = []
  /// The position among the words after the last separator or keyword, at which a command begins.
  private var commandStart = 0
  /// The bytes of the word being read, without its quotes and escapes.
  var current: [UInt8] = []
  /// The start of the current word, or of the escape in it.
  var wordStart = (line: 1, column: 1)
  var wordOffset = 0  // The start of the current word's span.
  var quoteStart = (line: 1, column: 1)
  /// The number of bytes in the current word before its first quote or escape; nil if it has none.
  var countBeforeQuote: Int?
  /// The number of bytes in the current word when its last quote or escape ended.
  var countAtQuoteEnd = 0
  /// The unquoted ranges of the current word, up to its latest quote or escape.
  var bareRanges: [Range<Int>] = []
  /// The current word as typed. Only maintained once the word has a quote or an escape.
  var verbatim: [UInt8] = []
  /// True if the current word has quotes or backslashes that a shell drops, but that were probably meant to stay.
  var losesCharacters = false
  var variables = VariableParts()
  var expansions: [Word.ExpansionPlace] = []
  var openExpansion: (place: Word.ExpansionPlace, extent: ExpansionExtent)?
  /// True if the whole input is one word, in which spaces and line breaks are text.
  var readsOneWord = false
  var possibleJSON: [UInt8] = []
  /// True while `possibleJSON`, which wasn't JSON after all, is tokenized again as ordinary words.
  var isRereading = false
  /// The kind and length of the JSON that begins the current word, if that JSON contains a `$`.
  var template: (kind: Word.Template, count: Int)?
  /// True if the last piece of input ended inside quotes, with a carriage return that may be half of a line end.
  var isAfterQuotedReturn = false
  private var tail: Tail?
  /// True if the tail begins in text that is being read a second time.
  var tailBeganInReread = false
  /// True between a line that ends in an operator and the next word. In the tail's text, spaces fill this gap.
  private var isAfterTrailingOperator = false
  private var isAfterLineContinuation = false
  private var hasGluedComment = false  // See `Statement.hasGluedComment`.
  /// True between a `#` after words and the next byte, which may come in a later piece of input.
  private var isAtCommentStart = false
  private var statementLine = 1
  private var size = 0  // Of the current statement, in bytes.

  var hereDocuments: [(index: Int, delimiter: [UInt8], stripsTabs: Bool)] = []
  var hereLine: [UInt8] = []
  /// A `<<` or `<<-` whose delimiter is the next word.
  var hereDocumentOperator: Word? { didSet { awaitsDelimiter = hereDocumentOperator != nil } }
  /// True if there is a ``hereDocumentOperator``, which is slow to test for each word.
  private var awaitsDelimiter = false
  /// The number of a line that has the here-document's delimiter with extra whitespace, for the error message.
  var paddedDelimiterLine: Int?
  /// Set if a line has a space after the delimiter, which nobody can see. It is thrown when the statement has ended.
  var delimiterError: ShellError?

  /// The number of the next byte's line, and how many of that line's bytes were in earlier pieces of input.
  public internal(set) var line: Int
  var consumedOfLine = 0
  /// The number of bytes that have been read. While ``next(_:_:)`` runs, those of its input are not yet included.
  var offset = 0
  let isTyped: Bool
  public var rule: SystemLineRule
  /// If nil, a statement ends with its line even after an operator.
  public var continuation: LineContinuation?
  /// The state of a system line that backslashes have continued, and the number of bytes that it has read.
  private var continuedSystemLine: (ending: SystemLineScanner, count: Int)?

  /// The most words in a statement. This bounds memory, since even a short word takes about 80 bytes.
  static let wordLimit = 500_000
  /// True after a statement whose end is unknown, such as one that was too long. The rest of the input may be its data.
  public internal(set) var hasFatalError = false

  /// - Parameter isTyped: true at a prompt, where the line after an open bracket always continues the value. In a
  ///   script, that line may be the next command.
  public init(
    line: Int = 1, isTyped: Bool = false, rule: SystemLineRule = .firstWordOnly, continuation: LineContinuation? = nil
  ) {
    self.line = line
    self.isTyped = isTyped
    self.rule = rule
    self.continuation = continuation
  }

  /// True if a statement has begun that needs more input.
  var isInStatement: Bool {
    switch mode {
    case .gap, .comment, .skip: !words.isEmpty || isAfterLineContinuation
    default: true
    }
  }

  /// True after an error, until the end of its line.
  public var isSkippingLine: Bool { if case .skip = mode { true } else { false } }

  var opening: Opening? {
    switch mode {
    case .single, .ansi, .ansiEscape, .ansiNumber: return .quote("'")
    case .double, .doubleEscape, .escapedReturn(isQuoted: true), .dollar(isQuoted: true), .braces(isQuoted: true):
      return .quote("\"")
    case .hereDocument: return .hereDocument(String(decoding: hereDocuments[0].delimiter, as: UTF8.self))
    default: return isAfterLineContinuation ? .continuation : nil
    }
  }

  /// The place of the last byte. A closing quote counts as a part of the word around it.
  var place: Draft.Place {
    switch mode {
    case .gap: .gap
    case .bare, .json, .escape, .carriageReturn: .word
    case .single, .double, .ansi, .doubleEscape, .ansiEscape, .ansiNumber: .quoted
    case .escapedReturn(let isQuoted), .dollar(let isQuoted), .braces(let isQuoted): isQuoted ? .quoted : .word
    case .expansion: openExpansion?.place.isQuoted == true ? .quoted : .word
    case .comment: .comment
    case .hereDocument: .hereDocument
    case .systemLine: .systemLine
    case .skip: .skipped
    }
  }

  /// True if a `$` as the next byte can begin a variable.
  var takesVariables: Bool {
    switch mode {
    case .gap, .bare, .dollar, .double: true
    default: false
    }
  }

  /// Reads up to the end of one statement and skips lines without words. Returns nil if the input ends first; call it
  /// again with more. After an error, the next call skips the rest of that line.
  public mutating func next(_ input: UnsafeBufferPointer<UInt8>, _ position: inout Int) throws(ShellError) -> Statement?
  {
    var lineStart = position - consumedOfLine
    defer { consumedOfLine = position - lineStart }
    let begin = position
    let base = offset - position  // Turns a position in the input into an offset for a span.
    defer {
      size += position - begin
      offset = base + position
    }
    if size > statementLimit {
      let location = Word([], line: words.first?.line ?? line)
      abandon()
      hasFatalError = true
      throw .badArguments("a statement cannot be longer than \(statementLimit >> 20) MiB", at: location)
    }

    while position < input.count {
      let start = position
      let isInPossibleJSON = isInJSON
      // A here-document before the operator is the command's value, not a part of the other program's line.
      let isInOwnDocument = !hereDocuments.isEmpty && isHereDocument && hereDocuments[0].index < tail?.index ?? 0
      // Text that is tokenized twice must be added to the tail only once.
      let isInTail = tail != nil && tailBeganInReread == isRereading && !isInOwnDocument
      defer {  // Keep the source text of whatever this iteration consumes.
        if countBeforeQuote != nil, !isInPossibleJSON { verbatim += input[start..<position] }
        if isInTail {
          tail?.append(input[start..<position], asSpaces: isAfterTrailingOperator)
        } else if isInOwnDocument {
          tail?.omit((base + start)..<(base + position))
        }
      }
      let byte = input[position]
      let column = position - lineStart + 1
      if byte == 0, !isHereDocument {
        position += 1
        guard !isDiscardingInput else { continue }
        if isInJSON {
          countLines(of: possibleJSON)
          lineStart = position - 1 - consumedOfLine
        }
        let location = Word([], line: line, column: position - lineStart)
        abandon()
        throw .badArguments(
          "the line contains a NUL byte",
          remedy: "check that the input is UTF-8 text; to use a NUL byte in a key or value, write $'\\x00'",
          at: location)
      }
      switch mode {
      case .gap:
        switch byte {
        case UInt8(ascii: " "), UInt8(ascii: "\t"): position += 1
        case UInt8(ascii: "\n"):
          position += 1
          let ended = try endLine(position, &lineStart)
          if let ended { return ended }
        case UInt8(ascii: "\r"):
          position += 1
          mode = .carriageReturn(inWord: false)
        case UInt8(ascii: "#"):
          position += 1
          isAtCommentStart = !words.isEmpty
          mode = .comment
        case UInt8(ascii: "!") where mayBeginSystemLine:
          position += 1
          if words.isEmpty { statementLine = line }
          wordStart = (line, column)
          wordOffset = base + start
          mode = .systemLine
        default:
          if words.isEmpty { statementLine = line }
          wordStart = (line, column)
          wordOffset = base + start
          countBeforeQuote = nil
          isAfterTrailingOperator = false
          let mayBeJSON = JSONExtent.begins(with: byte) && !isRereading
          mode = mayBeJSON ? .json(JSONExtent(endsWithLine: tail != nil)) : .bare
        }
        isAfterLineContinuation = false
      case .json where possibleJSON.count == 1 && commandStart == words.count && RequestLine.isBlank(byte):
        // In the place of a command, `[` and `{` begin a test and a block.
        defer { lineStart = position - consumedOfLine }
        _ = try rereadAsWords()
      case .json(var extent):
        var isClosed = false
        while position < input.count, !isClosed, extent.continues(with: input[position]) {
          isClosed = extent.consume(input[position])
          position += 1
          if possibleJSON.isEmpty, commandStart == words.count { break }
        }
        possibleJSON += input[start..<position]
        // Accept valid JSON as a word. Refuse invalid JSON of several lines, and reread other text as plain words.
        let isUndecided = possibleJSON.count == 1 && position > start && commandStart == words.count
        let isEnded = isClosed || (!isUndecided && position < input.count && input[position] != 0)
        if isClosed, JSONExtent.resemblesJSON(possibleJSON) || Word.Template(json: possibleJSON) != nil {
          takeJSON()
          lineStart = position - consumedOfLine
        } else if isEnded, extent.spansLines || (isTyped && possibleJSON.contains(UInt8(ascii: "\n"))) {
          defer { lineStart = position - consumedOfLine }
          throw refuseJSON(isClosed: isClosed)
        } else if isEnded {
          defer { lineStart = position - consumedOfLine }
          if let ended = try rereadAsWords() { return ended }
        } else {
          mode = .json(extent)
        }
      case .bare:
        let end = Self.endOfRun(input, position)
        if end > position {
          let run = UnsafeBufferPointer(rebasing: input[position..<end])
          if current.isEmpty { current = Array(run) } else { current.append(contentsOf: run) }
          position = end
          // Most words end at a space, which needs no round of its own unless the source text is being kept.
          if tail == nil, countBeforeQuote == nil, end < input.count, input[end] == UInt8(ascii: " ") {
            position += 1
            try endWord(at: base + end, isBlankRead: true)
            mode = .gap
          }
          continue
        }
        if readsOneWord, RequestLine.isBlank(byte) {
          current.append(byte)
          position += 1
          continue
        }
        if byte == UInt8(ascii: "\n") {
          // The newline isn't consumed yet: after an error, it ends the rest of the line that is skipped.
          try endWord(at: base + start)
          mode = .gap
          continue
        }
        position += 1
        switch byte {
        case UInt8(ascii: " "), UInt8(ascii: "\t"):
          try endWord(at: base + start, isBlankRead: true)
          mode = .gap
        case UInt8(ascii: "\r"): mode = .carriageReturn(inWord: true)
        case UInt8(ascii: "'"): openQuote(.single, column)
        case UInt8(ascii: "\""): openQuote(.double, column)
        case UInt8(ascii: "\\"): openQuote(.escape, column)
        default: mode = .dollar(isQuoted: false)  // `$` is the only other byte that ends a run.
        }
      case .single, .double, .ansi:
        readQuoted(input, &position, &lineStart)
      case .escape:
        position += 1
        if byte == UInt8(ascii: "\n") {
          startLine(position, &lineStart)
          // A backslash at the end of a line joins it with the next. Between words, it doesn't begin a word.
          if current.isEmpty, countBeforeQuote == 0, quoteStart == wordStart {
            mode = .gap
            isAfterLineContinuation = true
          } else {
            mode = .bare
          }
        } else if byte == UInt8(ascii: "\r") {
          mode = .escapedReturn(isQuoted: false)
        } else {
          if Self.isOrdinary(byte) { losesCharacters = true }
          current.append(byte)
          endQuote()
        }
      case .escapedReturn(let isQuoted):
        if byte == UInt8(ascii: "\n") {
          mode = isQuoted ? .doubleEscape : .escape
        } else if isQuoted {
          current += [UInt8(ascii: "\\"), UInt8(ascii: "\r")]
          mode = .double
          variables.begin(at: current.count)
        } else {
          current.append(UInt8(ascii: "\r"))
          endQuote()
        }
      case .doubleEscape:
        position += 1
        mode = .double
        switch byte {
        case UInt8(ascii: "\n"): startLine(position, &lineStart)
        case UInt8(ascii: "\r"): mode = .escapedReturn(isQuoted: true)
        case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "$"), UInt8(ascii: "`"): current.append(byte)
        default: current += [UInt8(ascii: "\\"), byte]
        }
        variables.begin(at: current.count)
      case .ansiEscape:
        try readEscape(byte, column)
        position += 1
      case .ansiNumber:
        try readNumber(byte, &position, column)
      case .dollar, .braces:
        readAfterDollar(byte, &position, column)
      case .expansion:
        readExpansion(input, &position, &lineStart)
      case .carriageReturn(let inWord):
        if byte != UInt8(ascii: "\n") {
          if !inWord {
            if words.isEmpty { statementLine = line }
            wordStart = (line, column - 1)
            wordOffset = base + start - 1
            countBeforeQuote = nil
          }
          current.append(UInt8(ascii: "\r"))
          mode = .bare
        } else {
          if inWord { try endWord(at: base + start - 1, isBlankRead: true) }
          mode = .gap
        }
      case .comment, .skip:
        if isAtCommentStart {
          hasGluedComment = !RequestLine.isBlank(byte)
          isAtCommentStart = false
        }
        let end = Self.endOfLine(input, position)
        position = end
        if end < input.count { mode = .gap }
      case .hereDocument:
        if let ended = try readHereDocument(input, &position, &lineStart) { return ended }
      case .systemLine:
        let end = Self.endOfLine(input, position)
        current.append(contentsOf: UnsafeBufferPointer(rebasing: input[position..<end]))
        position = end
        guard end < input.count else { return nil }
        position += 1
        startLine(position, &lineStart)
        if !continueSystemLine() { return takeSystemLine(endingAt: base + end) }
      }
    }
    return nil
  }

  /// Counts a line that a command has read itself.
  public mutating func countRawLine() {
    line += 1
    consumedOfLine = 0
  }

  /// Returns the statement that the end of the input completes.
  public mutating func finish() throws(ShellError) -> Statement? {
    defer { abandon(); mode = .gap }
    if case .json(let extent) = mode {
      if extent.spansLines || !extent.literal.isEmpty { throw refuseJSON(isClosed: false) }
      if let ended = try rereadAsWords() { return ended }
    }
    if case .systemLine = mode, consumedOfLine > 0, !continueSystemLine() { return takeSystemLine(endingAt: offset) }
    if isCutAfterBackslash {
      throw .badArguments(
        "the last line ends with a backslash, but no continuation line follows",
        cause: "the input may have been truncated",
        at: words.first ?? Word([], line: wordStart.line, column: wordStart.column))
    }
    switch mode {
    case .expansion: throw unclosedExpansion
    case .single, .ansi, .ansiEscape, .ansiNumber, .double, .doubleEscape, .escapedReturn(isQuoted: true),
      .dollar(isQuoted: true), .braces(isQuoted: true):
      let quote = if case .quote(let quote)? = opening { quote } else { Character("'") }
      throw .badArguments(
        "the quote \(quote) is never closed", at: Word([], line: quoteStart.line, column: quoteStart.column))
    case .escape, .escapedReturn(isQuoted: false):
      throw .badArguments(
        "unexpected end of input after a backslash", at: Word([], line: quoteStart.line, column: quoteStart.column))
    case .hereDocument:
      processHereDocumentLine(line, isLast: true)
      if let delimiterError { throw delimiterError }
      if hereDocuments.isEmpty { return takeStatement() }
    case .systemLine: return takeSystemLine(endingAt: offset)
    case .bare: try endWord(at: offset)
    case .braces:
      variables.recordDollar()
      try endWord(at: offset)
    case .dollar:
      current.append(UInt8(ascii: "$"))
      try endWord(at: offset)
    // `$(cat FILE)` drops only the line feed of a final CRLF.
    case .carriageReturn(let inWord): if inWord { try endWord(at: offset - 1, isBlankRead: true) }
    case .gap, .comment, .skip, .json: break
    }
    if let hereDocumentOperator { throw refuseHereDocument(startingWith: hereDocumentOperator) }
    if let document = hereDocuments.first {
      throw .badArguments(
        "the here-document is never closed",
        cause: paddedDelimiterLine.map {
          "line \($0) has extra whitespace around \(Quoting.shown(document.delimiter))"
        },
        remedy: "end the here-document with a line that contains only \(Quoting.shown(document.delimiter))",
        at: words[document.index])
    }
    return words.isEmpty ? nil : takeStatement()
  }

  /// The finished words of the statement at the end of the input, and the word that is still being typed, which is
  /// empty after a space. Nil in a comment or a here-document, where there is nothing to complete.
  var unfinished: (words: [Word], typed: Word, quote: Character?)? {
    if isInJSON {
      if possibleJSON.contains(UInt8(ascii: "\n")) { return (words, unfinishedWord(possibleJSON, .quoted), nil) }
      var copy = self
      _ = try? copy.rereadAsWords()
      return copy.unfinished
    }
    switch mode {
    case .comment, .hereDocument, .systemLine, .skip, .expansion: return nil
    case .gap:
      var typed = Word([], line: line, column: consumedOfLine + 1)
      typed.span = offset..<offset
      return (words, typed, nil)
    default:
      var bytes = current
      var variables = self.variables
      if case .dollar = mode {
        bytes.append(UInt8(ascii: "$"))
        variables.recordDollar()
      }
      if case .braces = mode { variables.recordDollar() }
      variables.end(at: bytes.count)
      var typed = unfinishedWord(bytes, countBeforeQuote == nil ? .bare : .quoted)
      typed.variableParts = variables.found
      typed.expansions = expansions
      if case .quote(let quote)? = opening { return (words, typed, quote) }
      return (words, typed, nil)
    }
  }

  private func unfinishedWord(_ bytes: [UInt8], _ origin: Word.Origin) -> Word {
    var word = Word(bytes, line: wordStart.line, column: wordStart.column, origin: origin)
    word.span = wordOffset..<offset
    return word
  }

  /// The statement at the end of the input, as far as it goes. Nil if it has no words yet.
  var unfinishedStatement: Statement? {
    var all = words
    if case .systemLine = mode {
      all += systemLineWords(endingAt: offset)
    } else if case .expansion = mode {
      all.append(unfinishedWord(current, .quoted))
    } else if let (finished, typed, _) = unfinished {
      all = finished + (typed.span.isEmpty ? [] : [typed])
    }
    // All text counts, because a final space tells that the last word is complete.
    tail?.attachText(to: &all, upTo: offset)
    return all.isEmpty ? nil : Statement(words: all, line: statementLine)
  }

  // MARK: Words and lines

  private var isHereDocument: Bool { if case .hereDocument = mode { true } else { false } }

  /// True if the input ends right after a line continuation. Only then can a bare word be open at a line's start.
  private var isCutAfterBackslash: Bool {
    switch mode {
    case .bare: consumedOfLine == 0
    case .systemLine: continuedSystemLine?.count == current.count
    default: isAfterLineContinuation && !words.isEmpty
    }
  }

  /// True if a `!` at the start of the next word would give the rest of the line to the system shell.
  private var mayBeginSystemLine: Bool {
    guard hereDocuments.isEmpty, !awaitsDelimiter else { return false }
    // The text after an operator is the system shell's already, except for the next command after `> /dev/null`.
    if let tail, commandStart <= tail.index || words.joiningNullDevices().contains(where: { $0.sign != nil }) {
      return false
    }
    return commandStart == words.count || rule.applies(commandStart == 0 ? words : Array(words[commandStart...]))
  }

  private var isDiscardingInput: Bool {
    switch mode {
    case .skip, .comment: true
    default: false
    }
  }

  mutating func startLine(_ position: Int, _ lineStart: inout Int) {
    line += 1
    lineStart = position
  }

  /// - Parameter isBlankRead: true if the byte after the word has been consumed.
  private mutating func endWord(at end: Int, isBlankRead: Bool = false) throws(ShellError) {
    var word = Word(
      current, line: wordStart.line, column: wordStart.column, origin: countBeforeQuote == nil ? .bare : .quoted,
      endsBare: countBeforeQuote == nil || current.count > countAtQuoteEnd)
    word.span = wordOffset..<end
    variables.end(at: current.count)
    // A template covers its whole word, so it would ignore further quotes after the JSON.
    if let template = template.take(), template.count == countAtQuoteEnd { word.template = template.kind }
    if countBeforeQuote != nil {
      if !expansions.isEmpty { word.expansions = exchange(&expansions, with: []) }
      // The carriage return of a Windows line end has already been read.
      if case .carriageReturn = mode, verbatim.last == UInt8(ascii: "\r") { verbatim.removeLast() }
      word.quotedSource = verbatim
      endBareRange()
      word.markBareSymbols(in: bareRanges)
      bareRanges.removeAll(keepingCapacity: true)
    }
    if !variables.found.isEmpty { word.variableParts = variables.found }
    variables = VariableParts()
    current = []
    if losesCharacters { word.markLostCharacters() }
    losesCharacters = false
    defer { countBeforeQuote = nil }
    if awaitsDelimiter || word.bytes.first == UInt8(ascii: "<") {
      try openHereDocument(at: &word)
      if awaitsDelimiter { return }
    }
    // The test of the length spares most words a copy.
    if word.bytes.count <= 2, !words.isEmpty, word.sign != nil {
      if tail == nil {
        tail = Tail(index: words.count, start: end, text: isBlankRead ? [UInt8(ascii: " ")] : [])
        tailBeganInReread = isRereading
      }
      tail?.addOperator(at: words.count, endingAt: end)
    }
    if words.isEmpty { words.reserveCapacity(4) }
    if words.count == Self.wordLimit {
      abandon()
      hasFatalError = true
      throw .badArguments(
        "a statement cannot have more than \(Self.wordLimit) arguments",
        remedy: "quote any argument that contains spaces",
        at: word)
    }
    if word.mayPrecedeCommand(isFirst: commandStart == words.count) { commandStart = words.count + 1 }
    words.append(consume word)
  }

  private mutating func endLine(_ position: Int, _ lineStart: inout Int) throws(ShellError) -> Statement? {
    startLine(position, &lineStart)
    if awaitsDelimiter, let hereDocumentOperator {
      defer { mode = .gap }  // The line has ended, so nothing is left to skip.
      throw refuseHereDocument(startingWith: hereDocumentOperator)
    }
    if !hereDocuments.isEmpty {
      mode = .hereDocument
      return nil
    }
    if words.isEmpty {
      size = 0
      return nil
    }
    return takeStatementUnlessContinued()
  }

  mutating func takeStatementUnlessContinued() -> Statement? {
    guard let continuation else { return takeStatement() }
    guard Statement(words: words).trailingOperator != nil, !hasHereDocumentInTail, continuation(currentStatement) else {
      return takeStatement()
    }
    tail?.blankText(after: words[words.count - 1])
    isAfterTrailingOperator = true
    mode = .gap
    return nil
  }

  /// True if the tail has a here-document. Its lines end the tail's text, so no command can be appended.
  private var hasHereDocumentInTail: Bool {
    words.dropFirst(tail?.index ?? words.count).contains { $0.origin == .hereDocument }
  }

  private var currentStatement: Statement {
    var statement = Statement(words: words, line: statementLine)
    statement.hasGluedComment = hasGluedComment
    let last = words.count - 1
    if last > 0, words[last].origin == .bare, words[last].bytes == [UInt8(ascii: "&")] {
      statement.words.removeLast()
      statement.isBackground = true
    }
    if let tail { tail.attachText(to: &statement.words, upTo: statement.words.last?.span.upperBound ?? 0) }
    return statement
  }

  mutating func takeStatement() -> Statement {
    let statement = currentStatement
    reset()
    mode = .gap
    return statement
  }

  /// Ends a line of the system shell's text. If that shell would read on, removes the final backslash and returns true.
  private mutating func continueSystemLine() -> Bool {
    var (ending, count) = continuedSystemLine.take() ?? (SystemLineScanner(), 0)
    if current.count > count, current.last == UInt8(ascii: "\r") { current.removeLast() }
    ending.read(current[count...])
    guard ending.isEscaping else { return false }
    ending.read([UInt8(ascii: "\n")])
    current.removeLast()
    count = current.count
    continuedSystemLine = (ending, count)
    mode = .systemLine
    return true
  }

  private mutating func takeSystemLine(endingAt end: Int) -> Statement {
    words += systemLineWords(endingAt: end)
    return takeStatement()
  }

  /// The `!`, and the text after it unless that is blank.
  private func systemLineWords(endingAt end: Int) -> [Word] {
    var name = Word("!", line: wordStart.line, column: wordStart.column)
    name.span = wordOffset..<(wordOffset + 1)
    guard current.contains(where: { $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: "\t") }) else { return [name] }
    var text = Word(current, line: wordStart.line, column: wordStart.column + 1, origin: .quoted)
    text.span = name.span.upperBound..<end
    return [name, text]
  }

  /// Discards the current statement after an error, and skips the rest of its line.
  mutating func abandon() {
    reset()
    mode = .skip
  }

  mutating func reset() {
    continuedSystemLine = nil
    words = []
    commandStart = 0
    current = []
    variables = VariableParts()
    losesCharacters = false
    if !expansions.isEmpty { expansions = [] }
    possibleJSON = []
    template = nil
    hereDocuments = []
    hereLine = []
    if awaitsDelimiter { hereDocumentOperator = nil }
    paddedDelimiterLine = nil
    delimiterError = nil
    isAfterQuotedReturn = false
    isAfterLineContinuation = false
    isAfterTrailingOperator = false
    hasGluedComment = false
    isAtCommentStart = false
    countBeforeQuote = nil
    bareRanges.removeAll(keepingCapacity: true)
    tail = nil
    tailBeganInReread = false
    size = 0
  }

  // MARK: Scanning

  /// The first byte at or after `position` that ends a plain run of a bare word.
  private static func endOfRun(_ input: UnsafeBufferPointer<UInt8>, _ position: Int) -> Int {
    var end = position
    while end < input.count {
      switch input[end] {
      case 0, 0x09, 0x0A, 0x0D, 0x20, UInt8(ascii: "\""), UInt8(ascii: "'"), UInt8(ascii: "\\"), UInt8(ascii: "$"):
        return end
      default: end += 1
      }
    }
    return end
  }

  static func endOfLine(_ input: UnsafeBufferPointer<UInt8>, _ position: Int) -> Int {
    var end = position
    while end < input.count, input[end] != UInt8(ascii: "\n") { end += 1 }
    return end
  }
}
