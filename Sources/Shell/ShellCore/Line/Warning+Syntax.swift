import Platform
import ShellLanguage

extension Warning {
  /// A warning about syntax that means something different in etch than in a Unix shell. By default a script still runs
  /// the line, because it may rely on the result.
  package static func syntax(_ message: String, remedy: String?, at word: Word?, refusal: Refusal = .strictOrTyped)
    -> Warning
  {
    Warning(message, remedy: remedy, at: word, refusal: refusal, repetition: .limited)
  }
}

extension Session {
  /// Expands the variables in a word that a command has read as input. Outside strict mode, only warns about them.
  package func expandingVariables(in word: Word) throws(ShellError) -> Word {
    var word = word
    if settings.isStrict {
      word.enableTemplateVariables()
      try variables.replace(in: &word, keepingJSON: true)
    } else if let warning = Warning(unexpandedVariableIn: word, variables, isSecret: true) {
      try warn(warning)
    }
    return word
  }
}

extension LineReader {
  /// Checks a word before its variables are replaced.
  ///
  /// - Parameter command: nil if the word may be a command's name.
  mutating func lint(wordAt index: Int, of command: Command?) {
    if let warning = shellSyntaxWarning(forWordAt: index, of: command) { return warnings.append(warning) }
    let word = words[index]
    // Warn if a variable supplies the name of a command or flag, as in `$command /a` and `--$flag`.
    guard variables.areInUse, index == 0 || word.looksLikeFlag, let start = word.references.first?.place.lowerBound
    else { return }
    let isFlag =
      word.looksLikeFlag && !word.bytes[..<start].contains(UInt8(ascii: "=")) && command?.readsFlags != false
      && !words[..<index].contains { $0.text == "--" }
    if index == 0 {
      warnings.append(
        .syntax("the command name comes from a variable", remedy: "write the command name literally", at: word))
    } else if isFlag {
      let remedy = "write the flag name literally; if the argument is a key or value, put -- before it"
      warnings.append(.syntax("the flag name comes from a variable", remedy: remedy, at: word))
    }
  }

  private func shellSyntaxWarning(forWordAt index: Int, of command: Command?) -> Warning? {
    let word = words[index]
    var isSecret: Bool {
      SecretFinder(table: table).secrets(in: words.map { Word($0.bytes) }).contains { $0.index == index }
    }
    let isComparison = index > 0 && words[index - 1].bytes.last == UInt8(ascii: ")")  // As in `mod(/a) >3`.
    let takesNodeGroups = command?.parameters.contains { $0.kind == .nodeGroups } == true
    if !isComparison, !takesNodeGroups, let warning = Warning(attachedOperatorIn: word, isSecret: isSecret) {
      return warning
    }
    if let warning = Warning(expansionIn: word) { return warning }
    if settings.isStrict { return nil }
    return Warning(unexpandedVariableIn: word, variables, isSecret: isSecret)
  }

  /// Checks a command as a whole.
  mutating func lint(_ parsed: CommandTable.Parsed, _ words: ArraySlice<Word>) {
    guard let first = words.first, let last = words.last, !first.isFromCommandLine else { return }
    // Warn about a trailing semicolon, except in a transaction, where it ends a request.
    if last.endsInSemicolon, parsed.command.readsFlags, parsed.command.syntax != .requests {
      let word = SecretMask(Array(words), table: table, showsValues: settings.showsSecrets).applied(to: last.shown)
      warnings.append(
        .syntax(
          "the semicolon in \(word) is treated as part of the argument; commands do not need a trailing semicolon",
          remedy: nil, at: last, refusal: parsed.effects.writes ? .strictOrTyped : .strict))
    }
    for (index, word) in parsed.words.enumerated() where word.endsBare && parsed.command.syntax != .literal {
      if let warning = Warning(embeddedOperatorIn: parsed, at: index) { warnings.append(warning) }
    }
    if words.count == 2, first.bytes.elementsEqual("export".utf8), last.origin != .variable,
      last.text.prefixMatch(of: /[A-Z_][A-Z0-9_]*=/) != nil
    {
      warnings.append(
        .syntax(
          "`export` exports the keys under a prefix; it does not set environment variables",
          remedy: "use `connect ENDPOINTS` to switch clusters, or `let NAME = echo VALUE` to set a variable", at: first)
      )
    }
  }
}

extension Warning {
  /// A warning for an operator without a space after it: `<file`, `|jq`, `2>/dev/null`.
  fileprivate init?(attachedOperatorIn word: Word, isSecret: @autoclosure () -> Bool) {
    guard let sign = word.attachedOperator else { return nil }
    let isSupported = Statement.Tail.Operator(rawValue: sign) != nil
    let fix = isSupported ? "add a space after the \(sign)" : "redirect the whole etch command in your system shell"
    self = .syntax(
      """
      \(isSecret() ? "this argument" : word.shown) is treated as text, not as a \
      \(sign == "|" ? "pipe" : "redirection")
      """,
      remedy: "\(fix), or quote the argument to keep it as typed", at: word)
  }

  /// A warning for an operator inside a name: `get /a|jq .port`, `put /a< FILE`. Keys may contain `|`, `<` or `>`, so
  /// a key gets the warning only if an argument follows, and the key ends in the operator or would begin a range.
  fileprivate init?(embeddedOperatorIn parsed: CommandTable.Parsed, at index: Int) {
    let word = parsed.words[index]
    let parameters = parsed.command.parameters
    guard index < parameters.count, word.origin == .bare || !word.valueParts.isEmpty, word.sign == nil,
      word.attachedOperator == nil,
      parameters[index].isKey || [.directory, .file].contains(parameters[index].kind),
      let offset = word.bytes.indices.first(where: { offset in
        "|<>".utf8.contains(word.bytes[offset]) && !word.valueParts.contains { $0.contains(offset) }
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
    self = .syntax(
      "the \(sign) in \(word.shown) is treated as text, not as a pipe or redirection",
      remedy: "add spaces around the \(sign), or quote the argument to keep it as typed",
      at: word)
  }

  /// A warning for a shell expansion that etch doesn't support: `$(date)`, `${name:-default}`.
  fileprivate init?(expansionIn word: Word) {
    let quotingAdvice = "to keep the text as typed, use single quotes"
    let suspects = word.variableParts.filter { Self.mayHaveExpansion(word.bytes[$0]) }  // Spares most the slow regex.
    let parts = suspects.map { String(decoding: word.bytes[$0], as: UTF8.self) }
    if parts.contains(where: { $0.contains("$(") }) {
      self = .syntax(
        "command substitution with $(…) is not supported",
        remedy: "save the output with `let NAME = !PROGRAM`, then use $NAME; \(quotingAdvice)", at: word)
    } else if parts.contains(where: { $0.contains(/\$\{#?\w+[-:=?+#%\/]/) }) {
      self = .syntax(
        "${…} supports only a variable name, not shell modifiers such as ${NAME:-default}",
        remedy: "evaluate the expression with `let NAME = !echo \"${…}\"`, then use $NAME; \(quotingAdvice)", at: word)
    } else {
      return nil
    }
  }

  /// False if the text has no `$(`, and each `${` is followed by a plain name and `}`.
  private static func mayHaveExpansion(_ text: ArraySlice<UInt8>) -> Bool {
    text.indices.dropLast().contains { index in
      guard text[index] == UInt8(ascii: "$") else { return false }
      guard text[index + 1] == UInt8(ascii: "{") else { return text[index + 1] == UInt8(ascii: "(") }
      return !Word.isVariableName(text[(index + 2)...].prefix { $0 != UInt8(ascii: "}") })
    }
  }

  /// A warning for a `$NAME` that is not expanded outside strict mode.
  fileprivate init?(unexpandedVariableIn word: Word, _ variables: Variables, isSecret: @autoclosure () -> Bool) {
    if word.template == .jsonWithBareVariables || (word.template == nil && variables.areInUse) { return nil }
    var opened = word
    opened.enableTemplateVariables()
    let known = variables.values
    let definedName = opened.references.map(\.name).first { known[$0] != nil || getenv($0) != nil }
    if word.template != nil {
      // In JSON or a here-document, warn only about a defined variable, because such texts have their own uses for `$`.
      guard let name = definedName else { return nil }
      let quotingAdvice = word.origin == .hereDocument ? "<<'EOF'" : "single quotes"
      let flags = known[name] == nil ? "--strict -v \(name)" : ":set strict on"
      self = .syntax(
        "$\(name) is not expanded here because strict mode is off",
        remedy: "to expand the variable, use `\(flags)`; to keep the text as typed, use \(quotingAdvice)", at: word)
      return
    }
    guard let first = opened.references.first?.name else { return nil }
    // In a secret, show a placeholder for an undefined name, which may be part of the password.
    let name = definedName ?? (isSecret() ? "NAME" : first)
    self = .syntax(
      "$\(name) is not expanded, because etch expands variables only after one is set with `let` or -v",
      remedy:
        """
        start etch with `-v \(name)\(definedName == nil ? "=VALUE" : "")`; to keep the text as typed, use single \
        quotes
        """,
      at: word)
  }
}

extension Word {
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
