import ShellLanguage

extension Statement {
  /// The words before the first pipe or redirection.
  package var commandWords: [Word] { Array(words.prefix(tail?.index ?? words.count)) }

  /// The statement with another command before its pipe or redirection.
  ///
  /// - Parameter program: a system shell command to insert at the start of the pipeline.
  package func replacingCommand(with command: [Word], pipedTo program: String? = nil) -> Statement {
    var statement = self
    let pipe = program.map { [Word("|"), Word($0)] } ?? []
    statement.words = command + pipe + words.dropFirst(commandWords.count)
    statement.tail?.index = command.count
    if let program {
      statement.tail = Tail(kind: .pipe, index: command.count)
      statement.tail?.text = Array((program + tailText).utf8)
    }
    return statement
  }

  /// Inserts the slash that the error reports as missing; nil if the error is not about one of the command's words.
  /// Removes `--yes`, because the user has not agreed to change the keys that the corrected statement selects.
  package func corrected(for error: ShellError) -> Statement? {
    guard let offset = error.missingSlashOffset,
      let index = commandWords.lastIndex(where: { $0.line == error.line && $0.column == error.column }), index > 0
    else { return nil }
    var statement = self
    statement.words[index].bytes.insert(UInt8(ascii: "/"), at: offset)
    let command = statement.commandWords
    let beforeDashes = command.prefix { $0.text != "--" }
    let withoutYes = beforeDashes.filter { $0.text != "--yes" && $0.text != "-y" }
    return statement.replacingCommand(with: withoutYes + command.dropFirst(beforeDashes.count))
  }

  package var withoutTrailingSemicolon: Statement {
    guard tail == nil, let last = words.last, last.endsInSemicolon else { return self }
    var statement = self
    statement.words.removeLast()
    if last.isKeyword(";") { return statement }
    var shortened = last.part(last.bytes.indices.dropLast())
    shortened.quotedSource?.removeLast()
    // If the word has quotes, treat its new end as quoted, so that the semicolon left over from `'a;';` stays literal.
    shortened.endsBare = last.origin == .bare
    statement.words.append(shortened)
    return statement
  }

  /// The statement as a user would type it.
  package var text: String {
    commandWords.map(\.sourceText).joined(separator: " ") + tailText + (isBackground ? " &" : "")
  }

  private var tailText: String {
    guard let tail else { return "" }
    return " \(tail.kind.rawValue) " + String(decoding: tail.text, as: UTF8.self).trimmingPrefix(" ")
  }
}

extension Word {
  /// Joins words with spaces. Nil if a word is a here-document, or has lost quotes that were probably meant to stay.
  package init?(joining words: ArraySlice<Word>) {
    guard words.allSatisfy({ $0.sourceIfLossy == nil && $0.origin != .hereDocument }) else { return nil }
    if words.count == 1 {
      self = words[words.startIndex]
      return
    }
    self.init([], origin: .quoted)
    for index in words.indices {
      if index > words.startIndex { bytes.append(UInt8(ascii: " ")) }
      let offset = bytes.count
      variableParts += words[index].variableParts.map { $0.lowerBound + offset..<$0.upperBound + offset }
      bytes += words[index].bytes
    }
  }

  /// The two sides of `NAME=VALUE`.
  package var assignment: (name: String, value: Word)? {
    guard let equals = bytes.firstIndex(of: UInt8(ascii: "=")), Word.isVariableName(bytes[..<equals]) else {
      return nil
    }
    return (String(decoding: bytes[..<equals], as: UTF8.self), part(equals + 1..<bytes.count))
  }

  /// A range of the word's bytes, with the variables that it contains.
  package func part(_ range: Range<Int>) -> Word {
    var word = self
    word.bytes = Array(bytes[range])
    word.variableParts = variableParts.filter(range.overlaps).map { part in
      let kept = part.clamped(to: range)
      return kept.lowerBound - range.lowerBound..<kept.upperBound - range.lowerBound
    }
    return word
  }

  /// The word as a user would type it. Quoted parts stay quoted, so that they don't become operators or patterns.
  package var sourceText: String {
    if template == .json || template == .jsonWithBareVariables { return text }
    guard variableParts.isEmpty else { return Quoting.quoted(self) }
    if origin == .bare || activeSymbols.isEmpty { return Quoting.quoted(bytes, always: origin != .bare) }
    // Quote the text between the unquoted symbols, such as wildcards: `'my app/'*`.
    var text = ""
    var start = 0
    for end in activeSymbols + [bytes.count] {
      if start < end { text += Quoting.quoted(bytes[start..<end], always: true) }
      text += String(decoding: bytes[end...].prefix(1), as: UTF8.self)
      start = end + 1
    }
    return text
  }
}
