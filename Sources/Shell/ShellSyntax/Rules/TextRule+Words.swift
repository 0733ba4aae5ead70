import ShellLanguage

// The rules for single words, which see them before their variables are replaced.
extension TextRule {
  /// `<file`, `|jq`, `2>/dev/null`
  static func attachedOperator(at index: Int, in words: [Word], _ site: Site) -> ShellError? {
    let isComparison = index > 0 && words[index - 1].bytes.last == UInt8(ascii: ")")  // As in `mod(/a) >3`.
    guard let sign = words[index].attachedOperator, !isComparison, site.command.command?.takesNodeGroups != true else {
      return nil
    }
    let fix =
      Operator(rawValue: sign) == nil || words[index].bytes.starts(with: ">&".utf8)
      ? "etch has only `> FILE`, and a final >/dev/null, 2>/dev/null or >&2; write one of those"
      : "add a space after the \(sign)"
    return .badArguments(
      "the \(sign) at the start of this argument would be text, and not a \(sign == "|" ? "pipe" : "redirection")",
      remedy: "\(fix), or quote the argument to keep it as typed", at: words[index])
  }

  /// A word or several in backticks. Backticks within a word are text, as in Traefik's rules.
  static func backticks(at index: Int, in words: [Word], _ site: Site) -> ShellError? {
    let backtick = UInt8(ascii: "`")
    let word = words[index]
    guard word.beginsWithBacktick else { return nil }
    let closing = word.bytes.dropFirst().firstIndex(of: backtick)
    // Search only up to the next word that opens backticks, which gets its own turn.
    let end = words[(index + 1)...].first { $0.beginsWithBacktick || ($0.endsBare && $0.bytes.last == backtick) }
    let isClosed = closing.map { $0 == word.bytes.count - 1 } ?? (word.endsBare && end?.bytes.last == backtick)
    return isClosed ? .backticks(in: word) : nil
  }

  /// `$1` or `$?` as a whole argument, as a segment of a key, or as in `api:$1`. Elsewhere it may be a price or a
  /// template.
  static func specialParameter(at index: Int, in words: [Word], _ site: Site) -> ShellError? {
    let word = words[index]
    guard word.template == nil, word.hasOtherDollar else { return nil }
    let isTag = word.variableParts.contains { part in
      String(decoding: word.bytes[part], as: UTF8.self).contains(
        /[A-Za-z}]\d*[:_-]v?\$([1-9]|\{[1-9]\})(?!\w|[.,]\d)|[ =]\$\?$/)
    }
    if isTag, word.origin != .hereDocument, !word.isJSONWithVariables { return .specialParameter(at: word) }
    let hasClauses = [.requests, .comparisons].contains(site.command.command?.syntax)
    let separators = hasClauses ? "/();".utf8 : "/".utf8
    for part in word.bytes.split(whereSeparator: separators.contains) where part.count <= 8 {
      guard word.variableParts.contains(where: { $0.contains(part.startIndex) && $0.contains(part.endIndex - 1) }),
        String(decoding: part, as: UTF8.self).wholeMatch(of: /\$([0-9?@*#$]|\{[0-9]+\})/) != nil
      else { continue }
      let isWhole = part.count + (hasClauses && word.endsInSemicolon ? 1 : 0) == word.bytes.count
      let isKeyInClause =
        hasClauses && (word.bytes.contains(UInt8(ascii: "(")) || ["put", "get", "del"].contains(words[index - 1].text))
      let isKey = site.parser.grammar.operands(of: site.command).contains {
        $0.word.hasPosition(of: word) && [.key, .optionalKey, .directory].contains($0.kind)
      }
      if isWhole || isKeyInClause || isKey { return .specialParameter(at: word) }
    }
    return nil
  }

  /// `${#name}`, `${name^^}`
  static func variableModifier(at index: Int, in words: [Word], _ site: Site) -> ShellError? {
    let hasModifier = words[index].partsThatMayHaveExpansions.contains { $0.contains(Word.foreignModifier) }
    return hasModifier ? .variableModifier(in: words[index]) : nil
  }

  /// `$command /a`, `lease $verb`. Data must not become a command.
  static func variableAsCommand(at index: Int, in words: [Word], _ site: Site) -> ShellError? {
    let word = words[index]
    guard site.command.command == nil, index == site.command.nameCount - 1, !word.looksLikeFlag,
      word.startOfFirstVariable != nil
    else { return nil }
    return .badArguments(
      "the command name comes from a variable",
      remedy: "write the command name literally, or put ! before a program; to set a variable, write NAME=VALUE",
      at: word)
  }

  /// `--$flag`
  static func variableAsFlag(at index: Int, in words: [Word], _ site: Site) -> ShellError? {
    let word = words[index]
    guard word.looksLikeFlag, index < site.command.nameCount || site.command.command?.readsFlags != false,
      let start = word.startOfFirstVariable, !word.bytes[..<start].contains(UInt8(ascii: "=")),
      !words[..<index].contains(where: { $0.bytes.elementsEqual("--".utf8) })
    else { return nil }
    return .badArguments(
      "the flag name comes from a variable",
      remedy: "write the flag name literally; if the argument is a key or value, put -- before it", at: word)
  }
}

extension ShellError {
  static let adviceToQuote = "to keep the text as typed, use single quotes"

  static func backticks(in word: Word) -> ShellError {
    .badArguments("backticks are not supported", remedy: "write $(COMMAND); \(adviceToQuote)", at: word)
  }

  static func specialParameter(at word: Word) -> ShellError {
    .badArguments(
      "etch has no $1, $? or other special parameters",
      remedy: "give a script its arguments with `-v NAME=VALUE`; \(adviceToQuote)", at: word)
  }

  static func arrays(at word: Word) -> ShellError {
    .badArguments(
      "etch has no arrays", remedy: "write LIST='a b c', and loop with `for NAME in $LIST`; \(adviceToQuote)", at: word)
  }

  static func variableModifier(in word: Word) -> ShellError {
    // The system shell wouldn't have the array either.
    if word.text.contains(/\$\{[#!]?\w+\[/) { return .arrays(at: word) }
    return .badArguments(
      "${…} supports only the modifiers :- - :? # ## % and %%",
      remedy: "let the system shell evaluate it, as in `x=$(!echo \"${NAME^^}\")`; \(adviceToQuote)", at: word)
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
    return !mayHaveVariables || (!looksLikeFlag && !hasOtherDollar && (!hasBrace || expansions.isEmpty))
  }

  /// True if a `$` that is outside single quotes doesn't begin `$NAME` or `${NAME}`.
  fileprivate var hasOtherDollar: Bool {
    variableParts.contains { part in
      part.contains { index in
        guard bytes[index] == UInt8(ascii: "$") else { return false }
        guard index + 1 < part.upperBound else { return true }
        let next = bytes[index + 1]
        guard next == UInt8(ascii: "{") else { return !Word.beginsName(next) }
        let rest = bytes[(index + 1)..<part.upperBound]
        let name = rest.dropFirst().prefix(while: Word.isNameCharacter)
        return !Word.isVariableName(name) || rest.dropFirst(name.count + 1).first != UInt8(ascii: "}")
      }
    }
  }

  fileprivate var startOfFirstVariable: Int? {
    [references.first?.place.lowerBound, expansions.first?.range.lowerBound].compactMap(\.self).min()
  }

  /// False for most words without variables, which then need no further checks.
  var mayBeShellSyntax: Bool {
    bytes.first == UInt8(ascii: "`") ? beginsWithBacktick : mayBeginWithOperator && attachedOperator != nil
  }

  /// Spares most words the conversion to text.
  private var mayBeginWithOperator: Bool {
    bytes.count > 1 && (bytes[0].isOperatorSign || bytes[1] == UInt8(ascii: ">"))
  }

  /// True if the word begins with a backtick that is neither escaped nor in single quotes.
  fileprivate var beginsWithBacktick: Bool {
    guard bytes.first == UInt8(ascii: "`"), origin != .hereDocument else { return false }
    guard let source = quotedSource else { return isBare }
    return source.starts(with: "`".utf8) || source.starts(with: "\"`".utf8)
  }

  /// The forms of `${…}` that Bash has, and at which the tokenizer doesn't stop.
  fileprivate static var foreignModifier: Regex<Substring> {
    /\$\{(?:[#!][A-Za-z_]\w*[-:=?+#%\/\[}]|[A-Za-z_]\w*(?:\^\^?|,,?|@[A-Za-z]|\[[^\]]*\])\})/
  }

  /// The error for a shell expansion in JSON or a here-document, which expand only `$NAME`. They may have the syntax of
  /// other programs: `$(POD_IP)`, `$(params.url)`, `${PORT:8080}`.
  ///
  /// - Parameter isThorough: false to refuse only `$(command …)` and `${NAME:-…}`, for text that is more likely data.
  package func expansionInDocument(isThorough: Bool) -> ShellError? {
    let hasExpansion = partsThatMayHaveExpansions.contains { part in
      guard isThorough else { return part.contains(/\$\([a-z][a-z0-9_-]*[ )]|\$\{\w+:[-=?+]/) }
      return part.contains(/\$\((?![A-Z0-9_]+\)|[\w-]+(?:\.[\w-]+)+\))|\$\{\w+(?::[-=?+]|[-#%\/])/)
        || part.contains(Self.foreignModifier)
    }
    return hasExpansion ? expansionInDocumentError : nil
  }

  var expansionInDocumentError: ShellError {
    .badArguments(
      "\(origin == .hereDocument ? "a here-document" : "this text") expands only $NAME and ${NAME}",
      remedy: "assign a variable first, as in `day=$(date +%F)`; \(adviceToKeepDollars)", at: self)
  }

  /// How to store the word's `$` as text.
  package var adviceToKeepDollars: String {
    "to keep the text as typed, write \\$ or use \(origin == .hereDocument ? "<<'EOF'" : "single quotes")"
  }

  /// Spares most words the slow regular expressions.
  fileprivate var partsThatMayHaveExpansions: [String] {
    hasOtherDollar ? variableParts.map { String(decoding: bytes[$0], as: UTF8.self) } : []
  }

  /// The operator at the start of a word such as `|jq` or `<file`. `<b>text</b>` and `>=1.2` have none.
  var attachedOperator: String? {
    guard origin == .bare, endsBare, mayBeginWithOperator else { return nil }
    let text = text
    if let sign = ["1>", "2>", "&>"].first(where: text.hasPrefix) { return sign }
    guard let sign = ["<", "|", ">>", ">"].first(where: text.hasPrefix), sign != "<" || !text.contains(">"),
      let next = text.dropFirst(sign.count).first
    else { return nil }
    return next.isLetter || next.isNumber || "_/.~$&".contains(next) ? sign : nil  // A name or path follows.
  }
}
