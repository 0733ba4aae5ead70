import ShellLanguage

/// Reads here-documents: the lines between `<<EOF` and `EOF`.
extension Tokenizer {
  /// Turns an unquoted `<<EOF` or `<<-EOF` into an empty word, which the following lines fill. Leaves other words alone.
  mutating func openHereDocument(at word: inout Word) throws(ShellError) {
    var unquotedCount = countBeforeQuote ?? word.bytes.count
    if let sign = hereDocumentOperator.take() {
      word.bytes = sign.bytes + word.bytes
      word.line = sign.line
      word.column = sign.column
      word.span = sign.span.lowerBound..<word.span.upperBound
      unquotedCount = sign.bytes.count
    }
    let unquoted = word.bytes.prefix(unquotedCount)
    guard unquoted.starts(with: "<<".utf8) else { return }
    let stripsTabs = unquoted.starts(with: "<<-".utf8)
    let delimiter = Array(word.bytes.dropFirst(stripsTabs ? 3 : 2))
    if delimiter.isEmpty, word.origin == .bare {
      hereDocumentOperator = word
      return
    }
    if delimiter.isEmpty || delimiter[0] == UInt8(ascii: "<") || delimiter.contains(UInt8(ascii: "\n")) {
      throw refuseHereDocument(startingWith: word)
    }
    hereDocuments.append((words.count, delimiter, stripsTabs))
    word.bytes = []
    word.variableParts = []
    word.expansions = []
    word.template = word.origin == .bare ? .text : nil  // As in a shell, a quoted delimiter keeps every `$`.
    word.origin = .hereDocument
  }

  /// Discards the statement, and returns the error to report.
  mutating func refuseHereDocument(startingWith word: Word) -> ShellError {
    abandon()
    // Without a delimiter, stop reading a script, so that the lines of the value don't run as commands.
    if ["<<", "<<-"].contains(word.text), !isTyped { hasFatalError = true }
    return .badArguments(
      "\(word.shown) is not a valid start of a here-document",
      remedy: "write <<EOF, put the value on the following lines, and end with a line that contains only EOF",
      at: word)
  }

  mutating func readHereDocument(
    _ input: UnsafeBufferPointer<UInt8>, _ position: inout Int, _ lineStart: inout Int
  ) throws(ShellError) -> Statement? {
    let end = Self.endOfLine(input, position)
    // Consume the line's text and its line feed in separate calls. The line feed may end the statement, and by then the
    // caller must have copied the text into the statement's tail, which is the part from a pipe or redirection on.
    guard end == position else {
      hereLine.append(contentsOf: UnsafeBufferPointer(rebasing: input[position..<end]))
      position = end
      return nil
    }
    position += 1
    startLine(position, &lineStart)
    processHereDocumentLine(line - 1)
    guard hereDocuments.isEmpty else { return nil }
    guard let error = delimiterError else { return takeStatementUnlessContinued() }
    reset()
    mode = .gap
    throw error
  }

  /// Ends the first open here-document with the line just read, or adds the line to it.
  ///
  /// - Parameter isLast: true if the input ends without a line end.
  mutating func processHereDocumentLine(_ lineNumber: Int, isLast: Bool = false) {
    var text = hereLine[...]
    hereLine = []
    let document = hereDocuments[0]
    if document.stripsTabs { text = text.drop { $0 == UInt8(ascii: "\t") } }
    let withoutReturn = text.last == UInt8(ascii: "\r") ? text.dropLast() : text
    if withoutReturn.elementsEqual(document.delimiter) {
      hereDocuments.removeFirst()
      // Keep CRLF only if the delimiter line ends in LF, which shows that the script wasn't saved on Windows.
      if isLast || withoutReturn.count < text.count { words[document.index].bytes.replaceWindowsLineEnds() }
      if !words[document.index].bytes.contains(UInt8(ascii: "$")) { words[document.index].template = nil }
    } else {
      if text.trimmed.elementsEqual(document.delimiter) {
        paddedDelimiterLine = lineNumber
        // An indented delimiter is visible, and may end a here-document in a script that is being stored.
        if text.starts(with: document.delimiter), delimiterError == nil {
          delimiterError = .badArguments(
            "a space follows \(Quoting.shown(document.delimiter)), so this line does not end the here-document",
            remedy: "remove the space; if the line is part of the value, choose another delimiter",
            at: Word([], line: lineNumber, column: document.delimiter.count + 1))
        }
      }
      words[document.index].bytes += text
      words[document.index].bytes.append(UInt8(ascii: "\n"))
    }
  }
}
