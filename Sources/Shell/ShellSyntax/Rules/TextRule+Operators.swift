import ShellLanguage
import SystemShell

// The rules for pipes and redirections.
extension TextRule {
  /// `[ $a > $b ]`, `put /a >`
  static func strayOperator(_ site: Site) -> ShellError? {
    guard let stray = site.command.strayOperator else { return nil }
    let sign = site.command.words[stray.index]
    let quoting = "if \(sign.text) is meant as text, quote it"
    let remedy: String
    switch stray.reason {
    case .lacksTarget: return .missingTarget(after: sign, remedy: quoting)
    case .followsDashes: remedy = "to pipe or redirect, run the program with `-- sh -c '…'`"
    case .isAmongLiteralWords: remedy = "to compare numbers, write `[ $a -lt $b ]` or -gt"
    }
    return .badArguments(
      "\(sign.text) cannot be a \(sign.sign == .pipe ? "pipe" : "redirection") here", remedy: "\(remedy); \(quoting)",
      at: sign)
  }

  private static let usualFilters: Set = [
    "awk", "cut", "grep", "head", "jq", "less", "more", "sed", "sort", "tail", "wc", "xargs",
  ]

  /// `get /a|jq .port`, `put /a< FILE`. Keys may contain `|`, `<` or `>`, so a key is refused only if an argument
  /// follows, and the key ends in the operator or would begin a range; or if it ends in a usual filter, as `/a|head` does.
  static func embeddedOperator(_ site: Site) -> ShellError? {
    func mayHaveOperator(_ word: Word) -> Bool {
      word.endsBare && (word.origin == .bare || word.mayHaveVariables) && word.bytes.contains(where: \.isOperatorSign)
        && word.expansions.isEmpty
        && word.sign == nil && word.attachedOperator == nil && !word.joinsCommands
    }
    guard site.command.arguments.contains(where: mayHaveOperator) else { return nil }
    let operands = site.parser.grammar.operands(of: site.command)
    for (index, operand) in operands.enumerated() where operand.kind != .other && operand.kind != .program {
      let word = operand.word
      guard mayHaveOperator(word), let offset = word.bytes.firstIndex(where: \.isOperatorSign) else { continue }
      let byte = word.bytes[offset]
      let sign = Character(Unicode.Scalar(byte))
      let next = operands[(index + 1)...].first
      let endsInOperator = word.bytes[offset...].allSatisfy { $0 == byte }
      // In `get /a|jq .port`, `.port` would be read as the end of a range. If the end has a `|` too, the range is real.
      let makesRange = sign == "|" && next?.kind == .optionalKey && operands.last?.word.bytes.contains(byte) == false
      let endsInFilter = usualFilters.contains(String(decoding: word.bytes[(offset + 1)...], as: UTF8.self))
      guard (sign == "|" && (operand.kind == .file || endsInFilter)) || (next != nil && endsInOperator) || makesRange
      else { continue }
      return .badArguments(
        "the \(sign) in \(word.shown) would be text, and not a pipe or redirection",
        remedy: "add spaces around the \(sign), or quote the argument to keep it as typed", at: word)
    }
    return nil
  }

  /// `! grep -q prod FILE || exit 1`, which Bash would negate.
  static func spacedNegation(_ site: Site) -> ShellError? {
    guard site.command.words[0].isKeyword("!"), let line = site.command.systemLine,
      line.text.utf8.first.map(RequestLine.isBlank) == true,
      !line.outline.outerSeparators.isDisjoint(with: ["&&", "||"])
    else { return nil }
    return .spacedNegation(at: site.command.words[0])
  }

  /// `!cd /tmp; ls | each …`, in which a Unix shell would pipe only the output of `ls`.
  static func listBeforeConsumer(_ site: Site) -> ShellError? {
    guard let consumer = site.consumer, consumer.followsList else { return nil }
    let output = site.command.redirections.output
    // In `get KEY | A && B | put KEY`, all programs work on the one value.
    if consumer.kind == .put, output != nil { return nil }
    let name = consumer.kind.rawValue
    return .badArguments(
      "only a single pipeline can give its output to `\(name)`",
      remedy: "to take the output of several programs, put them in parentheses, as in `!(A && B) | \(name) …`",
      at: output?.sign ?? site.command.words.last)
  }

  /// `get /a | put /b | cat`, `get /a | put /b|cat`
  static func textAfterPut(_ site: Site) -> ShellError? {
    guard let consumer = site.consumer, consumer.kind == .put else { return nil }
    guard let word = consumer.statement.words.first(where: { $0.sign != nil || $0.hasUnquotedPipe }) else { return nil }
    return .badArguments(
      "a pipe or redirection cannot follow ` | put KEY`",
      remedy: "end the line after the key and its flags; for the system's `put`, write `env put`", at: word)
  }

  /// A background job may only write to a plain file name, because etch opens that file without a system shell.
  static func backgroundRedirection(_ site: Site) -> ShellError? {
    if let consumer = site.consumer, site.isBackground || consumer.statement.isBackground {
      return .badArguments(
        "`\(consumer.kind.rawValue)` cannot run in the background", remedy: "remove the trailing &",
        at: consumer.statement.words.first)
    }
    let redirections = site.command.redirections
    guard site.isBackground, let sign = redirections.firstOperator else { return nil }
    guard redirections.input == nil, let output = redirections.output, output.kind != .pipe, output.words.count == 1,
      !output.words.contains(where: { $0.origin == .bare && $0.text.contains(where: "`(*?;|&".contains) })
    else {
      var remedy = "remove the trailing &; a job can only write to a file, as in `watch KEY > FILE &`"
      let filter = redirections.output?.words.flatMap { $0.text.lowercased().split { !$0.isLetter } } ?? []
      if site.command.words.first?.text == "watch", filter.contains(where: { ["del", "delete", "put"].contains($0) }) {
        remedy = "replace the pipe with `--only delete` or `--only put`, or remove the trailing &"
      }
      return .badArguments(
        "a command with a pipe or redirection cannot run in the background", remedy: remedy, at: sign)
    }
    // Refuse expansions such as `$(date)`. `$'…'` is allowed, because it is only a form of quoting.
    let hasExpansion = BashText(output.words).expansions.contains { !$0.hasPrefix("$'") }
    guard hasExpansion || output.words.contains(where: { !$0.expansions.isEmpty }) else { return nil }
    return .badArguments(
      "the file name of a background job can expand only ~ and $NAME",
      remedy: "compute the name first, as in `day=$(date +%F)`, and then use $day", at: output.words.first)
  }

  /// `put /a < A B`, `put /a > LOG < FILE`
  static func malformedRedirection(_ site: Site) -> ShellError? {
    if let input = site.command.redirections.input {
      if input.file == nil { return .missingTarget(after: input.sign) }
      if let extra = input.surplus.first { return .badArguments("only one file can follow <", at: extra) }
    }
    guard let output = site.command.redirections.output else { return nil }
    if output.text.words.trimmed.isEmpty { return .missingTarget(after: output.sign) }
    if output.kind != .pipe, let input = output.words.first(where: { $0.sign == .read }) {
      return .badArguments(
        "the input redirection (<) must come before the output redirection (\(output.sign.text))", at: input)
    }
    if output.kind != .pipe, output.words.count > 1, output.line.hasWordAfterFile {
      return .badArguments(
        "only one file can follow \(output.sign.text)",
        remedy: "put the command's arguments before the \(output.sign.text)", at: output.sign)
    }
    // The lines of a here-document are kept only for the statement's first operator, and not in an alias.
    guard output.text.rest.isEmpty, let document = output.words.first(where: { $0.origin == .hereDocument }) else {
      return nil
    }
    return .badArguments(
      "a here-document cannot be used in this pipeline", remedy: "put the text in a file instead", at: document)
  }

  /// After a pipe, these can only mean the system's programs.
  private static let filters: Set = ["grep", "diff", "tree"]

  /// An etch command in the text for the system shell. In `get k > f && rm k`, `rm` would delete a file.
  static func misplacedCommand(_ site: Site) -> ShellError? {
    guard let output = site.command.redirections.output else { return nil }
    let line = output.line
    for command in line.commands {
      guard let name = command.ambiguousName else { continue }
      let isPiped = command.separator.isEmpty || command.separator == "|"  // The first program reads etch's pipe.
      if isPiped, filters.contains(name) { continue }
      guard isPiped ? site.parser.grammar.beginsCommand(name) : site.parser.beginsCommand(name) else { continue }
      var advice = "write etch's command on its own line, or after `if PIPELINE; then`"
      // On a line of its own, a command that was meant for a failure would run after a success.
      if line.outline.outerSeparators.contains("||") {
        advice = "write `if PIPELINE; then ON_SUCCESS; else ON_FAILURE; fi`"
      }
      if isPiped || line.outline.tokens.contains(where: { ["xargs", "while", "for"].contains($0.bareWord) }) {
        advice = Consumer.advice(for: name)
      }
      let prefix = SystemLine.stateBuiltins.contains(name) ? "command" : "env"  // `env` can't run a builtin.
      return .badArguments(
        "the line was not run, because etch's `\(name)` cannot follow a pipe or redirection",
        cause: "everything after | or > goes to the system shell",
        remedy: "\(advice); for the system's `\(name)`, write `\(prefix) \(name)`", at: output.sign)
    }
    return nil
  }
}

extension SystemCommand {
  /// These mean the same in etch and in the system shell, or are what a line for that shell needs.
  private static let sharedBuiltins: Set = [
    "echo", "sleep", "clear", "exit", "export", "cd", "pwd", "true", "false", "test", "[",
  ]

  /// The program's name; nil if it can't have been meant for a command of etch.
  var ambiguousName: String? {
    guard let name = nestedCalls.last?.first?.bareWord, !Self.sharedBuiltins.contains(name),
      !nestedCalls.contains(where: { ["env", "command"].contains($0.first?.programName) })
    else { return nil }
    return name
  }
}

extension Consumer {
  /// The remedy for an etch command that the system shell would run.
  package static func advice(for name: String) -> String {
    let loop = "to run `\(name)` for each item, end the line with ` | each NAME \(name) …`"
    return switch name {
    case "put", "set": "to store the output, end the line with ` | put KEY`; \(loop)"
    case "import": "end the pipeline with `> FILE`, and then run `import FILE`"
    case "each": "write ` | each NAME COMMAND` after a single pipeline, outside parentheses"
    default: loop
    }
  }
}

extension ShellError {
  static func spacedNegation(at word: Word) -> ShellError {
    .badArguments(
      "here, a ! with a space could negate a command or run a program",
      remedy: "to negate, write `if ! COMMAND; then …; fi`; to run a program, remove the space", at: word)
  }

  fileprivate static func missingTarget(after sign: Word, remedy: String? = nil) -> ShellError {
    .badArguments("\(sign.text) needs a \(sign.sign == .pipe ? "program" : "file") after it", remedy: remedy, at: sign)
  }
}
