import ShellLanguage
import SystemShell

/// Splits lines at their separators and keywords, until they are a complete list or block.
package struct BlockReader {
  enum Piece {
    case keyword(Keyword, Word)
    case negation(Word)
    /// A line's end counts as a semicolon.
    case separator(Separator.Kind, Word)
    case command(Statement)
    /// The words after `for`.
    case header([Word])
  }

  /// Blocks are built and run recursively.
  private static let depthLimit = 32
  /// A block is held in memory whole.
  private static let pieceLimit = 200_000

  private let parser: Parser
  private(set) var pieces: [Piece] = []
  /// The blocks that are open, and the position of the next command in each.
  private var open: [(word: Word, position: Statement.Position)] = []

  /// Nil if the statement is a single command, as most are.
  package init?(for first: Statement, _ parser: @autoclosure () -> Parser) {
    let words = first.words
    let hasSeparator = words.indices.contains { words[$0].mayPrecedeCommand(isFirst: false) }
    guard hasSeparator || Keyword(words[0]) != nil || first.setsDefaultOptions else { return nil }
    self.parser = parser()
  }

  package init(_ parser: Parser) { self.parser = parser }

  var isOpen: Bool { !open.isEmpty }

  /// Adds a line to the ``pieces``.
  mutating func split(_ line: Statement) throws(ShellError) {
    var rest: Statement? = line
    while let statement = rest { rest = try readPieces(from: statement) }
  }

  /// Reads a line only for its commands, each with its position. A line that can't be split counts as one.
  package mutating func commands(in line: Statement) -> [Statement] {
    pieces = []
    guard (try? split(line)) != nil else { return [line] }
    return pieces.compactMap { if case .command(let statement) = $0 { statement } else { nil } }
  }

  /// Reads a line. Returns nil if the block needs more.
  package mutating func add(_ line: Statement) throws(ShellError) -> Block? {
    try split(line)
    guard pieces.count <= Self.pieceLimit else {
      throw .badArguments(
        "a block cannot have more than \(Self.pieceLimit / 2) commands",
        remedy: "move its commands to another file, and run that with `source`", at: open.first?.word)
    }
    if case .separator(let sign, _)? = pieces.last, sign != .semicolon { return nil }
    pieces.append(.separator(.semicolon, line.words[line.words.count - 1]))
    return open.isEmpty ? try BlockBuilder.block(of: pieces, parser) : nil
  }

  /// The error for an input that ends within the block.
  package var unfinishedError: ShellError {
    if let word = open.last?.word {
      let closing = ["if": "fi", "{": "}"][word.text] ?? "done"
      return .badArguments(
        "`\(word.text)` has no `\(closing)`", cause: "no command of the block was run",
        remedy: "write `\(closing)` on a line of its own, or after a semicolon and a space", at: word)
    }
    guard case .separator(_, let word)? = pieces.last else { return .badArguments("the input ends too early") }
    return .badArguments(
      "no command follows the last \(word.text)", remedy: "if it is meant as text, quote it", at: word)
  }

  private var position: Statement.Position { open.last?.position ?? .line }

  /// Reads the line up to its end, or up to a text that must be split into words again, which it returns.
  private mutating func readPieces(from line: Statement) throws(ShellError) -> Statement? {
    var words = line.words.joiningNullDevices()[...]
    var hasCommandLast = false
    while let first = words.first {
      hasCommandLast = false
      if let keyword = Keyword(first) {
        words.removeFirst()
        try read(keyword, at: first, before: &words)
      } else if let separator = Separator(first), first.isKeyword(separator.kind.rawValue) {
        words.removeFirst()
        pieces.append(.separator(separator.kind, first))
      } else if position == .condition, first.isKeyword("!") {
        words.removeFirst()
        pieces.append(.negation(first))
        guard let text = words.first, text.isSystemText else { continue }
        guard text.bytes.first.map(RequestLine.isBlank) == true else {
          throw .badArguments(
            "in a condition, !PROGRAM could negate a command or run a program",
            remedy: "to negate, add a space after the !; to run a program, write `env PROGRAM`", at: first)
        }
        return try statement(in: text.bytes[...], at: text, of: line)
      } else if first.isKeyword("!"), words.startIndex > 0, case .separator? = pieces.last,
        words.dropFirst().first?.bytes.first.map(RequestLine.isBlank) == true
      {
        throw .spacedNegation(at: first)
      } else if let rest = try readCommand(&words, of: line) {
        return rest
      } else if case .command = pieces.last {
        hasCommandLast = true
      }
    }
    guard line.isBackground, !hasCommandLast else { return nil }
    throw .badArguments("a block cannot run in the background", remedy: "remove the &", at: line.words.last)
  }

  private mutating func read(_ keyword: Keyword, at word: Word, before words: inout ArraySlice<Word>) throws(ShellError)
  {
    pieces.append(.keyword(keyword, word))
    if word.endsInSemicolon { pieces.append(.separator(.semicolon, word)) }
    switch keyword {
    case .if, .while, .until: open.append((word, .condition))
    case .for, .openingBrace: open.append((word, .block))
    case .fi, .done, .closingBrace: _ = open.popLast()
    case .elif, .then, .else, .do:
      if !open.isEmpty { open[open.count - 1].position = keyword == .elif ? .condition : .block }
    case .break, .continue: break
    }
    guard open.count <= Self.depthLimit else {
      throw .badArguments("blocks cannot be nested more than \(Self.depthLimit) levels deep", at: word)
    }
    guard keyword == .for else { return }
    let end = words.firstIndex(where: \.endsInSemicolon).map { $0 + 1 } ?? words.endIndex
    pieces.append(.header(Statement(words: Array(words[..<end])).withoutTrailingSemicolon.words))
    words = words[end...]
  }

  /// Reads one command and its separator. Returns the rest of the line if that has to be split into words again.
  private mutating func readCommand(_ words: inout ArraySlice<Word>, of line: Statement) throws(ShellError)
    -> Statement?
  {
    var command = line
    command.position = position
    command.line = words[words.startIndex].line
    if position != .line { command.mayBeGenerated = false }
    if let end = try endOfCommand(in: words) {
      let last = words[end]
      try refuseCutValue(in: words, endingAt: end)
      command.words = Array(words[...end])
      command.isBackground = false
      command.hasGluedComment = false
      if last.isKeyword(";") || !last.endsInSemicolon {
        command.words.removeLast()
      } else {
        command.words[command.words.count - 1] = last.withoutSemicolon
      }
      // The text after a `<`, or after the sign of a comparison, reaches to the end of the line.
      for index in command.words.indices where command.words[index].sign != nil {
        command.words[index].followingText = nil
      }
      pieces += [.command(command), .separator(Separator(last)?.kind ?? .semicolon, last)]
      words = words[(end + 1)...]
      return nil
    }
    let startsLine = words.startIndex == 0
    command.words = Array(words)
    words = []
    let rest = open.isEmpty ? nil : try cutSystemText(of: &command)
    if rest != nil || !startsLine { try refuseOwnCommand(afterProgramIn: command) }
    pieces.append(.command(command))
    if let rest { pieces.append(.separator(.semicolon, rest.words[0])) }
    return rest
  }

  /// Throws for `put /dsn Server=db; Database=app`, where the assignments are probably the rest of the value.
  private func refuseCutValue(in words: ArraySlice<Word>, endingAt end: Int) throws(ShellError) {
    let rest = words[(end + 1)...]
    let last = words[end]
    guard last.endsInSemicolon, !last.isKeyword(";"), !rest.isEmpty, rest.allSatisfy(\.isAssignment),
      !"\"'$".utf8.contains((last.quotedSource ?? last.bytes)[0])
    else { return }
    // `put /a 1; changed=1` is usual in a block, and `put /a 1; n=$((n + 1))` anywhere.
    let looksLikeField = last.text.contains(/^\w[\w.-]*=|^jdbc:|^[a-z]+\/[\w+.-]+;$/)  // Or a media type.
    let name =
      ["etcdctl", "etch"].contains(words[words.startIndex].text)
      ? words.dropFirst().first { $0.text == "put" }?.text : innermostCommand(in: words[...end]).command?.name
    guard looksLikeField || (open.isEmpty && rest.allSatisfy(\.expansions.isEmpty)),
      ["put", "set", "mk", "update"].contains(name)
    else { return }
    throw .badArguments(
      "this ; could end the command or be a part of its value",
      remedy: "quote the whole value, or begin a new line for the assignment", at: words[end])
  }

  /// Throws for `get $k; !echo found; rm $k`. Among etch's commands, this `rm` looks like one, but would delete a file.
  private func refuseOwnCommand(afterProgramIn statement: Statement) throws(ShellError) {
    guard statement.words[0].isKeyword("!"), let line = innermostCommand(in: statement.words[...]).systemLine else {
      return
    }
    for command in line.commands where [";", "&&", "||"].contains(command.separator) && !command.isInSubshell {
      guard let name = command.ambiguousName, parser.beginsCommand(name) else { continue }
      throw .badArguments(
        "after !PROGRAM, `\(name)` could be the system's command or etch's",
        cause: "everything after ! goes to the system shell",
        remedy: "for etch's, begin a new line before it; for the system's, put `command` before it",
        at: statement.words[0])
    }
  }

  /// The position of the separator that ends the first command; nil if the command takes the rest of the line.
  private func endOfCommand(in words: ArraySlice<Word>) throws(ShellError) -> Int? {
    guard let first = words.firstIndex(where: { $0.mayPrecedeCommand(isFirst: false) }) else { return nil }
    let command = innermostCommand(in: words[..<first] + [words[first].withoutSemicolon])
    let syntax = command.command?.syntax
    guard syntax != .definition, command.systemLine == nil else { return nil }
    guard syntax == .requests, command.arguments.contains(where: { $0.origin != .hereDocument && !$0.looksLikeFlag })
    else {
      // At a line's end, the semicolon may belong to a value, as in a JDBC URL.
      let mayBeValue = command.command?.readsFlags == true || syntax == .variable
      let isFinal = first == words.endIndex - 1 && words[first].endsInSemicolon && !words[first].isKeyword(";")
      return isFinal && mayBeValue ? nil : first
    }
    // A transaction has its own use for semicolons.
    let end = words[first...].firstIndex { $0.joinsCommands && $0.sign == nil }
    let own = words[..<(end ?? words.endIndex)]
    guard innermostCommand(in: own).systemLine == nil else { return nil }
    for (word, next) in zip(own, own.dropFirst()) where word.endsInSemicolon && Keyword(next) != nil && !open.isEmpty {
      throw .badArguments(
        "`\(next.text)` could belong to the transaction or to the block", remedy: "begin a new line before it", at: next
      )
    }
    return end
  }

  private func innermostCommand(in words: ArraySlice<Word>) -> SimpleCommand {
    parser.parse(Array(words), Parser.Context(position: position, isThorough: false)).innermost.first
  }

  /// Ends a command's text for the system shell at the `;` before one of the block's keywords. Returns what follows.
  private func cutSystemText(of statement: inout Statement) throws(ShellError) -> Statement? {
    let command = innermostCommand(in: statement.words[...])
    if command.command?.runsSystemLine == true, let text = statement.words.last, text.isSystemText {
      guard let cut = SystemLineOutline(text.bytes).endBeforeStrayKeyword else { return nil }
      statement.words[statement.words.count - 1].bytes = Array(text.bytes[..<cut])
      return try self.statement(in: text.bytes[(cut + 1)...], at: text.place(after: text.bytes[...cut]), of: statement)
    }
    guard let output = command.redirections.output, !output.sign.isFromAlias,
      let index = statement.words.firstIndex(of: output.sign)
    else { return nil }
    // With a stand-in for the command, the text is a line that the system shell could run.
    let source = Array(": ".utf8) + output.sign.bytes + output.text.words
    guard let cut = SystemLineOutline(source).endBeforeStrayKeyword else { return nil }
    var start = Word([], line: output.sign.line, column: output.sign.column - 2)
    start.span = (output.sign.span.lowerBound - 2)..<output.sign.span.lowerBound
    let own = try Tokenizer.firstStatement(in: source[..<cut], at: start, rule: .firstWordOnly)?.words ?? []
    let isBackground = exchange(&statement.isBackground, with: false)
    statement.words.replaceSubrange(index..., with: own.dropFirst())
    let rest = source[(cut + 1)...] + (isBackground ? " &".utf8 : "".utf8) + output.text.rest
    return try self.statement(in: rest, at: start.place(after: source[...cut]), of: statement)
  }

  private func statement(in text: ArraySlice<UInt8>, at place: Word, of line: Statement) throws(ShellError)
    -> Statement?
  {
    var statement = try Tokenizer.firstStatement(in: text, at: place, rule: parser.systemLineRule)
    statement?.mayBeGenerated = line.mayBeGenerated
    return statement
  }
}

extension Word {
  /// True for the text after `!`, which the tokenizer has left as it is.
  fileprivate var isSystemText: Bool { origin == .quoted && quotedSource == nil }
}

extension Statement {
  /// True for `set -euo pipefail` and its parts, which describe how a script runs anyway.
  var setsDefaultOptions: Bool {
    guard words.count > 1, words[1].looksLikeFlag, words[0].isKeyword("set") else { return false }
    let options = words.dropFirst().map(\.text).joined(separator: " ") + " "
    return options.wholeMatch(of: /(?:-[eu]+ |-[eu]*o (?:pipefail|errexit|nounset) )+/) != nil
  }
}
