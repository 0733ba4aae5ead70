import ShellLanguage
import SystemShell

// The text after `!` or `|` is the system shell's, up to a `| each` or `| put` in it.
extension Parser {
  /// The first `| each` or `| put` that was typed, for colours and completion. It counts even if the command before it
  /// takes the pipe as text, as a definition does, or is an alias with a pipe of its own.
  package func typedConsumer(in statement: Statement, parsedAs call: Call) -> Consumer? {
    if let consumer = call.consumer, consumer.offsets != nil { return consumer }
    return statement.redirections.isEmpty ? nil : parse(statement.replacingCommand(with: [Word("")])).consumer
  }

  /// Removes the text from `| each` or `| put` on from the command, and parses it.
  func takeConsumer(from command: inout SimpleCommand, _ context: Context) -> Consumer? {
    if let output = command.redirections.output {
      guard output.kind == .pipe else { return nil }
      // The rest has comments and the lines of here-documents, in which `| put` is text.
      let text = Array(output.sign.bytes + output.text.words)[...].withLineFeeds
      guard let split = Split(text, isAfterCommand: true) else { return nil }
      let programs = split.programs.dropFirst()
      // These words serve only the search for secrets.
      let words = (try? Tokenizer.firstStatement(in: programs, rule: .firstWordOnly)?.words) ?? split.roughPrograms
      command.redirections.output =
        programs.isEmpty ? nil : .init(sign: output.sign, kind: .pipe, text: .init(words: programs), words: words[...])
      return consumer(at: split, in: text, from: output.sign, followedBy: output.text.rest, context)
    }
    guard command.command?.runsSystemLine == true, command.arguments.count == 1, let line = command.words.last,
      let split = Split(line.bytes[...], isAfterCommand: false)
    else { return nil }
    command.words[command.nameCount].bytes = Array(split.programs)
    return consumer(at: split, in: line.bytes[...], from: line, followedBy: [], context)
  }

  /// - Parameters:
  ///   - origin: the word at which the text begins.
  ///   - rest: what follows the statement's last word.
  private func consumer(
    at split: Split, in text: ArraySlice<UInt8>, from origin: Word, followedBy rest: ArraySlice<UInt8>,
    _ context: Context
  ) -> Consumer {
    let isTyped = !origin.isFromAlias && !origin.span.isEmpty
    let place = isTyped ? origin.place(after: text[..<split.start]) : origin
    var statement = Statement(words: [], line: place.line)
    let source = text[split.start...] + rest.withLineFeeds
    let call: Call
    do throws(ShellError) {
      statement = try Tokenizer.firstStatement(in: source, at: place, rule: systemLineRule) ?? statement
      if !isTyped { for index in statement.words.indices { statement.words[index].move(to: origin) } }
      call = parse(
        statement.words,
        Context(depth: context.depth + 1, expansionDepth: context.expansionDepth, position: context.position))
    } catch {
      statement.words = [Word](roughlySplitting: String(decoding: source, as: UTF8.self))
      call = .unreadable(statement.words, because: error)
    }
    let offset = origin.span.lowerBound
    return Consumer(
      kind: split.kind, statement: statement, call: call,
      offsets: isTyped ? (offset + split.programs.count, offset + split.start) : nil,
      length: text.count - split.start, followsList: split.followsList)
  }
}

/// The place of the first `| each` or `| put` in a text for the system shell.
private struct Split {
  let kind: Consumer.Kind
  /// The text before the `|`.
  let programs: ArraySlice<UInt8>
  /// The offset of the keyword.
  let start: Int
  let followsList: Bool

  private static let keywords = [Consumer.Kind.each, .put].map { Array($0.rawValue.utf8) }

  /// Nil if there is none outside quotes, or if it is inside a block or parentheses.
  ///
  /// - Parameter isAfterCommand: true if the text begins with the `|` after an etch command.
  init?(_ text: ArraySlice<UInt8>, isAfterCommand: Bool) {
    // A quick test that spares most lines the scanner.
    let mayHaveKeyword = Self.keywords.contains { keyword in
      text.indices.contains { text[$0] == keyword[0] && text[$0...].starts(with: keyword) }
    }
    guard mayHaveKeyword else { return nil }
    let tokens = SystemLineScanner(text).tokens
    let found = zip(tokens, tokens.dropFirst()).first { sign, word in
      sign.kind == .separator && sign.text == "|" && word.isBare && Self.keywords.contains(word.bytes)
    }
    guard let (pipe, keyword) = found, let kind = Consumer.Kind(rawValue: keyword.text) else { return nil }
    self.kind = kind
    programs = text[..<pipe.range.lowerBound]
    start = keyword.range.lowerBound
    // With a stand-in for each of etch's commands, the text is a line that the system shell could run.
    let standIn = Array(": ".utf8)
    let before = (isAfterCommand ? standIn : []) + programs
    let outline = SystemLineOutline(before + "| ".utf8 + standIn)
    guard outline.lastPipe == before.count else { return nil }
    followsList = outline.pipelines.last?.stages.first?.range.lowerBound != outline.tokens.first?.range.lowerBound
  }

  var roughPrograms: [Word] { [Word](roughlySplitting: String(decoding: programs.dropFirst(), as: UTF8.self)) }
}

extension Word {
  /// An empty word at the end of a text that begins where this word does.
  func place(after text: ArraySlice<UInt8>) -> Word {
    let lines = text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    let lastCount = lines[lines.count - 1].count
    var place = Word([], line: line + lines.count - 1, column: (lines.count == 1 ? column : 1) + lastCount)
    place.span = (span.lowerBound + text.count)..<(span.lowerBound + text.count)
    return place
  }
}
