import ShellLanguage
import SystemShell

/// Builds the tree of a complete block from its commands, separators and keywords.
struct BlockBuilder {
  private var pieces: ArraySlice<BlockReader.Piece>
  private let parser: Parser
  private var loopDepth = 0

  static func block(of pieces: [BlockReader.Piece], _ parser: Parser) throws(ShellError) -> Block {
    var builder = BlockBuilder(pieces: pieces[...], parser: parser)
    let block = try builder.readSequence(isCondition: false)
    guard builder.pieces.isEmpty else { throw builder.unexpected(instead: nil) }
    return block
  }

  private mutating func readSequence(isCondition: Bool) throws(ShellError) -> Block {
    var blocks: [Block] = []
    while true {
      while case .separator(.semicolon, _)? = pieces.first { pieces.removeFirst() }
      if pieces.isEmpty || nextKeyword?.endsCommands == true { break }
      blocks.append(try readChain(isCondition: isCondition))
      if case .separator(.semicolon, _)? = pieces.first { continue }
      guard nextKeyword?.endsCommands == true else { throw unexpected(instead: "a semicolon or a new line") }
    }
    guard !blocks.isEmpty else { throw unexpected(instead: "a command") }
    return blocks.count == 1 ? blocks[0] : .sequence(blocks)
  }

  private mutating func readChain(isCondition: Bool) throws(ShellError) -> Block {
    var blocks = [try readElement(isCondition: isCondition)]
    var signs: [Separator.Kind] = []
    while case .separator(let sign, let word)? = pieces.first, sign == .and || sign == .or {
      pieces.removeFirst()
      let next = try readElement(isCondition: isCondition)
      if case .command(let step) = next, step.statement.isBackground {
        throw .badArguments("a list cannot run in the background", remedy: "put the job on a line of its own", at: word)
      }
      guard isCondition || blocks[blocks.count - 1].isCommand else {
        throw .badArguments("only a single command can stand before \(sign.rawValue)", remedy: "use `if`", at: word)
      }
      signs.append(sign)
      try checkGrouping(of: next, after: Set(signs.map(\.rawValue)))
      blocks.append(next)
    }
    if !isCondition { Self.markAnswers(in: &blocks, joinedBy: signs) }
    return signs.isEmpty ? blocks[0] : .chain(blocks[0], zip(signs, blocks.dropFirst()).map { ($0, $1) })
  }

  /// Throws if the system shell's text has a list, which would be one operand here, but several in Bash.
  private func checkGrouping(of block: Block, after signs: Set<String>) throws(ShellError) {
    guard case .command(let step) = block else { return }
    let inner = step.call(parsedBy: parser).commands.flatMap { $0.systemLine?.outline.outerSeparators ?? [] }
    guard let sign = inner.sorted().first, signs.union(inner).count > 1 else { return }
    throw .badArguments(
      "the \(sign) would apply only to the text after !, | or >, and not to the whole list",
      cause: "that text goes to the system shell, up to the end of the line or a keyword such as `; then`",
      remedy: "use a further `if`, or begin a new line", at: step.statement.words[0])
  }

  /// Records for each command of a statement what follows its "no": the block after the next `||`, if there is one.
  private static func markAnswers(in blocks: inout [Block], joinedBy signs: [Separator.Kind]) {
    var fallback: Block?
    for index in signs.indices.reversed() {
      if signs[index] == .or { fallback = blocks[index + 1] }
      guard case .command(var step) = blocks[index] else { continue }
      // In `TEST && echo yes || echo no`, the `||` is for the test.
      let cannotFail = blocks[index].runs("echo") || step.statement.words[0].isAssignment
      let isOptional = fallback?.runs("exit") ?? true || (cannotFail && index > 0 && signs[index - 1] == .and)
      step.use = isOptional ? .optionalAnswer : .answer
      step.isAnswerIgnored = signs[index] == .or && fallback?.runs("true") == true
      blocks[index] = .command(step)
    }
  }

  private mutating func readElement(isCondition: Bool) throws(ShellError) -> Block {
    switch pieces.first {
    case .negation:
      pieces.removeFirst()
      guard case .command? = pieces.first else { throw unexpected(instead: "a command") }
      let command = try readElement(isCondition: isCondition)
      try checkGrouping(of: command, after: ["!"])
      return .negation(command)
    case .command(let statement):
      pieces.removeFirst()
      if statement.setsDefaultOptions, !isCondition { return .sequence([]) }
      return .command(.init(statement, use: isCondition ? .answer : .statement, parser))
    case .keyword(let keyword, let word) where !keyword.endsCommands:
      guard !isCondition else {
        throw .badArguments("a condition cannot have `\(keyword.rawValue)`", remedy: "use a further `if`", at: word)
      }
      pieces.removeFirst()
      return try readBlock(after: keyword, at: word)
    default: throw unexpected(instead: "a command")
    }
  }

  private mutating func readBlock(after keyword: Keyword, at word: Word) throws(ShellError) -> Block {
    switch keyword {
    case .if:
      var branches: [(condition: Block, body: Block)] = []
      repeat {
        branches.append((try read(upTo: .then, isCondition: true), try readSequence(isCondition: false)))
      } while take(.elif)
      let otherwise = take(.else) ? try readSequence(isCondition: false) : nil
      try expect(.fi)
      return .choice(branches, otherwise: otherwise)
    case .while, .until:
      let condition = try read(upTo: .do, isCondition: true)
      return .whileLoop(word, condition: keyword == .until ? .negation(condition) : condition, body: try readLoopBody())
    case .for:
      guard case .header(let words)? = pieces.popFirst(), words.count >= 2, words[0].isBare,
        Word.isVariableName(words[0].bytes), words[1].isKeyword("in")
      else {
        throw .badArguments("expected `for NAME in WORDS; do`", remedy: "to count, write {1..9} as the words", at: word)
      }
      if words[0].text.hasPrefix("ETCDCTL_") {
        throw .badArguments(
          "a loop's variable cannot change the connection",
          remedy: "choose another name, and run `connect $NAME` or `use $NAME` in the loop", at: words[0])
      }
      let list = try words.dropFirst(2).map(listWord)
      while case .separator(.semicolon, _)? = pieces.first { pieces.removeFirst() }
      try expect(.do)
      return .forLoop(word, name: words[0].text, list: list, body: try readLoopBody())
    case .break, .continue:
      guard loopDepth > 0 else { throw .badArguments("`\(keyword.rawValue)` is outside a loop", at: word) }
      return keyword == .break ? .leaveLoop : .nextRound
    default: return .sequence([try read(upTo: .closingBrace, isCondition: false)])
    }
  }

  private mutating func readLoopBody() throws(ShellError) -> Block {
    loopDepth += 1
    defer { loopDepth -= 1 }
    return try read(upTo: .done, isCondition: false)
  }

  private mutating func read(upTo keyword: Keyword, isCondition: Bool) throws(ShellError) -> Block {
    let block = try readSequence(isCondition: isCondition)
    try expect(keyword)
    return block
  }

  private func listWord(_ word: Word) throws(ShellError) -> Block.ListWord {
    // The limit of 12 digits keeps the count of all items within an `Int`.
    if word.isBare, word.bytes.first == UInt8(ascii: "{"),
      let range = word.text.wholeMatch(of: /\{(0|-?[1-9][0-9]{0,11})\.\.(0|-?[1-9][0-9]{0,11})\}/),
      let first = Int(range.1), let last = Int(range.2)
    {
      return .numbers(from: first, through: last)
    }
    let unquoted = BashText([word]).unquoted
    if unquoted.contains(where: Word.isWildcard), !word.isUnquotedJSON {
      throw .badArguments(
        "a wildcard could mean keys or files",
        remedy: "for keys, write $(ls DIR) or $(keys PREFIX); for files, write $(env ls DIR); or quote the text",
        at: word)
    }
    if word.origin == .hereDocument || (!word.isUnquotedJSON && unquoted.contains(where: "|&<>()".utf8.contains)) {
      throw .badArguments("a list takes no operator", remedy: "put a pipeline in $(…), or quote the text", at: word)
    }
    var statement = Statement(words: [Word("true", line: word.line, column: word.column), word], line: word.line)
    statement.position = .block
    return .text(.init(statement, use: .listWord, parser))
  }

  // MARK: Keywords

  private var nextKeyword: Keyword? { if case .keyword(let keyword, _)? = pieces.first { keyword } else { nil } }

  private mutating func take(_ keyword: Keyword) -> Bool {
    guard nextKeyword == keyword else { return false }
    pieces.removeFirst()
    return true
  }

  private mutating func expect(_ keyword: Keyword) throws(ShellError) {
    guard take(keyword) else { throw unexpected(instead: "`\(keyword.rawValue)`") }
  }

  private func unexpected(instead expected: String?) -> ShellError {
    let (found, word): (String, Word?) =
      switch pieces.first {
      case .keyword(let keyword, let word): ("`\(keyword.rawValue)`", word)
      case .separator(let sign, let word): (sign == .semicolon ? "the end of a command" : sign.rawValue, word)
      case .negation(let word): ("!", word)
      case .command(let statement): ("other text", statement.words[0])
      case .header, nil: ("the end of the block", nil)
      }
    if case .command? = pieces.first, [";", ";;"].contains(word?.text) {
      return .badArguments("etch has no `case`", remedy: "use `if` and `elif`", at: word)
    }
    guard let expected else {
      let remedy = word?.text == "}" ? "etch has no functions; use `alias` or `source`" : nil
      return .badArguments("\(found) belongs to no block", remedy: remedy, at: word)
    }
    if let word, word.sign != nil || word.attachedOperator != nil {
      // Inside, a > would keep only the last output, and `get KEY >> FILE` would end no line.
      return .badArguments(
        "a block takes no pipe or redirection",
        remedy: word.bytes.first == UInt8(ascii: "<")
          ? "for the lines of a file, write `!cat FILE | each NAME COMMAND`"
          : #"collect the lines in a file: `!true > FILE` before the block, and `echo "$(COMMAND)" >> FILE` inside it"#,
        at: word)
    }
    return .badArguments(
      "expected \(expected), but found \(found)",
      remedy: "a keyword such as `then` needs a new line, or a semicolon and a space, before it", at: word)
  }
}

extension Block {
  fileprivate func runs(_ name: String) -> Bool {
    guard case .command(let step) = self else { return false }
    return step.statement.words[0].isKeyword(name)
  }
}
