import ShellLanguage

/// The text after a `|` or a `!`, split at `| each`.
///
///     ls /app | sort -r | each k put $k/seen 1
///               programs  loop
package struct LoopText {
  private static let keyword = Array("each".utf8)

  /// The position of the word at which the text begins: the `|`, or the line after `!`.
  let wordIndex: Int
  /// The text for the system shell. Empty if `each` directly follows an etch command.
  let programs: [UInt8]
  /// The text from `each` on. Spaces replace everything before it, so that its words keep their columns.
  let loop: [UInt8]
  /// The number of the first line of ``loop``.
  let line: Int

  /// Nil if the text has no `| each` outside quotes and blocks.
  ///
  /// - Parameter text: the text of the line from `word` on.
  init?(_ text: [UInt8], from word: Word, at wordIndex: Int) throws(ShellError) {
    guard let (pipe, start) = Self.find(in: text) else { return nil }
    let isAfterCommand = word.sign == .pipe
    // With a stand-in for each of etch's commands, the text is a line that the system shell could run.
    let standIn = Array(": ".utf8)
    let before = (isAfterCommand ? standIn : []) + text[..<pipe]
    let outline = SystemLineOutline(before + "| ".utf8 + standIn)
    guard outline.lastPipe == before.count else { return nil }
    guard outline.pipelines.last?.stages.first?.range.lowerBound == outline.tokens.first?.range.lowerBound else {
      throw .badArguments(
        "only a single pipeline can give items to `each`",
        remedy: "to take the output of several programs, put them in parentheses, as in `!(A; B) | each …`", at: word)
    }
    self.wordIndex = wordIndex
    programs = Array(text[..<pipe].dropFirst(isAfterCommand ? 1 : 0))
    loop = Array(repeating: UInt8(ascii: " "), count: max(0, word.column - 1)) + Self.blanking(text, upTo: start)
    line = word.line
  }

  /// The offsets of the `|` and of the `each` in the first `| each` outside quotes.
  package static func find(in text: [UInt8]) -> (pipe: Int, each: Int)? {
    guard mayBe(in: text) else { return nil }
    let tokens = SystemLineScanner(text).tokens
    return zip(tokens, tokens.dropFirst()).first { sign, word in
      sign.kind == .separator && sign.text == "|" && word.isBare && word.bytes == keyword
    }.map { sign, word in (sign.range.lowerBound, word.range.lowerBound) }
  }

  /// A quick test that spares most lines the scanner.
  static func mayBe(in text: [UInt8]) -> Bool {
    text.indices.contains { text[$0] == keyword[0] && text[$0...].starts(with: keyword) }
  }

  /// The text with spaces in the place of its first bytes. Line breaks stay.
  package static func blanking(_ text: [UInt8], upTo end: Int) -> [UInt8] {
    text[..<end].map { $0 == UInt8(ascii: "\n") ? $0 : UInt8(ascii: " ") } + text[end...]
  }

  /// The line as if it ended before `| each`.
  func source(in words: [Word], isSystemLine: Bool) -> Statement {
    var source = Statement(words: Array(words[..<wordIndex]))
    if programs.isEmpty { return source }
    // A pipeline takes the status of its last program. With `cat` there, a `grep` without a match is no failure.
    let lastProgram = SystemLineOutline(programs).commands.last?.name ?? ""
    let text = PipelineCheck.predicates.contains(lastProgram) ? programs + "| command -p cat".utf8 : programs
    let first = words[wordIndex]
    if !isSystemLine {
      source.words.append(first)
      source.tail = Statement.Tail(kind: .pipe, index: wordIndex)
      source.tail?.text = text
    }
    source.words.append(Word(text, line: first.line, column: first.column, origin: .quoted))
    return source
  }
}
