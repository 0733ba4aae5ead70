import ShellLanguage

/// Splits a line for the system shell into words and operators. All code that examines such a line reads these tokens,
/// because a search of its text would mistake quoted arguments for syntax.
package struct SystemLineScanner {
  private enum Opening {
    case singleQuote, doubleQuote, parameter, arithmetic  // These contain text.
    case parentheses, substitution, backticks, caseBlock  // These contain commands.
  }

  /// Longer operators come first.
  private static let operators = [
    "<<<", "&>>", "&>", "&&", "||", ";;", "|&", ">>", ">|", ">&", "<&", "<>", "<<", "|", "&", ";", "<", ">",
  ].map { Array($0.utf8) }

  package private(set) var tokens: [SystemToken] = []
  /// True after a backslash that escapes the next byte, or joins the line with the next one.
  package private(set) var isEscaping = false
  private var text: [UInt8] = []
  private var position = 0
  private var openings: [Opening] = []
  private var word: SystemToken?
  /// The words that the open substitutions have interrupted.
  private var outerWords: [SystemToken?] = []
  private var isInComment = false
  /// If true, the tokens may be wrong, because backticks remove a level of backslashes before their command is read.
  package private(set) var hasEscapeInBackticks = false

  package init() {}

  package init(_ bytes: some Sequence<UInt8>) {
    read(bytes)
    endWord()
  }

  /// False if the line ends within quotes or parentheses.
  package var isComplete: Bool { openings.isEmpty }

  /// Reads a further part of the line, which must not end within an operator or a variable's name.
  package mutating func read(_ bytes: some Sequence<UInt8>) {
    text += bytes
    while position < text.count {
      let character = Unicode.Scalar(text[position])
      if character == "\n" { isInComment = false }
      if isInComment {
        position += 1
      } else if isEscaping {
        readEscaped(character)
      } else if openings.last == .singleQuote {
        if character == "'" { closeQuote() } else { take() }
      } else if character == "\\" {
        isEscaping = true
        if openings.contains(.backticks) { hasEscapeInBackticks = true }
        position += 1
      } else if character == "$" {
        readExpansion()
      } else if character == "`" {
        if openings.last == .backticks { endSubstitution() } else { startSubstitution(.backticks, length: 1) }
      } else if openings.last == .doubleQuote {
        if character == "\"" { closeQuote() } else { take() }
      } else if openings.last == .parameter || openings.last == .arithmetic {
        readWithinExpansion(character)
      } else {
        readUnquoted(character)
      }
    }
  }

  private mutating func readEscaped(_ character: Unicode.Scalar) {
    isEscaping = false
    guard character != "\n" else { return position += 1 }
    position -= 1
    let keepsBackslash = openings.last == .doubleQuote && !"$`\"\\".unicodeScalars.contains(character)
    if keepsBackslash { take() } else { skipSyntax() }
    take()
  }

  private mutating func readExpansion() {
    let rest = text[(position + 1)...]
    if rest.starts(with: "(".utf8), !rest.starts(with: "((".utf8) { return startSubstitution(.substitution, length: 2) }
    let start = word?.bytes.count ?? 0
    let plainEnd = Word.variableName(in: rest)?.end
    let name = rest.drop(while: "{#".utf8.contains).prefix(while: Word.isNameCharacter)
    take((plainEnd ?? position + 1) - position)
    word?.isBare = false
    let range = start..<(word?.bytes.count ?? start)
    if !name.isEmpty {
      let name = String(decoding: name, as: UTF8.self)
      word?.variables.append((name, range))
      if openings.last(where: { $0 != .parameter }) != .doubleQuote { word?.unquotedNames.append(name) }
    }
    guard plainEnd == nil else { return }
    word?.isComputed = true
    if let next = rest.first, "{(".utf8.contains(next) {
      openings.append(next == UInt8(ascii: "{") ? .parameter : .arithmetic)
      take()
    } else if rest.first == UInt8(ascii: "$") {
      take()
    }
  }

  /// Reads a byte within `${…}` or `$((…))`.
  private mutating func readWithinExpansion(_ character: Unicode.Scalar) {
    switch (openings.last, character) {
    case (.parameter, "}"), (.arithmetic, ")"): openings.removeLast()
    case (.arithmetic, "("): openings.append(.arithmetic)
    case (_, "\""): openings.append(.doubleQuote)
    case (_, "'") where openings.last(where: { $0 != .parameter }) != .doubleQuote: openings.append(.singleQuote)
    default: break
    }
    take()
  }

  private mutating func readUnquoted(_ character: Unicode.Scalar) {
    switch character {
    case "#" where word == nil: isInComment = true
    case "'", "\"":
      openings.append(character == "'" ? .singleQuote : .doubleQuote)
      skipSyntax()
    case "\n": add(.separator, length: 1)
    case " ", "\t":
      endWord()
      position += 1
    case "(":
      add(.separator, length: 1)
      openings.append(.parentheses)
    case ")":
      endWord()
      if openings.last == .substitution { return endSubstitution() }
      if openings.last == .parentheses { openings.removeLast() }
      add(.separator, length: 1)
    case "<", ">", "|", "&", ";": readOperator(isRedirection: character == "<" || character == ">")
    default: take()
    }
  }

  private mutating func readOperator(isRedirection: Bool) {
    let length = Self.operators.first { text[position...].starts(with: $0) }?.count ?? 1
    guard isRedirection else {
      return add(text[position...].starts(with: "&>".utf8) ? .redirection : .separator, length: length)
    }
    if text[(position + 1)...].first == UInt8(ascii: "(") { return startSubstitution(.substitution, length: 2) }
    // A digit before the operator belongs to it, as in `2>`.
    guard let digit = word, digit.range.count == 1, Int(digit.text) != nil, digit.range.upperBound == position else {
      return add(.redirection, length: length)
    }
    word = nil
    position -= 1
    add(.redirection, length: length + 1)
  }

  private mutating func startSubstitution(_ opening: Opening, length: Int) {
    skipSyntax(0)
    word?.isComputed = true
    outerWords.append(word.take())
    add(.substitutionStart, length: length)
    openings.append(opening)
  }

  private mutating func endSubstitution() {
    openings.removeLast()
    add(.substitutionEnd, length: 1)
    word = outerWords.removeLast()
    skipSyntax(0)
  }

  private mutating func closeQuote() {
    openings.removeLast()
    skipSyntax()
  }

  /// Makes the next bytes a part of the word and of its text.
  private mutating func take(_ count: Int = 1) {
    let start = word?.range.lowerBound ?? position
    if word == nil { word = SystemToken(kind: .word, range: start..<start) }
    word?.bytes += text[position..<(position + count)]
    position += count
    word?.range = start..<position
  }

  /// Makes the next bytes, such as a quote, a part of the word but not of its text.
  private mutating func skipSyntax(_ count: Int = 1) {
    take(0)
    position += count
    take(0)
    word?.isBare = false
  }

  private mutating func add(_ kind: SystemToken.Kind, length: Int) {
    endWord()
    let range = position..<(position + length)
    tokens.append(SystemToken(kind: kind, range: range, bytes: Array(text[range])))
    position += length
  }

  private mutating func endWord() {
    guard let word = word.take() else { return }
    // Within `case WORD in … esac`, a `)` ends a pattern, and not the parentheses around the block.
    if word.bareWord == "in", tokens.dropLast().last?.bareWord == "case" { openings.append(.caseBlock) }
    if word.bareWord == "esac", openings.last == .caseBlock { openings.removeLast() }
    tokens.append(word)
  }
}
