import ShellLanguage

// Finds syntax that a Unix shell would act on, but that etch would store as text.
extension LineReader {
  /// Checks a word before its variables are replaced.
  ///
  /// - Parameter command: nil if the word may be a command's name.
  func mistake(inWordAt index: Int, of command: Command?) -> ShellError? {
    let word = words[index]
    let isComparison = index > 0 && words[index - 1].bytes.last == UInt8(ascii: ")")  // As in `mod(/a) >3`.
    let takesNodeGroups = command?.parameters.contains { $0.kind == .nodeGroups } == true
    if let sign = word.attachedOperator, !isComparison, !takesNodeGroups {
      return .attachedOperator(sign, in: word, isSecret: expander?.mayBeSecret(at: index, in: words) ?? true)
    }
    if beginsBackticks(at: index) { return .commandSubstitution("backticks", in: word) }
    if let expansion = word.expansion { return expansion }
    // Data must not become a command or a flag, as in `$command /a` and `--$flag`.
    guard index == 0 || word.looksLikeFlag, let start = word.references.first?.place.lowerBound else { return nil }
    if index == 0 {
      return .badArguments(
        "the command name comes from a variable", remedy: "write the command name literally", at: word)
    }
    let isFlag =
      !word.bytes[..<start].contains(UInt8(ascii: "=")) && command?.readsFlags != false
      && !words[..<index].contains { $0.text == "--" }
    guard isFlag else { return nil }
    return .badArguments(
      "the flag name comes from a variable",
      remedy: "write the flag name literally; if the argument is a key or value, put -- before it", at: word)
  }

  /// True for a whole word in backticks, and for the first of several. Backticks within a word are text, as in
  /// Traefik's rules.
  private func beginsBackticks(at index: Int) -> Bool {
    let backtick = UInt8(ascii: "`")
    let word = words[index]
    guard word.beginsWithBacktick else { return false }
    if let closing = word.bytes.dropFirst().firstIndex(of: backtick) { return closing == word.bytes.count - 1 }
    return word.endsBare && words[(index + 1)...].contains { $0.endsBare && $0.bytes.last == backtick }
  }

  /// The error for an operator that can't begin a pipe or redirection where it stands; nil if it can.
  func mistake(inOperatorAt index: Int, after head: CommandTable.Head) -> ShellError? {
    let command = head.parsed.command
    let sign = words[index]
    let next = words.dropFirst(index + 1).first
    let quotingAdvice = "if \(sign.text) is meant as text, quote it"
    func misplaced(_ remedy: String) -> ShellError {
      .badArguments(
        "\(sign.text) cannot be a \(sign.sign == .pipe ? "pipe" : "redirection") here",
        remedy: "\(remedy); \(quotingAdvice)", at: sign)
    }
    if command.syntax == .literal, command.maximumWords == .max {
      if next?.isKeyword("put") == true { return misplaced("to store the text, use `put KEY VALUE`") }
      return misplaced("to pipe or redirect, use the system shell: `!\(command.name) …`")
    }
    let followsDashes = words[head.end..<index].contains { $0.looksLikeFlag && $0.text == "--" }
    if command.effects.contains(.runsPrograms), followsDashes {
      return misplaced("to pipe or redirect, run the program with `-- sh -c '…'`")
    }
    let hasClauses = command.syntax == .requests || command.syntax == .comparisons
    let endsClause = hasClauses && [";", "and", "then", "else"].contains { next?.isKeyword($0) == true }
    if let next, !next.looksLikeFlag, !endsClause { return nil }
    return .badArguments(
      "\(sign.text) needs a \(sign.sign == .pipe ? "program" : "file") after it", remedy: quotingAdvice, at: sign)
  }

  /// Checks that no variable leaves out a part of the path after `<` or `>`.
  func emptyVariable(inFileName typed: Word) -> ShellError? {
    var word = typed
    try? expander?.variables.replace(in: &word, word.references, keepingJSON: false)
    return word.hasEmptyVariableAsSegment ? .emptyVariable(in: word, of: "the line") : nil
  }

  /// Checks the text for the system shell, which would take a mistyped variable for an empty one.
  func mistypedVariable(forProgramsOf parsed: CommandTable.Parsed) -> ShellError? {
    guard let variables = expander?.variables, !variables.values.isEmpty,
      let name = parsed.systemLine?.mistypedName(in: variables)
    else { return nil }
    return .badArguments(
      "there is no variable \(name)",
      remedy: "\(variables.advice(forUnknown: name)); if it may be unset, write ${\(name)-}", at: words.last)
  }

  /// Checks a command as a whole.
  func mistake(in parsed: CommandTable.Parsed, _ words: ArraySlice<Word>) -> ShellError? {
    guard let first = words.first, let last = words.last, !first.isFromCommandLine else { return nil }
    // In a transaction, a semicolon ends a request.
    if last.endsInSemicolon, parsed.command.readsFlags, parsed.command.syntax != .requests {
      let word = SecretMask(Array(words), table: table, showsValues: settings.showsSecrets).applied(to: last.shown)
      return .badArguments(
        "the semicolon in \(word) would be part of the argument",
        remedy: "remove the semicolon, or quote the argument to keep it as typed", at: last)
    }
    for (index, word) in parsed.words.enumerated() where word.endsBare && parsed.command.syntax != .literal {
      if let mistake = ShellError.embeddedOperator(in: parsed, at: index) { return mistake }
    }
    guard words.count == 2, first.bytes.elementsEqual("export".utf8), last.origin != .variable,
      last.text.prefixMatch(of: /[A-Z_][A-Z0-9_]*=/) != nil
    else { return nil }
    return .badArguments(
      "`export` exports the keys under a prefix; it does not set environment variables",
      remedy: """
        use `connect ENDPOINTS` to switch clusters, or `let NAME = echo VALUE` to set a variable; to export the keys \
        with this prefix, add --prefix
        """,
      at: first)
  }
}

extension ShellError {
  /// The error for an operator without a space after it: `<file`, `|jq`, `2>/dev/null`.
  fileprivate static func attachedOperator(_ sign: String, in word: Word, isSecret: Bool) -> ShellError {
    let isSupported = Statement.Tail.Operator(rawValue: sign) != nil
    let fix = isSupported ? "add a space after the \(sign)" : "redirect the whole etch command in your system shell"
    let subject = isSecret ? "this argument" : word.shown
    let meaning = sign == "|" ? "pipe" : "redirection"
    return .badArguments(
      "\(subject) would be text, and not a \(meaning)",
      remedy: "\(fix), or quote the argument to keep it as typed", at: word)
  }

  /// The error for an operator inside a name: `get /a|jq .port`, `put /a< FILE`. Keys may contain `|`, `<` or `>`, so
  /// a key is refused only if an argument follows, and the key ends in the operator or would begin a range.
  fileprivate static func embeddedOperator(in parsed: CommandTable.Parsed, at index: Int) -> ShellError? {
    let word = parsed.words[index]
    let parameters = parsed.command.parameters
    guard index < parameters.count, word.origin == .bare || !word.valueParts.isEmpty, word.sign == nil,
      word.attachedOperator == nil,
      parameters[index].isKey || [.directory, .file].contains(parameters[index].kind),
      let offset = word.bytes.indices.first(where: { offset in
        word.bytes[offset].isOperatorSign && !word.valueParts.contains { $0.contains(offset) }
      })
    else { return nil }
    let sign = Character(Unicode.Scalar(word.bytes[offset]))
    let isFollowed = index + 1 < parsed.words.count
    let endsInOperator = word.bytes[offset...].allSatisfy { $0 == word.bytes[offset] }
    let next = parameters.dropFirst(index + 1).first
    // In `get /a|jq .port`, `.port` would be read as the end of a range. If the end has a `|` too, the range is real.
    let makesRange =
      sign == "|" && next?.isOptional == true && next?.isKey == true
      && !parsed.words.last!.bytes.contains(word.bytes[offset])
    let isPipeInFileName = parameters[index].kind == .file && sign == "|"
    guard isPipeInFileName || (isFollowed && (endsInOperator || makesRange)) else { return nil }
    return .badArguments(
      "the \(sign) in \(word.shown) would be text, and not a pipe or redirection",
      remedy: "add spaces around the \(sign), or quote the argument to keep it as typed",
      at: word)
  }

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
  /// False for most words without variables, which then need no further checks.
  var mayBeShellSyntax: Bool { beginsWithBacktick || attachedOperator != nil }

  /// True if the word begins with a backtick that is neither escaped nor in single quotes.
  fileprivate var beginsWithBacktick: Bool {
    guard bytes.first == UInt8(ascii: "`"), origin != .hereDocument else { return false }
    guard let source = quotedSource else { return isBare }
    return source.starts(with: "`".utf8) || source.starts(with: "\"`".utf8)
  }

  fileprivate var adviceToQuote: String {
    "to keep the text as typed, use \(origin == .hereDocument ? "<<'EOF'" : "single quotes")"
  }

  /// The error for a shell expansion that etch doesn't support: `$(date)`, `${name:-default}`.
  fileprivate var expansion: ShellError? {
    let parts = partsThatMayHaveExpansions
    if parts.contains(where: { $0.contains("$(") }) { return .commandSubstitution("$(…)", in: self) }
    return parts.contains { $0.contains(/\$\{#?\w+[-:=?+#%\/]/) } ? .variableModifier(in: self) : nil
  }

  /// Like ``expansion``, but accepts the syntax of other programs: `$(POD_IP)`, `$(params.url)`, `${PORT:8080}`.
  var expansionInDocument: ShellError? {
    let parts = partsThatMayHaveExpansions
    if parts.contains(where: { $0.contains(/\$\([a-z][a-z0-9_-]*[ )]/) }) {
      return .commandSubstitution("$(…)", in: self)
    }
    return parts.contains { $0.contains(/\$\{\w+:[-=?+]/) } ? .variableModifier(in: self) : nil
  }

  /// Spares most words the slow regular expressions.
  private var partsThatMayHaveExpansions: [String] {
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
    guard origin == .bare, endsBare, bytes.count > 1 else { return nil }
    let first = bytes[0]
    let greater = UInt8(ascii: ">")
    let mayHaveOperator =
      first == UInt8(ascii: "<") || first == greater || first == UInt8(ascii: "|") || bytes[1] == greater
    guard mayHaveOperator,  // Spares most words the slow regex.
      // Match `|`, `>`, `>>` or a `<` without a later `>` before a name or path, or else `1>`, `2>` or `&>`.
      let (_, sign) = text.prefixMatch(of: /(?:(<(?!.*>)|\||>>?)(?=[\w\/.~$&]))|[12&]>/)?.output
    else { return nil }
    return sign.map(String.init) ?? "2>"  // Also stands for `1>` and `&>`.
  }
}
