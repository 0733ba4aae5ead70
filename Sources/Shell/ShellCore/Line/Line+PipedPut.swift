import ShellFlags
import ShellLanguage

// In `get K | jq … | put K`, the system shell runs only the programs. etch runs the `put`, with the rest of the line as
// its inner command.
extension Line {
  /// Splits `get K | jq … | put K` into `get K | jq …` and `put K`. Nil if the line is not a read piped into `put`.
  /// A statement's `tail` starts at its first pipe or redirection, and a word's `sign` is the operator that it spells.
  package var pipedPut: (source: Statement, put: Statement)? {
    guard var tail = statement.tail, tail.kind == .pipe, let parsed = try? command.get(), parsed.inner == nil,
      parsed.command.effects == .readsKeys,
      let lastPipe = statement.words.lastIndex(where: { $0.sign != nil }), statement.words[lastPipe].sign == .pipe
    else { return nil }
    let put = Array(statement.words[(lastPipe + 1)...])
    let pipeByte = UInt8(ascii: "|")
    guard put.first?.isKeyword("put") == true, !put.contains(where: { $0.bytes.contains(pipeByte) }) else { return nil }
    var source = Statement(words: Array(statement.words[..<lastPipe]), line: statement.line)
    if lastPipe > tail.index {
      guard let end = SystemLineOutline(tail.text).lastPipe else { return nil }
      tail.text.removeSubrange(end...)
      source.tail = tail
    }
    return (source, Statement(words: put, line: statement.line))
  }

  /// The line as a `put` that takes its value from a pipeline. Nil for other lines, and if the `put` has its own value.
  package func storingPipeline(readBy read: (Statement) -> Line) -> Line? {
    guard let (source, put) = pipedPut else { return nil }
    let putLine = read(put)
    if let parsed = try? putLine.command.get(), parsed.command.name != "put" || parsed.words.count > 1 { return nil }
    return Line(self, as: putLine, readingFrom: read(source))
  }
}

extension Session {
  package func lineStoringPipeline(_ line: Line) -> Line? { line.storingPipeline(readBy: self.line) }
}

extension CommandTable.Parsed {
  /// True for a `put` that takes its value from its inner command.
  package var storesPipeline: Bool { inner != nil && command.syntax == .usual }
}
