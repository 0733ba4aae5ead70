import Platform
import ShellFlags
import ShellLanguage
import ShellSyntax
import SystemShell

/// Checks that etch interprets a pasted command line the same way as Bash, and throws a ``Difference`` otherwise.
///
/// Two kinds of differences are accepted, because the author's intent is clear:
///
/// - Lines that would fail in Bash: `value(/a) = 1`, or `put /a "$N"` with N=-Xmx2g.
/// - Values that Bash would alter, and that etch stores whole: `{"a": 1}`, or `put /a $N` with N='a b'.
struct BashAgreement {
  /// Cached, because a regex is slow to build.
  private nonisolated(unsafe) static let streamRedirection = /[12&]?>(\/dev\/null|&[12])/

  struct Difference: Error {
    /// Names the syntax without quoting the line, which may contain a password.
    let syntax: String
    let word: Word
    /// True if Bash could turn the word into flags: for backticks, and for a variable that contains flags.
    var mayHideFlags = false
    /// How to correct the line. It is set if the line would not do what its author meant even in Bash.
    var remedy: String?

    fileprivate static func unquotedJSON(_ word: Word) -> Difference {
      Difference(syntax: "JSON outside quotes", word: word, remedy: "put the JSON in single quotes")
    }

    fileprivate static func flagInVariable(_ word: Word) -> Difference {
      Difference(syntax: "a flag in a variable", word: word, mayHideFlags: true)
    }
  }

  let variables: Variables

  /// - Parameter line: the command without the name of its program.
  func check(_ line: Line) throws(Difference) {
    let parsed = try? line.command.get().layers.last
    let usesEtchSyntax = parsed?.hasUnquotedComparison == true && line.call.hasOnlyArguments
    var statement = line.statement
    statement.words = statement.words.joiningNullDevices()
    let hasStreams = !line.call.innermost.first.streams.isEmpty
    if hasStreams {
      statement.words.removeAll { $0.isBare && $0.text.wholeMatch(of: Self.streamRedirection) != nil }
    }
    let words = usesEtchSyntax ? statement.words : statement.commandWords
    for word in words where !word.isPlainLiteral {
      if word.origin == .hereDocument {
        try check(hereDocument: word, of: parsed)
      } else if word.isUnquotedJSON {
        if let command = BashText([word]).expansions.first(where: Self.isCommand) {
          throw Self.difference(for: command, in: word)
        }
      } else {
        try Self.checkIsOneWord(word, allowing: usesEtchSyntax ? word.comparisonSigns : "()")
        try check(word, of: parsed)
      }
    }
    if !usesEtchSyntax { try checkTail(of: statement) }
  }

  private func checkTail(of statement: Statement) throws(Difference) {
    if let file = statement.redirections.input?.file {
      try Self.checkIsOneWord(file)
      try check(file, of: nil)
    }
    if let tail = PastedTail(of: statement), let syntax = tail.unsupportedSyntax {
      throw Difference(syntax: "\(syntax) after a pipe or redirection", word: tail.sign)
    }
  }

  /// Throws if Bash would split the value of an expansion, drop it, or take it for a flag or a pattern.
  static func check(_ expanded: [Word.Insertion], in word: Word) throws(ShellError) {
    for (insertion, place) in zip(expanded, word.expansions) where !place.isQuoted {
      let value = insertion.value.bytes
      let isFlag = place.range.lowerBound == 0 && value.first == UInt8(ascii: "-")
      let isDropped = value.isEmpty && place.range == word.bytes.indices
      guard isFlag || isDropped || value.contains(where: { isBlank($0) || Word.isWildcard($0) }) else { continue }
      throw .badArguments(
        "etch cannot run this line as Bash would",
        cause: "an unquoted expansion is empty, begins with -, or has spaces or wildcards",
        remedy: "put it in double quotes, and write each flag literally", at: word)
    }
  }

  /// Checks only that Bash would see one word. That is enough for a value that etch ignores or merely compares.
  static func checkIsOneWord(_ word: Word, allowing signs: String = "") throws(Difference) {
    if word.isPlainLiteral { return }
    let text = BashText([word])
    if let expansion = text.expansions.last, !text.isComplete { throw difference(for: expansion, in: word) }
    guard let start = text.unquoted.firstIndex(where: { !isWordCharacter($0) && !signs.utf8.contains($0) }) else {
      return
    }
    let sign = String(decoding: text.unquoted[start...].prefix { !isWordCharacter($0) }.prefix(3), as: UTF8.self)
    if sign.contains(where: \.isWhitespace) { throw .unquotedJSON(word) }
    throw Difference(syntax: "an unquoted `\(sign)` in this place", word: word)
  }

  /// False for the metacharacters, which Bash's manual defines as those that separate words.
  private static func isWordCharacter(_ byte: UInt8) -> Bool { !" \t\n|&;()<>".utf8.contains(byte) }

  private static func difference(for expansion: String, in word: Word) -> Difference {
    Difference(
      syntax: isCommand(expansion) ? "command substitution" : "this kind of $ expansion", word: word,
      mayHideFlags: expansion.hasPrefix("`"))
  }

  private static func isCommand(_ expansion: String) -> Bool { expansion.hasPrefix("`") || expansion.hasPrefix("$(") }

  /// - Parameter parsed: nil if the word is not an argument of a valid command.
  private func check(_ word: Word, of parsed: CommandTable.Parsed?) throws(Difference) {
    func refuse(_ syntax: String) -> Difference { Difference(syntax: syntax, word: word) }
    let text = BashText([word])
    if let unsupported = text.expansions.first(where: { !$0.hasPrefix("$'") }) {  // etch supports `$'…'` quoting.
      throw Self.difference(for: unsupported, in: word)
    }
    if word.bytes.contains(0) { throw refuse("a NUL byte in an argument") }
    if word.beginsWithQuotedJSON { throw .unquotedJSON(word) }
    if text.hasBraceExpansion { throw refuse("brace expansion") }

    let argumentIndex = parsed?.words.firstIndex { $0.hasPosition(of: word) }
    // etch expands `~/` only in the name of a file.
    if let parsed, text.hasTildeExpansion, !parsed.isFileInHomeDirectory(word) { throw refuse("`~` in this place") }

    // A value with variables has more lenient rules, unless it has an unquoted wildcard or the command has `< FILE`.
    if let parsed, let argumentIndex, parsed.command.parameter(at: argumentIndex).kind == .value,
      !text.variables.isEmpty, parsed.redirection?.input == nil, !text.unquoted.contains(where: Word.isWildcard)
    {
      return try check(value: word, text, at: argumentIndex, of: parsed)
    }
    let value = try expanded(word)
    var isBeforeDashes = parsed == nil  // Without a parsed command, any word could be read as a flag.
    if let parsed, let argumentIndex { isBeforeDashes = argumentIndex < parsed.leadingWordCount }
    let becomesFlag = value.origin == .variable && Word(value.bytes).looksLikeFlag && isBeforeDashes
    let unquotedValues = unquotedValues(in: text)
    let containsFlag = unquotedValues.contains(where: Self.isBlank) && unquotedValues.contains(" --".utf8)
    if becomesFlag || containsFlag { throw .flagInVariable(word) }
    if var difference = splitting(of: word, text, into: value) {
      if let parsed, let argumentIndex, parsed.command.parameter(at: argumentIndex).kind == .value {
        difference.remedy = nil  // The remedy for a wildcard is about keys, and doesn't fit a value.
      }
      throw difference
    }
  }

  /// Checks a value with variables. It may have unquoted spaces, since an error could stop a script halfway.
  private func check(
    value word: Word, _ text: BashText, at argumentIndex: Int, of parsed: CommandTable.Parsed
  ) throws(Difference) {
    guard let value = try? expanded(word) else { return }
    let isSplit = unquotedValues(in: text).contains(where: Self.isBlank)
    let pieces = isSplit ? value.bytes.split(whereSeparator: Self.isBlank) : [value.bytes[...]]
    let reader = FlagReader(flags: parsed.command.flags + GlobalFlags.all, commandName: nil)
    if argumentIndex < parsed.leadingWordCount, pieces.contains(where: { reader.lastFlag(in: Word(Array($0))) != nil })
    {
      throw .flagInVariable(word)
    }
    // Refuse an unquoted empty value: Bash would drop it and etcdctl would fail, but etch would overwrite the key.
    if value.bytes.isEmpty, var difference = splitting(of: word, text, into: value) {
      difference.remedy = "give the variable a value, or put it in double quotes to store an empty one"
      throw difference
    }
  }

  /// Why Bash would not pass the value on as one argument; nil if it would.
  private func splitting(of word: Word, _ text: BashText, into value: Word) -> Difference? {
    let unquotedValues = unquotedValues(in: text)
    if unquotedValues.contains(where: Self.isBlank) || (value.bytes.isEmpty && word.origin == .bare) {
      return Difference(syntax: "an unquoted variable that is empty or contains spaces", word: word)
    }
    // Bash leaves a pattern as it is if no file matches.
    guard (text.unquoted + unquotedValues).contains(where: Word.isWildcard),
      SystemCalls.paths(matching: value.text).contains(where: { $0 != value.text })
    else { return nil }
    return Difference(
      syntax: "an unquoted wildcard that matches local files", word: word,
      remedy: "select keys with --prefix, or put the word in quotes")
  }

  private func unquotedValues(in text: BashText) -> [UInt8] {
    text.variables.filter { !$0.isQuoted }.flatMap { variables.value(of: $0.name)?.bytes ?? [] }
  }

  private static func isBlank(_ byte: UInt8) -> Bool { " \t\n".utf8.contains(byte) }

  private func check(hereDocument word: Word, of parsed: CommandTable.Parsed?) throws(Difference) {
    // A here-document must be the command's only input: not empty, and the last word after all required arguments.
    // Otherwise etch could take it for the end of a key range.
    if var withoutDocument = parsed {
      let isLast = withoutDocument.words.popLast()?.hasPosition(of: word) == true
      guard isLast, withoutDocument.words.count >= withoutDocument.command.minimumWords,
        withoutDocument.effects.contains(.readsInput),
        withoutDocument.redirection?.input == nil, !word.bytes.isEmpty
      else { throw Difference(syntax: "a here-document that gives the command no input", word: word) }
    }
    if word.quotedSource != nil { return }  // Neither shell expands anything after `<<'EOF'`.
    let text = BashText(word.bytes, isHereDocument: true)
    if let expansion = text.expansions.first { throw Self.difference(for: expansion, in: word) }
    guard text.escaped.isDisjoint(with: "`\\\n".utf8) else {  // Bash would remove these backslashes.
      throw Difference(syntax: "this backslash in a here-document", word: word)
    }
    // The prompt would store the name, and `txn` would notice it only when the line runs.
    if parsed != nil, text.variables.contains(where: { variables.values[$0.name] == nil }) {
      throw Difference(
        syntax: "a variable that is not set", word: word,
        remedy: "set the variable with `NAME=VALUE` or `-v NAME=VALUE`; \(word.adviceToKeepDollars)")
    }
    let value = try expanded(word)
    guard parsed?.command.syntax == .requests else { return }
    // etch splits the requests into words before expanding variables, but Bash expands first. Both orders must agree.
    func words(in text: [UInt8]) -> [Word] {
      text.split(separator: UInt8(ascii: "\n")).flatMap {
        (try? RequestLine(Array($0), takesVariables: true).words()) ?? []
      }
    }
    guard words(in: word.bytes).map({ try? expanded($0).bytes }) == words(in: value.bytes).map(\.bytes) else {
      throw Difference(syntax: "a variable that changes the words of a transaction", word: word)
    }
  }

  /// Expands the word's variables, and throws if etch would escape a value for JSON, which Bash doesn't do. If a
  /// variable is not set, it stays in the word, and the parser reports the error.
  private func expanded(_ word: Word) throws(Difference) -> Word {
    var plain = word
    plain.enableTemplateVariables()
    var escaped = plain
    let json: JSONQuoting? = word.template != nil && plain.isJSONWithVariables ? .plain : nil
    try? variables.replace(in: &plain, readingEnvironment: word.template == nil)
    try? variables.replace(in: &escaped, readingEnvironment: word.template == nil, asJSON: json)
    if escaped.bytes != plain.bytes { throw Difference(syntax: "a variable that needs escapes in JSON", word: word) }
    return plain
  }
}

extension Word {
  /// True for a word such as `/app/port` or `'a b'`, which means the same in every shell and needs no further checks.
  fileprivate var isPlainLiteral: Bool {
    guard !mayHaveVariables, !bytes.isEmpty else { return false }
    guard let source = quotedSource else {
      return origin == .bare && bytes.allSatisfy { Word.isNameCharacter($0) || "/-.:=,+@%".utf8.contains($0) }
    }
    guard origin == .quoted, source.dropFirst().dropLast().elementsEqual(bytes), source.first == source.last else {
      return false
    }
    switch source.first {
    case UInt8(ascii: "'"): return !bytes.contains { $0 == 0 || $0 == UInt8(ascii: "'") }
    case UInt8(ascii: "\""): return !bytes.contains { "\0\"$`\\".utf8.contains($0) }
    default: return false
    }
  }

  /// The metacharacters that are allowed in this word of a line such as `txn if mod(/a) > 1 then put /a 1; del /b`.
  fileprivate var comparisonSigns: String {
    let hasComparisonOperator =
      ["<", ">", ">>"].contains(where: isKeyword) || text.contains(")>") || text.contains(")<")
    return hasComparisonOperator ? "()<>" : "();"
  }

  /// True for `{"a":1}`, of which Bash would remove the quotes.
  fileprivate var beginsWithQuotedJSON: Bool {
    guard let source = quotedSource, let quote = source.firstIndex(where: "\"'".utf8.contains) else { return false }
    return "{[".utf8.contains(source[0]) && bytes.starts(with: source[...quote])
  }
}

extension BashText {
  /// True for `~`, `~/a`, `~USER`, `~+`, `~-` and `~0`, also within a word that looks like an assignment.
  fileprivate var hasTildeExpansion: Bool {
    guard unquoted.contains(UInt8(ascii: "~")) else { return false }
    let paths = Word(unquoted).assignment?.value.bytes.split(separator: UInt8(ascii: ":")) ?? [unquoted[...]]
    return paths.contains { path in
      let name = String(decoding: path.dropFirst().prefix { !"/:".utf8.contains($0) }, as: UTF8.self)
      return path.first == UInt8(ascii: "~") && (name.allSatisfy("+-0".contains) || getpwnam(name) != nil)
    }
  }
}

extension CommandTable.Parsed {
  /// True if the line has an unquoted `mod(/a)` or similar. Bash rejects that, so the line must use etch's syntax.
  fileprivate var hasUnquotedComparison: Bool {
    [.comparisons, .requests].contains(command.syntax)
      && words.prefix(2).contains {
        $0.origin != .hereDocument
          && BashText($0.quotedSource ?? $0.bytes, isHereDocument: false).unquoted.contains(UInt8(ascii: "("))
      }
  }

  fileprivate func isFileInHomeDirectory(_ word: Word) -> Bool {
    let arguments = words.indices.filter { command.parameter(at: $0).kind == .file }.map { words[$0] }
    let files = arguments + command.flags.filter { $0.kind == .file }.compactMap(flags.word)
    return (word.text + "/").hasPrefix("~/") && files.contains { $0.hasPosition(of: word) }
  }
}
