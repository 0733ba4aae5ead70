import ShellLanguage

extension Statement {
  /// The statement with another command before its pipe or redirection.
  ///
  /// - Parameter program: a system shell command to insert at the start of the pipeline.
  package func replacingCommand(with command: [Word], pipedTo program: String? = nil) -> Statement {
    var statement = self
    var pipe: [Word] = []
    if let program {
      var sign = Word("|")
      let rest = words.dropFirst(commandEnd).first?.followingText?.rest ?? []
      sign.followingText = .init(words: ArraySlice(" \(program)\(tailText)".utf8), rest: rest)
      pipe = [sign, Word(program)]
    }
    statement.words = command + pipe + words[commandEnd...]
    return statement
  }

  /// Inserts the slash that the error reports as missing; nil if the error is not about one of the command's words.
  /// Removes `--yes`, because the user has not agreed to change the keys that the corrected statement selects.
  package func corrected(for error: ShellError) -> Statement? {
    guard let offset = error.missingSlashOffset,
      let index = commandWords.lastIndex(where: { $0.line == error.line && $0.column == error.column }), index > 0,
      words[index].expansions.isEmpty
    else { return nil }
    var statement = self
    statement.words[index].bytes.insert(UInt8(ascii: "/"), at: offset)
    let command = statement.commandWords
    let beforeDashes = command.prefix { $0.text != "--" }
    let withoutYes = beforeDashes.filter { $0.text != "--yes" && $0.text != "-y" }
    return statement.replacingCommand(with: withoutYes + command.dropFirst(beforeDashes.count))
  }

  package var withoutTrailingSemicolon: Statement {
    guard commandEnd == words.count, let last = words.last, last.endsInSemicolon else { return self }
    var statement = self
    statement.words.removeLast()
    if last.isKeyword(";") { return statement }
    statement.words.append(last.withoutSemicolon)
    return statement
  }

  /// The statement as a user would type it.
  package var text: String { text(quoting: \.sourceText) }

  /// - Parameter quote: spells a word of the command. The text from a pipe or redirection on stays as it was typed.
  package func text(quoting quote: (Word) -> String) -> String {
    commandWords.map(quote).joined(separator: " ") + tailText + (isBackground ? " &" : "")
  }

  private var tailText: String {
    commandEnd == words.count ? "" : " " + String(decoding: words[commandEnd...].finalText, as: UTF8.self)
  }
}

extension Word {
  var withoutSemicolon: Word {
    guard endsInSemicolon else { return self }
    var shortened = part(bytes.indices.dropLast())
    shortened.quotedSource?.removeLast()
    // If the word has quotes, treat its new end as quoted, so that the semicolon left over from `'a;';` stays literal.
    shortened.endsBare = origin == .bare
    return shortened
  }
}
