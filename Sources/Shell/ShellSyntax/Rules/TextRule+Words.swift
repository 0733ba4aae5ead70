import ShellLanguage

// The rules for single words, which see them before their variables are replaced.
extension TextRule {
  /// `<file`, `|jq`, `2>/dev/null`
  static func attachedOperator(at index: Int, in words: [Word], of command: SimpleCommand) -> ShellError? {
    let isComparison = index > 0 && words[index - 1].bytes.last == UInt8(ascii: ")")  // As in `mod(/a) >3`.
    guard let sign = words[index].attachedOperator, !isComparison, command.command?.takesNodeGroups != true else {
      return nil
    }
    let fix =
      Operator(rawValue: sign) == nil
      ? "redirect the whole etch command in your system shell" : "add a space after the \(sign)"
    return .badArguments(
      "the \(sign) at the start of this argument would be text, and not a \(sign == "|" ? "pipe" : "redirection")",
      remedy: "\(fix), or quote the argument to keep it as typed", at: words[index])
  }

  /// `$(date)`, and a word or several in backticks. Backticks within a word are text, as in Traefik's rules.
  static func commandSubstitution(at index: Int, in words: [Word], of command: SimpleCommand) -> ShellError? {
    let backtick = UInt8(ascii: "`")
    let word = words[index]
    if word.beginsWithBacktick {
      let closing = word.bytes.dropFirst().firstIndex(of: backtick)
      // Search only up to the next word that opens backticks, which gets its own turn.
      let end = words[(index + 1)...].first { $0.beginsWithBacktick || ($0.endsBare && $0.bytes.last == backtick) }
      let isClosed = closing.map { $0 == word.bytes.count - 1 } ?? (word.endsBare && end?.bytes.last == backtick)
      if isClosed { return .commandSubstitution("backticks", in: word) }
    }
    return word.partsThatMayHaveExpansions.contains { $0.contains("$(") } ? .commandSubstitution("$(…)", in: word) : nil
  }

  /// `${name:-default}`
  static func variableModifier(at index: Int, in words: [Word], of command: SimpleCommand) -> ShellError? {
    let hasModifier = words[index].partsThatMayHaveExpansions.contains { $0.contains(/\$\{#?\w+[-:=?+#%\/]/) }
    return hasModifier ? .variableModifier(in: words[index]) : nil
  }

  /// `$command /a`, `lease $verb`. Data must not become a command.
  static func variableAsCommand(at index: Int, in words: [Word], of command: SimpleCommand) -> ShellError? {
    let word = words[index]
    guard command.command == nil, index == command.nameCount - 1, !word.looksLikeFlag, !word.references.isEmpty else {
      return nil
    }
    return .badArguments(
      "the command name comes from a variable",
      remedy: "write the command name literally; to set a variable to text, use `let NAME = echo TEXT`", at: word)
  }

  /// `--$flag`
  static func variableAsFlag(at index: Int, in words: [Word], of command: SimpleCommand) -> ShellError? {
    let word = words[index]
    guard word.looksLikeFlag, index < command.nameCount || command.command?.readsFlags != false,
      let start = word.references.first?.place.lowerBound, !word.bytes[..<start].contains(UInt8(ascii: "=")),
      !words[..<index].contains(where: { $0.bytes.elementsEqual("--".utf8) })
    else { return nil }
    return .badArguments(
      "the flag name comes from a variable",
      remedy: "write the flag name literally; if the argument is a key or value, put -- before it", at: word)
  }
}

extension ShellError {
  fileprivate static func commandSubstitution(_ syntax: String, in word: Word) -> ShellError {
    .badArguments(
      "command substitution with \(syntax) is not supported",
      remedy: "use `let NAME = COMMAND` or `let NAME = !PROGRAM`, and then $NAME; \(word.adviceToQuote)", at: word)
  }

  fileprivate static func variableModifier(in word: Word) -> ShellError {
    .badArguments(
      "${…} supports only a variable name, not shell modifiers such as ${NAME:-default}",
      remedy: "evaluate the expression with `let NAME = !echo \"${…}\"`, then use $NAME; \(word.adviceToQuote)",
      at: word)
  }
}

extension Word {
  /// True if no rule could object to the word: it has no sign that a Unix shell acts on, other than in `$NAME`.
  var isOrdinary: Bool {
    var hasBrace = false
    for byte in bytes {
      switch Unicode.Scalar(byte) {
      case "|", "<", ">", ";", "&", "`", "(", "=": return false
      case "{": hasBrace = true
      default: break
      }
    }
    if bytes.last.map(RequestLine.isBlank) == true { return false }  // A backslash may precede it.
    return !mayHaveVariables || (!looksLikeFlag && (!hasBrace || partsThatMayHaveExpansions.isEmpty))
  }

  /// False for most words without variables, which then need no further checks.
  var mayBeShellSyntax: Bool {
    bytes.first == UInt8(ascii: "`") ? beginsWithBacktick : mayBeginWithOperator && attachedOperator != nil
  }

  /// Spares most words a slow regular expression.
  private var mayBeginWithOperator: Bool {
    bytes.count > 1 && (bytes[0].isOperatorSign || bytes[1] == UInt8(ascii: ">"))
  }

  /// True if the word begins with a backtick that is neither escaped nor in single quotes.
  fileprivate var beginsWithBacktick: Bool {
    guard bytes.first == UInt8(ascii: "`"), origin != .hereDocument else { return false }
    guard let source = quotedSource else { return isBare }
    return source.starts(with: "`".utf8) || source.starts(with: "\"`".utf8)
  }

  fileprivate var adviceToQuote: String {
    "to keep the text as typed, use \(origin == .hereDocument ? "<<'EOF'" : "single quotes")"
  }

  /// The error for a shell expansion in a document, which may have the syntax of other programs: `$(POD_IP)`,
  /// `$(params.url)`, `${PORT:8080}`.
  package var expansionInDocument: ShellError? {
    let parts = partsThatMayHaveExpansions
    if parts.contains(where: { $0.contains(/\$\([a-z][a-z0-9_-]*[ )]/) }) {
      return .commandSubstitution("$(…)", in: self)
    }
    return parts.contains { $0.contains(/\$\{\w+:[-=?+]/) } ? .variableModifier(in: self) : nil
  }

  /// Spares most words the slow regular expressions.
  fileprivate var partsThatMayHaveExpansions: [String] {
    variableParts.filter { Self.mayHaveExpansion(bytes[$0]) }.map { String(decoding: bytes[$0], as: UTF8.self) }
  }

  /// False if the text has no `$(`, and each `${` is followed by a plain name and `}`.
  private static func mayHaveExpansion(_ text: ArraySlice<UInt8>) -> Bool {
    text.indices.dropLast().contains { index in
      guard text[index] == UInt8(ascii: "$") else { return false }
      guard text[index + 1] == UInt8(ascii: "{") else { return text[index + 1] == UInt8(ascii: "(") }
      return !Word.isVariableName(text[(index + 2)...].prefix { $0 != UInt8(ascii: "}") })
    }
  }

  /// The operator at the start of a word such as `|jq` or `<file`. `<b>text</b>` and `>=1.2` have none.
  var attachedOperator: String? {
    guard origin == .bare, endsBare, mayBeginWithOperator,
      // Match `|`, `>`, `>>` or a `<` without a later `>` before a name or path, or else `1>`, `2>` or `&>`.
      let (_, sign) = text.prefixMatch(of: /(?:(<(?!.*>)|\||>>?)(?=[\w\/.~$&]))|[12&]>/)?.output
    else { return nil }
    return sign.map(String.init) ?? "2>"  // Also stands for `1>` and `&>`.
  }
}
