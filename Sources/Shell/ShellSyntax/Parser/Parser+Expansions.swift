import ShellLanguage

// Reads the text of each `$(…)`, `${NAME:-…}` and `$((…))`, of which the tokenizer has found only the end.
extension Parser {
  /// Each level reads the text of all levels below it again, and runs on the stack of the one above.
  private static let expansionDepthLimit = 16

  /// Sets the command's ``SimpleCommand/expansions`` and ``SimpleCommand/substitutions``.
  ///
  /// - Returns: the first error.
  func readExpansions(in command: inout SimpleCommand, _ context: Context) -> Problem? {
    guard command.words.haveExpansions || command.redirections.input != nil else { return nil }
    for (index, word) in command.ownWords.enumerated() where !word.expansions.isEmpty {
      do throws(ShellError) {
        let count = command.substitutions.count
        let trees = try expansions(in: word, adding: &command.substitutions, context)
        if index == command.words.count, command.substitutions.count > count {
          throw .badArguments(
            "$(…) cannot name the file after <", remedy: "assign the name to a variable first", at: word)
        }
        command.expansions[index] = trees
      } catch {
        return Problem(rule: "expansion", effect: .outranksArguments, error: error)
      }
    }
    return nil
  }

  private func expansions(in word: Word, adding substitutions: inout [Substitution], _ outer: Context)
    throws(ShellError) -> [Expansion]
  {
    var context = outer
    context.expansionDepth += 1
    if word.isFromAlias { context.isInAlias = true }
    var trees: [Expansion] = []
    for place in word.expansions {
      let text = word.bytes[place.range]
      let start = Word([], line: place.line, column: place.column)
      guard context.expansionDepth <= Self.expansionDepthLimit else {
        throw .badArguments("expansions cannot be nested more than \(Self.expansionDepthLimit) levels deep", at: start)
      }
      if text.starts(with: "${".utf8) {
        trees.append(try parameter(text, at: start, isQuoted: place.isQuoted, adding: &substitutions, context))
      } else if text.starts(with: "$((".utf8), text.suffix(2).elementsEqual("))".utf8) {
        let inner = try Tokenizer.word(in: text.dropFirst(3).dropLast(2), at: start.moved(by: 3))
        let operands = try expansions(in: inner, adding: &substitutions, context)
        trees.append(.arithmetic(try ArithmeticParser.steps(of: inner, with: operands)))
      } else {
        substitutions.append(try substitution(text.dropFirst(2).dropLast(), at: start, context))
        trees.append(.command(substitutions.count - 1))
      }
    }
    return trees
  }

  private func substitution(_ text: ArraySlice<UInt8>, at start: Word, _ outer: Context) throws(ShellError)
    -> Substitution
  {
    var tokenizer = Tokenizer(at: start.moved(by: 2), rule: systemLineRule) { $0.trailingOperator?.sign == .pipe }
    let statements = try tokenizer.readToEnd(text)
    guard statements.count == 1, let statement = statements.first, !statement.isBackground, !statement.hasGluedComment
    else {
      throw .badArguments(
        "$(…) takes one command or pipeline, without & or a comment",
        remedy: "to keep the text as typed, use single quotes", at: start)
    }
    let context = Context(depth: outer.depth + 1, expansionDepth: outer.expansionDepth)
    // An alias must not be expanded again within its own definition.
    let parser =
      outer.isInAlias ? Parser(grammar, aliases: aliases.filter { $1.allSatisfy(\.expansions.isEmpty) }) : self
    let call = parser.parse(statement.words, context)
    if call.first.command?.syntax != .program,
      let sign = call.innermost.first.words.first(where: { $0.isKeyword("||") })
    {
      throw .badArguments(
        "$(…) takes one command or pipeline", remedy: "for a default, write `NAME=$(get KEY) || NAME=TEXT`", at: sign)
    }
    return Substitution(statement: statement, call: call)
  }

  private func parameter(
    _ text: ArraySlice<UInt8>, at start: Word, isQuoted: Bool, adding substitutions: inout [Substitution],
    _ context: Context
  ) throws(ShellError) -> Expansion {
    let name = text.dropFirst(2).prefix(while: Word.isNameCharacter)
    let rest = text[name.endIndex...].dropLast()
    guard Word.isVariableName(name) else { throw .specialParameter(at: start) }
    guard let modifier = Expansion.Modifier.allCases.first(where: { rest.starts(with: $0.rawValue.utf8) }) else {
      throw .variableModifier(in: start)
    }
    let source = rest.dropFirst(modifier.rawValue.count)
    let word = try Tokenizer.word(in: source, at: start.moved(by: source.startIndex - text.startIndex))
    if modifier != .required { try word.checkOperand(of: modifier, isQuoted: isQuoted) }
    let trees = modifier == .required ? [] : try expansions(in: word, adding: &substitutions, context)
    return .parameter(String(decoding: name, as: UTF8.self), modifier, word, trees)
  }
}

extension Word {
  fileprivate func moved(by count: Int) -> Word { Word([], line: line, column: column + count) }

  /// Throws if Bash would read the default or the pattern in `${…}` differently.
  fileprivate func checkOperand(of modifier: Expansion.Modifier, isQuoted: Bool) throws(ShellError) {
    let isDefault = modifier == .defaultIfEmpty || modifier == .defaultIfUnset
    if let error = errorOfForeignExpansion(expandsTilde: !isQuoted || !isDefault) { throw error }
    if !isDefault, activeSymbols.contains(where: { bytes[$0] == UInt8(ascii: "[") }) {
      throw .badArguments(
        "a pattern in ${…} has only the wildcards * and ?", remedy: "for a literal bracket, write \\[", at: self)
    }
    // Within double quotes, Bash keeps a default's single quotes and most of its backslashes.
    let keepsMore = isQuoted && typedTextAroundExpansions.contains(where: #"'\"#.utf8.contains)
    guard isDefault, keepsMore || sourceIfLossy != nil else { return }
    throw .badArguments(
      "this default would lose quotes or backslashes", remedy: "assign it to a variable first, in single quotes",
      at: self)
  }

  private var typedTextAroundExpansions: [UInt8] {
    expansions.reduce(quotedSource ?? bytes) { $0.replacing(bytes[$1.range], with: []) }
  }
}
