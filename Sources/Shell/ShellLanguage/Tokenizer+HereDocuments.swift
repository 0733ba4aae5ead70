/// Reads here-documents: the lines between `<<EOF` and `EOF`.
extension Tokenizer {
  mutating func readHereDocument(
    _ input: UnsafeBufferPointer<UInt8>, _ position: inout Int, _ lineStart: inout Int
  ) -> Statement? {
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
    return hereDocuments.isEmpty ? takeStatementUnlessContinued() : nil
  }

  /// Ends the first open here-document with the line just read, or adds the line to it.
  mutating func processHereDocumentLine(_ lineNumber: Int) {
    var text = hereLine[...]
    hereLine = []
    let document = hereDocuments[0]
    if document.stripsTabs { text = text.drop { $0 == UInt8(ascii: "\t") } }
    let withoutReturn = text.last == UInt8(ascii: "\r") ? text.dropLast() : text
    if withoutReturn.elementsEqual(document.delimiter) {
      hereDocuments.removeFirst()
      // Convert CRLF to LF if the delimiter line ends in CRLF, because the script was then saved on Windows.
      if withoutReturn.count < text.count { words[document.index].bytes.replace("\r\n".utf8, with: "\n".utf8) }
      // Without a `$`, there are no variables for strict mode to expand.
      if !words[document.index].bytes.contains(UInt8(ascii: "$")) { words[document.index].template = nil }
    } else {
      if text.trimmed.elementsEqual(document.delimiter) { paddedDelimiterLine = lineNumber }  // For error messages.
      words[document.index].bytes += text
      words[document.index].bytes.append(UInt8(ascii: "\n"))
    }
  }
}
