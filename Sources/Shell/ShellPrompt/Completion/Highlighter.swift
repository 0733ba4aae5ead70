import KeyCommands
import LineEditing
import ShellCore
import ShellLanguage
import ShellOutput

/// Colours a command while it is typed. The parser that runs the line also decides here what each word is.
///
///     get /app/port --prefx      gt /app/port      put /app 'a b      get /app | jq '.port'
///     known         unknown      unknown           open quote         known      string
///
/// A word that is still being typed is not marked as wrong if it is the prefix of a valid word.
struct Highlighter: Sendable {
  let translator: Translator

  private var table: CommandTable { translator.table }
  private var settings: Settings { translator.settings }
  private var variables: Variables { translator.variables }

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

  func highlights(_ text: String) -> [Highlight] {
    let bytes = Array(text.utf8)
    guard let (pipe, each) = LoopText.find(in: bytes) else { return Self.mergedRuns(styles(of: bytes)) }
    // The text from `each` on is etch's again, and has one more variable.
    var translator = translator
    let name = bytes[each...].split(whereSeparator: RequestLine.isBlank).dropFirst().first ?? []
    translator.variables.bind(String(decoding: name, as: UTF8.self), to: .placeholder)
    var styles = Highlighter(translator: translator).styles(of: LoopText.blanking(bytes, upTo: each))
    styles.replaceSubrange(...pipe, with: self.styles(of: Array(bytes[..<pipe])) + [Style.command])
    return Self.mergedRuns(styles)
  }

  /// The style of each byte.
  private func styles(of text: [UInt8]) -> [String] {
    let tokenizer = Tokenizer(rule: table.systemLineRule(settings)) { [translator] in
      translator.awaitsNextLine(after: $0)
    }
    let line = ScannedLine(text, by: tokenizer) { readsOwnLines($0) }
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
    for statement in line.statements where !line.isSystemLineStart(at: line.range(of: statement.words[0]).lowerBound) {
      let words = statement.words.dropLast(Line(statement, table, settings).tailWordCount)  // Up to a pipe or `>`.
      let tailOperator = statement.words.dropFirst(words.count).prefix(1).map { (word: $0, style: Style.command) }
      let commands = CommandList(Statement(words: Array(words.prefix(Self.wordLimit))), table, settings).commands
      for (word, style) in tailOperator + commands.flatMap({ self.styles(of: $0.words[...], in: line) }) {
        // A word with a variable is not marked as wrong, because it may expand to a command or a flag.
        if style == Style.bad, !variables.values.isEmpty, !word.variableParts.isEmpty { continue }
        for index in line.range(of: word) { styles[index] = style }
      }
      if !variables.values.isEmpty { paintVariables(of: words, in: line, &styles) }
    }
    return styles
  }

  /// Colours the variables in etch's own words. Text for the system shell may use variables that etch doesn't know.
  private func paintVariables(of words: ArraySlice<Word>, in line: ScannedLine, _ styles: inout [String]) {
    for word in words where !word.variableParts.isEmpty {
      let range = line.range(of: word)
      for variable in line.variables where range.contains(variable.range.lowerBound) {
        let isBeingTyped = variable.range.upperBound == line.places.count
        let isKnown = variables.values[variable.name] != nil
        if !isKnown, isBeingTyped, variables.values.keys.contains(where: { $0.hasPrefix(variable.name) }) { continue }
        for index in variable.range { styles[index] = isKnown ? Style.variable : Style.bad }
      }
    }
  }

  /// True if the lines that follow are the command's input rather than commands, as after `txn` with only flags.
  private func readsOwnLines(_ statement: Statement) -> Bool {
    let words = settings.expanded(statement.words)
    guard let command = table[table.canonicalFirstWord(words[0].text)] else { return false }
    return [.requests, .programAfterDashes].contains(command.syntax) && words.dropFirst().allSatisfy(\.looksLikeFlag)
  }

  private func styles(of words: ArraySlice<Word>, in line: ScannedLine) -> [(word: Word, style: String)] {
    var styles: [(word: Word, style: String)] = []
    let leadingWords = Array(words)
    let isPasted = pastedCommand(in: leadingWords[...]) != nil
    for (index, word) in leadingWords.enumerated() {
      let before = words.prefix(index)
      let range = line.range(of: word)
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
    let role = table.role(of: word.bytes, after: words, settings)
    if case .argument(let command, _) = role, command.syntax == .requests,
      OneLineTransaction.keywords.contains(where: word.isKeyword)
    {
      return Style.command
    }
    switch table.expectation(for: role, typed: word.bytes) {
    case .command:
      // The program's own flags may stand before the command.
      if word.looksLikeFlag { return nil }
      let otherNames = settings.aliases.keys + Translator.firstWords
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

/// A tokenized line: the kind of text at each byte (`places`), and the statements. The last may be unfinished.
private struct ScannedLine {
  private(set) var places: [Tokenizer.Place] = []
  private(set) var statements: [Statement] = []
  /// The position of a quote that is never closed.
  private(set) var openQuote: Int?
  private(set) var variables: [(name: String, range: Range<Int>)] = []
  private var lineStarts = [0]

  private static let placesAfterWords: [Tokenizer.Place] = [.hereDocument, .comment, .systemLine]

  /// - Parameter isLast: true if no statements follow this one. The rest of the text stays plain.
  init(_ bytes: [UInt8], by tokenizer: Tokenizer, until isLast: (Statement) -> Bool) {
    var tokenizer = tokenizer
    // Save the words before a here-document, comment or system shell line, where the tokenizer no longer reports them.
    var savedWords: [Word] = []
    for (position, byte) in bytes.enumerated() {
      let before = tokenizer.place
      if byte == UInt8(ascii: "$"), tokenizer.takesVariables,
        let (name, end) = Word.variableName(in: bytes[(position + 1)...])
      {
        variables.append((name, position..<end))
      }
      let isNewline = byte == UInt8(ascii: "\n")
      if isNewline { lineStarts.append(places.count + 1) }
      let mayEndWords = isNewline || byte == UInt8(ascii: "#") || (byte == UInt8(ascii: "!") && before == .gap)
      if mayEndWords, !Self.placesAfterWords.contains(before) { savedWords = Self.words(in: tokenizer) }
      let statement = Self.read(byte, &tokenizer)
      let place = tokenizer.place
      if place == .quoted, before != .quoted { openQuote = places.count }
      if before == .quoted {
        places.append(.quoted)  // Includes the closing quote.
      } else if isNewline, place != before {
        places.append(.gap)  // A newline between two kinds of text belongs to neither.
      } else {
        places.append(place)
      }
      guard let statement else { continue }
      statements.append(statement)
      if isLast(statement) {
        places += Array(repeating: .word, count: bytes.count - places.count)
        return
      }
    }
    if tokenizer.place != .quoted { openQuote = nil }
    let isAfterWords = Self.placesAfterWords.contains(tokenizer.place)
    let words = isAfterWords ? savedWords : Self.words(in: tokenizer)
    guard !words.isEmpty else { return }
    statements.append(Statement(words: words))
  }

  /// Returns the statement that a byte ends.
  private static func read(_ byte: UInt8, _ tokenizer: inout Tokenizer) -> Statement? {
    withUnsafePointer(to: byte) { pointer in
      let buffer = UnsafeBufferPointer(start: pointer, count: 1)
      var position = 0
      var statement: Statement?
      // After an error, the tokenizer may read the byte again, to skip it.
      while position == 0 { statement = (try? tokenizer.next(buffer, &position)) ?? statement }
      return statement
    }
  }

  private static func words(in tokenizer: Tokenizer) -> [Word] {
    guard let unfinished = tokenizer.unfinished else { return [] }
    return unfinished.words + (unfinished.typed.bytes.isEmpty ? [] : [unfinished.typed])
  }

  /// True for the `!` before a line for the system shell.
  func isSystemLineStart(at index: Int) -> Bool {
    places[index] == .systemLine && (index == 0 || places[index - 1] != .systemLine)
  }

  func range(of word: Word) -> Range<Int> {
    let start = lineStarts[word.line - 1] + word.column - 1
    return start..<(places[start...].firstIndex(of: .gap) ?? places.count)
  }
}
