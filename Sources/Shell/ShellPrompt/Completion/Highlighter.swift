import KeyCommands
import LineEditing
import Scripting
import ShellCore
import ShellLanguage
import ShellOutput
import ShellSyntax

/// Colours a command while it is typed. The parser that runs the line also decides here what each word is.
///
///     get /app/port --prefx      gt /app/port      put /app 'a b      get /app | jq '.port'
///     known         unknown      unknown           open quote         known      string
///
/// A word that is still being typed is not marked as wrong if it is the prefix of a valid word.
struct Highlighter: Sendable {
  var translator: Translator

  private var table: CommandTable { translator.table }
  private var settings: Settings { translator.settings }
  private var variables: Variables { translator.variables }
  private var parser: Parser { translator.parser }

  /// The number of words to colour per statement. The cost is quadratic, as each lookup parses the earlier words.
  private static let wordLimit = 64

  private enum Style {
    static let command = TerminalStyle.heading
    static let flag = TerminalStyle.key
    static let variable = TerminalStyle.key
    static let string = TerminalStyle.good
    static let bad = TerminalStyle.bad
    static let comment = TerminalStyle.dim
  }

  func highlights(_ text: String) -> [Highlight] { Self.mergedRuns(styles(of: Array(text.utf8))) }

  /// The style of each byte.
  ///
  /// - Parameters:
  ///   - depthLimit: how many times to follow `| each`, `| put` or `$(`.
  ///   - isSubstituted: true for the text in a `$(…)`.
  private func styles(of text: [UInt8], depthLimit: Int = Consumer.limitPerLine, isSubstituted: Bool = false)
    -> [String]
  {
    let continuation: LineContinuation = { [translator] in translator.awaitsNextLine(after: $0) }
    let line = Draft(text, parser, continuation: continuation, until: readsOwnLines)
    var styles = line.places.map { place in
      switch place {
      case .quoted, .hereDocument: Style.string
      case .comment: Style.comment
      case .skipped: Style.bad
      case .gap, .word, .systemLine: ""
      }
    }
    if let quote = line.openQuote { styles[quote] = Style.bad }
    for index in line.places.indices where line.isSystemLineStart(at: index) { styles[index] = Style.command }
    let outline = Outline(line.statements, parser)
    var highlighter = self
    highlighter.translator.variables.imitate(
      outline.loopVariables + outline.commands.compactMap { $0.words[0].assignment?.name })
    for var statement in outline.commands {
      if isSubstituted { statement.position = .condition }  // In both places, an unknown name is a program.
      highlighter.paint(statement, of: text, in: line, depthLimit: depthLimit, &styles)
    }
    for header in outline.loopHeaders {
      highlighter.paintInside(header[...], of: text, in: line, depthLimit: depthLimit, &styles)
    }
    let prepositions = outline.loopHeaders.compactMap { $0.dropFirst().first }.filter { $0.isKeyword("in") }
    for word in outline.keywords + prepositions {
      for index in word.span.clamped(to: styles.indices) where text[index] != UInt8(ascii: ";") {
        styles[index] = Style.command
      }
    }
    return styles
  }

  /// Colours a command of a list or block, and the `each` or `put` after its pipe.
  private func paint(
    _ statement: Statement, of text: [UInt8], in line: Draft, depthLimit: Int, _ styles: inout [String]
  ) {
    let call = parser.parse(statement)
    if !line.isSystemLineStart(at: statement.words[0].span.lowerBound) {
      paintInside(paint(statement, call, in: line, &styles), of: text, in: line, depthLimit: depthLimit, &styles)
    }
    guard depthLimit > 0, let consumer = parser.typedConsumer(in: statement, parsedAs: call),
      let (pipe, range) = consumer.place(within: text.count)
    else { return }
    // The text from the keyword on is etch's again. After `each`, it has one more variable.
    var inner = self
    if consumer.kind == .each, let name = consumer.call.first.arguments.first {
      inner.translator.variables.bind(name.text, to: .placeholder)
    }
    styles[pipe] = Style.command
    styles.replaceSubrange(range, with: inner.styles(of: Array(text[range]), depthLimit: depthLimit - 1))
  }

  /// Colours the variables and each `$(…)` in etch's own words.
  private func paintInside(
    _ words: ArraySlice<Word>, of text: [UInt8], in line: Draft, depthLimit: Int, _ styles: inout [String]
  ) {
    if !variables.values.isEmpty { paintVariables(of: words, in: line, &styles) }
    for range in line.substitutions
    where depthLimit > 0 && words.contains(where: { $0.span.contains(range.lowerBound) }) {
      styles.replaceSubrange(
        range, with: self.styles(of: Array(text[range]), depthLimit: depthLimit - 1, isSubstituted: true))
    }
  }

  /// Colours etch's own words, up to and including the first pipe or redirection. Returns those words.
  private func paint(_ statement: Statement, _ call: Call, in line: Draft, _ styles: inout [String]) -> ArraySlice<Word>
  {
    let sign = call.innermost.first.redirections.firstOperator
    let end = sign?.span.lowerBound ?? call.consumer?.offsets?.pipe ?? .max
    let words = statement.words.prefix {
      $0.span.lowerBound < end || sign?.isFromAlias == true && $0.span == sign?.span
    }
    let isProgram = call.first.command?.syntax == .program && pastedCommand(in: words) == nil
    var wordStyles = isProgram ? [] : self.styles(of: words.prefix(Self.wordLimit), in: line)
    if let sign { wordStyles.append((sign, Style.command)) }
    for (word, style) in wordStyles {
      // A word with a variable is not marked as wrong, because its value is not known yet.
      if style == Style.bad, !variables.values.isEmpty, !word.variableParts.isEmpty { continue }
      for index in word.span.clamped(to: styles.indices) { styles[index] = style }
    }
    return words
  }

  /// Colours the variables in etch's own words. Text for the system shell may use variables that etch doesn't know.
  private func paintVariables(of words: ArraySlice<Word>, in line: Draft, _ styles: inout [String]) {
    for word in words where !word.variableParts.isEmpty {
      for variable in line.variables where word.span.contains(variable.range.lowerBound) {
        let isBeingTyped = variable.range.upperBound == line.places.count
        let isKnown = variables.value(of: variable.name) != nil
        if !isKnown, isBeingTyped, variables.values.keys.contains(where: { $0.hasPrefix(variable.name) }) { continue }
        for index in variable.range { styles[index] = isKnown ? Style.variable : Style.bad }
      }
    }
  }

  /// True if the lines that follow are the command's input rather than commands, as after `txn` with only flags.
  private func readsOwnLines(_ statement: Statement) -> Bool {
    let words = parser.expandingAlias(in: statement.words)
    guard let command = table[table.canonicalFirstWord(words[0].text)] else { return false }
    return [.requests, .programAfterDashes].contains(command.syntax) && words.dropFirst().allSatisfy(\.looksLikeFlag)
  }

  private func styles(of words: ArraySlice<Word>, in line: Draft) -> [(word: Word, style: String)] {
    var styles: [(word: Word, style: String)] = []
    let leadingWords = Array(words)
    let isPasted = pastedCommand(in: leadingWords[...]) != nil
    for (index, word) in leadingWords.enumerated() {
      let before = words.prefix(index)
      let range = word.span
      if !range.isEmpty, line.isSystemLineStart(at: range.lowerBound) { break }
      // Stop inside unfinished JSON, which is split into several words now but becomes one word when complete.
      if range.lowerBound > 0, line.places[range.lowerBound - 1] == .word { break }
      let isBeingTyped = range.upperBound == line.places.count
      let style =
        isPasted
        ? style(ofPasted: word, after: before, isBeingTyped: isBeingTyped)
        : style(of: word, after: before, isBeingTyped: isBeingTyped)
      if let style { styles.append((word, style)) }
    }
    // Words that etch doesn't know are not mistakes if the line can be translated from another tool's syntax.
    let mistakes = styles.indices.filter { styles[$0].style == Style.bad }
    if !mistakes.isEmpty, translator.accepts(unfinished: leadingWords) {
      for index in mistakes { styles[index].style = styles[index].word.looksLikeFlag ? Style.flag : Style.command }
    }
    return styles
  }

  /// The words after `etcdctl`, without connection flags. Nil if there is no such program name.
  private func pastedCommand(in words: ArraySlice<Word>) -> [Word]? {
    PastedCommand(Statement(words: Array(words)), table, settings)?.statement.words
  }

  private func style(ofPasted word: Word, after words: ArraySlice<Word>, isBeingTyped: Bool) -> String? {
    guard let withWord = pastedCommand(in: words + [word]) else { return nil }  // Before the program's name.
    guard let before = pastedCommand(in: words) else { return Style.command }  // The program's name itself.
    let isConnectionSetting = withWord.count == before.count
    if isConnectionSetting { return word.looksLikeFlag ? Style.flag : nil }
    return style(of: word, after: before[...], isBeingTyped: isBeingTyped)
  }

  /// Returns the style of a command name, keyword or flag, or nil for a word that stays plain.
  private func style(of word: Word, after words: ArraySlice<Word>, isBeingTyped: Bool) -> String? {
    func nameStyle(isKnown: Bool, among names: [String]) -> String? {
      if isKnown { return Style.command }
      return isBeingTyped && names.contains { $0.hasPrefix(word.text.lowercased()) } ? nil : Style.bad
    }
    let role = parser.role(of: word.bytes, after: words)
    if case .argument(let command, _) = role, command.syntax == .requests,
      OneLineTransaction.keywords.contains(where: word.isKeyword)
    {
      return Style.command
    }
    switch table.expectation(for: role, typed: word.bytes) {
    case .command:
      // The program's own flags may stand before the command.
      if word.looksLikeFlag || word.isAssignment { return nil }
      let otherNames = settings.aliases.keys + Translator.firstWords + Keyword.allCases.map(\.rawValue)
      let isKnown = otherNames.contains(word.text) || table.beginsCommand(word.text)
      return nameStyle(isKnown: isKnown, among: otherNames + table.commands.flatMap { [$0.name] + $0.aliases })
    case .subcommand(let family):
      let first = String(family[0].name.prefix { $0 != " " })
      if table[first] != nil { return nil }  // The first word is a command by itself, so this may be its argument.
      let isKnown = table["\(first) \(table.canonicalSecondWord(word.text, first))"] != nil
      return nameStyle(isKnown: isKnown, among: family.map { String($0.name.dropFirst(first.count + 1)) })
    case .flag(let command):
      guard command.takesAsFlag(word), word.text != "--" else { return nil }
      return isFlag(word, of: command, isBeingTyped: isBeingTyped) ? Style.flag : Style.bad
    case .keyword(Comparison.signs): return nil
    case .keyword(let names): return nameStyle(isKnown: names.contains(word.text), among: names)
    case .parameter(let parameter, let command, _) where command.syntax == .requests:
      guard case .choice(let names) = parameter.kind else { return nil }
      return nameStyle(isKnown: names.contains(word.text), among: names)
    case .flagValue(_, let prefix): return prefix.isEmpty ? nil : Style.flag  // `--name=value` is one flag.
    case .parameter, .comparison, .file, .nothing: return nil
    }
  }

  private func isFlag(_ word: Word, of command: Command, isBeingTyped: Bool) -> Bool {
    let reader = table.flagReader(for: command)
    if reader.lastFlag(in: word) != nil { return true }
    return isBeingTyped && reader.flags.contains { "--\($0.name)".hasPrefix(word.text) }
  }

  private static func mergedRuns(_ styles: [String]) -> [Highlight] {
    var highlights: [Highlight] = []
    for (index, style) in styles.enumerated() where !style.isEmpty {
      if let last = highlights.last, last.style == style, last.range.upperBound == index {
        highlights[highlights.count - 1].range = last.range.lowerBound..<(index + 1)
      } else {
        highlights.append(Highlight(index..<(index + 1), style))
      }
    }
    return highlights
  }
}
