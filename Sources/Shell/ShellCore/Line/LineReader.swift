import EtcdAPI
import ShellFlags
import ShellLanguage

/// Reads a statement from left to right: aliases, variables, wrappers (commands such as `time` that take an inner
/// command), the command's arguments, and the operator that begins a pipe or redirection.
struct LineReader {
  let table: CommandTable
  let settings: Settings
  /// Nil if the variables are not known, so that each `$NAME` stays as it is.
  let expander: VariableExpander?
  private(set) var statement: Statement
  private(set) var words: [Word]
  /// The number of leading words whose variables have been replaced.
  private var expandedCount = 0
  private var aliasEnd = 0  // The position after the words that came from an alias.
  private(set) var tailWordCount: Int?  // The number of words from the operator on; nil until it is known.
  private(set) var assignedName: String?
  var isVariableMissing = false
  var mistake: ShellError?  // See `Line.mistake`.
  var refusedOperator: Word?
  /// True for the command after `each NAME`.
  var isInLoop = false

  /// Wrappers are parsed recursively, so unlimited nesting could overflow the stack.
  private static let depthLimit = 64
  /// The number of words between `let` and its command: `NAME` and `=`.
  static let assignmentWordCount = 2

  init(_ statement: Statement, _ table: CommandTable, _ settings: Settings, _ expander: VariableExpander?) {
    self.statement = statement
    self.table = table
    self.settings = settings
    self.expander = expander
    words = statement.words
  }

  mutating func command(from start: Int, depth: Int = 0) throws(ShellError) -> CommandTable.Parsed {
    guard start < words.count else { throw .noCommand }
    guard depth < Self.depthLimit else {
      throw .badArguments("commands cannot be nested more than \(Self.depthLimit) levels deep", at: words[start])
    }
    let argumentCount = words.count - start - 1
    let alias = try expandAlias(at: start)
    var parsed = try expandedCommand(from: start, depth: depth)
    if let alias {
      // Record the command as it was typed with the alias, but without the wrappers before it.
      var aliasUse = Statement(words: [alias] + words.suffix(argumentCount), tail: statement.tail)
      let wrapperWordCount = statement.words.count - aliasUse.words.count
      aliasUse.tail?.index -= wrapperWordCount
      parsed.aliasUse = aliasUse
    }
    return parsed
  }

  /// Replaces an alias by its definition, and returns the alias. Nil if the word is not an alias.
  private mutating func expandAlias(at index: Int) throws(ShellError) -> Word? {
    if index > 0 { try expandVariables(upTo: index + 1, for: nil) }
    guard !settings.aliases.isEmpty, settings.aliases[words[index].text] != nil else { return nil }
    let alias = words[index]
    let definition = settings.expanded([alias])
    words.replaceSubrange(index...index, with: definition)
    aliasEnd = max(aliasEnd, index + 1) + definition.count - 1
    expandedCount = index  // The definition may contain variables.
    return alias
  }

  /// Reads a command's name, and any flags before it, from the start of a range of words.
  private mutating func readHead(in range: Range<Int>) throws(ShellError) -> CommandTable.Head {
    let start = range.lowerBound
    var end = start
    // Expand one word at a time until the name is complete, because the command decides how its arguments expand.
    repeat {
      end += 1
      try expandVariables(upTo: end, for: nil)
    } while end < range.upperBound && words[end].sign == nil && !table.endsInName(words[start..<end])
    // Unless the first word is the whole name, pass every word up to the operator, and let the table find the name.
    if end > start + 1 { end = min(nextOperator(from: end), range.upperBound) }
    return try table.head(of: words[start..<end])
  }

  private mutating func expandedCommand(from start: Int, depth: Int) throws(ShellError) -> CommandTable.Parsed {
    let head = try readHead(in: start..<words.count)
    let command = head.parsed.command
    if command.syntax == .loop { throw .loopWithoutList(at: head.first) }
    if command.syntax.takesCommand, let innerStart = try innerStart(after: head) {
      if command.syntax == .assignment { try readAssignment(words[head.end..<nextOperator(from: head.end)]) }
      return try wrapper(head, around: innerStart, depth: depth)
    }

    let end = operatorIndex(after: head)
    tailWordCount = words.count - end
    if end < words.count || command.runsSystemLine, let text = try loopText(after: head, operatorAt: end) {
      return try loop(text, over: head, from: start)
    }
    return try simpleCommand(head, from: start, operatorAt: end)
  }

  /// Reads a command that runs no other one, with its pipe or redirection.
  private mutating func simpleCommand(_ head: CommandTable.Head, from start: Int, operatorAt end: Int)
    throws(ShellError)
    -> CommandTable.Parsed
  {
    let command = head.parsed.command
    if command.syntax != .definition { try expandVariables(upTo: end, for: command) }
    var parsed = try table.parse(words[head.end..<end], after: head)
    if mistake == nil { mistake = mistake(in: parsed, words[start..<end]) }
    if end < words.count { parsed.redirection = try redirection(at: end) }
    if mistake == nil { mistake = mistypedVariable(forProgramsOf: parsed) ?? unquotedItem(forProgramsOf: parsed) }
    try checkSeparators(in: parsed, words[start..<end])
    return parsed
  }

  /// Reads `SOURCE | each NAME COMMAND` as `each`, with the source as its inner command.
  private mutating func loop(_ text: LoopText, over head: CommandTable.Head, from start: Int) throws(ShellError)
    -> CommandTable.Parsed
  {
    // Read the source as if the line ended before `| each`.
    let whole = (statement: statement, words: words)
    defer {
      statement = whole.statement
      words.replaceSubrange(text.wordIndex..., with: whole.words[text.wordIndex...])
    }
    let isSystemLine = head.parsed.command.runsSystemLine
    statement = text.source(in: words, isSystemLine: isSystemLine)
    words = statement.words
    let source = try simpleCommand(head, from: start, operatorAt: isSystemLine ? words.count : text.wordIndex)
    if let mistake { throw mistake }
    return try loop(text, over: source, at: head.first, isBackground: whole.statement.isBackground)
  }

  // MARK: Wrappers

  /// Follows aliases and wrappers as ``command(from:depth:)`` does, but without validating any arguments.
  ///
  /// - Parameter entersDefinitions: whether the command in `alias NAME COMMAND` counts as a command.
  mutating func roleOfLastWord(entersDefinitions: Bool) throws(ShellError) -> WordRole {
    var start = 0
    for _ in 0..<Self.depthLimit {
      if start == words.count - 1 { return .command }
      _ = try expandAlias(at: start)
      let last = words.count - 1
      let first = words[start]
      // Detect an unknown command here, because the error that `readHead` builds is too slow for every keystroke.
      guard first.looksLikeFlag || table.beginsCommand(first.text) else { return .unknown }
      let family = table.family(table.canonicalFirstWord(first.text))
      if start + 1 == last, !family.isEmpty { return .subcommand(family: family) }

      let head = try readHead(in: start..<last)
      let command = head.parsed.command
      guard entersDefinitions || command.syntax != .definition, let inner = try innerStart(after: head), inner <= last
      else { return .argument(of: command, after: head.earlyFlags + words[head.end..<last]) }
      start = inner
    }
    return .unknown
  }

  /// The position at which a wrapper's inner command begins; nil if the line has none.
  ///
  /// For an incomplete assignment, the position is past the last word.
  private mutating func innerStart(after head: CommandTable.Head) throws(ShellError) -> Int? {
    let command = head.parsed.command
    let arguments = head.end..<nextOperator(from: head.end)
    if arguments.isEmpty { return nil }
    switch command.syntax {
    case .comparisons: return innerStart(afterFlagIn: arguments, of: command)
    case .assignment: return try innerStart(afterAssignmentIn: arguments, of: command)
    case .wrapper, .quotation, .definition, .loop: return try innerStart(afterParametersIn: arguments, of: command)
    case .usual, .programAfterDashes, .requests, .literal: return nil
    }
  }

  /// `assert --fails COMMAND`
  private func innerStart(afterFlagIn arguments: Range<Int>, of command: Command) -> Int? {
    for position in arguments {
      guard let count = command.wordCount(ofFlagBeforeCommand: words[position]) else { continue }
      return arguments.contains(position + count) ? position + count : nil
    }
    return nil
  }

  /// `let NAME = COMMAND`
  private mutating func innerStart(afterAssignmentIn arguments: Range<Int>, of command: Command) throws(ShellError)
    -> Int?
  {
    let name = arguments.lowerBound
    try expandVariables(upTo: name + 1, for: command)
    let isNameOnly = arguments.count == 1 && !words[name].bytes.contains(UInt8(ascii: "="))
    return isNameOnly ? nil : name + Self.assignmentWordCount
  }

  /// `repeat COUNT [PAUSE] COMMAND`
  private mutating func innerStart(afterParametersIn arguments: Range<Int>, of command: Command) throws(ShellError)
    -> Int?
  {
    var parameter = 0
    for position in arguments {
      if command.parameters[parameter].kind == .command { return position }
      // Expand the word first, because its value decides whether an optional parameter was omitted.
      try expandVariables(upTo: position + 1, for: command)
      parameter = command.parameterIndex(of: words[position], from: parameter)
      if command.parameters[parameter].kind == .command { return position }
      parameter += 1
    }
    return nil
  }

  /// Validates `NAME = COMMAND…`, and records the name.
  private mutating func readAssignment(_ words: ArraySlice<Word>) throws(ShellError) {
    let name = words[words.startIndex]
    let start = words.startIndex + Self.assignmentWordCount
    guard start < words.endIndex, words[start - 1].isKeyword("="), Word.isVariableName(name.bytes) else {
      throw .badArguments(
        "expected `let NAME = COMMAND`, with spaces around the =",
        remedy: "for example, `let id = lease grant 60` or `let port = echo 8080`", at: name)
    }
    assignedName = name.text
    try expandVariables(upTo: start + 1, for: nil)
    let first = self.words[start]
    if first.looksLikeFlag || table.beginsCommand(first.text) || settings.aliases[first.text] != nil { return }
    // In most shells a literal value follows the `=`, so that is probably what was meant.
    let value = words[start...].map { Quoting.quoted($0) }.joined(separator: " ")
    throw table.unknownCommand(first, assigning: value, to: name.text)
  }

  private mutating func wrapper(_ head: CommandTable.Head, around innerStart: Int, depth: Int) throws(ShellError)
    -> CommandTable.Parsed
  {
    try expandVariables(upTo: innerStart, for: head.parsed.command)
    // Parse the wrapper with the inner command's first word as a placeholder, as an alias may still change its words.
    var parsed = try table.parse(words[head.end...innerStart], after: head)
    if parsed.command.syntax == .comparisons, parsed.words.count > 1 {
      throw .badArguments(
        "\(parsed.command.name) takes either comparisons or a command, but not both", at: parsed.words[0])
    }
    var inner = try command(from: innerStart, depth: depth + 1)
    parsed.words.replaceSubrange((parsed.words.count - 1)..., with: words[innerStart...].dropLast(tailWordCount ?? 0))
    // `let` and `assert --fails` apply to the whole pipeline. Other wrappers write their output into the pipe.
    if parsed.command.syntax == .wrapper || parsed.command.syntax == .quotation {
      parsed.redirection = inner.redirection.take()
    }
    parsed.inner = inner
    return parsed
  }

  // MARK: Operators

  /// The position of the next word that looks like an operator, or the end of the line.
  private func nextOperator(from start: Int) -> Int { words[start...].firstIndex { $0.sign != nil } ?? words.count }

  /// The position of the operator that begins a pipe or redirection, or the end of the line.
  private mutating func operatorIndex(after head: CommandTable.Head) -> Int {
    let command = head.parsed.command
    for index in head.end..<words.count where words[index].sign != nil {
      if command.syntax == .definition {
        // After `alias NAME COMMAND`, operators are part of the definition.
        let isInDefinition = index >= head.end + 2
        return isInDefinition ? words.count : index
      }
      if isComparison(at: index, in: head) || separatesNodes(at: index, in: head) { continue }
      guard let misplaced = mistake(inOperatorAt: index, after: head) else { return index }
      mistake = mistake ?? misplaced
      break
    }
    return words.count
  }

  /// True for the operator in `mod(/a) > 3`, but not in `value(/a) = f(x) > FILE`.
  private func isComparison(at index: Int, in head: CommandTable.Head) -> Bool {
    let before = words[head.end..<index]
    switch head.parsed.command.syntax {
    case .comparisons: break
    case .requests where before.last(where: { $0.isKeyword("if") || $0.isKeyword("then") })?.text == "if": break
    default: return false
    }
    // The previous word is a value if it follows a comparison operator.
    let isValue = before.dropLast().last?.bytes.last.map("=<>".utf8.contains) ?? false
    return before.last?.bytes.last == UInt8(ascii: ")") && !isValue
  }

  /// True for the operator in `a,b | c`, but not in `a,b|c | PROGRAM`.
  private func separatesNodes(at index: Int, in head: CommandTable.Head) -> Bool {
    head.parsed.command.parameters.contains { $0.kind == .nodeGroups } && words[index].sign == .pipe
      && !words[head.end..<index].contains { $0.sign == nil && $0.bytes.contains(UInt8(ascii: "|")) }
  }

  /// - Parameter input: the file after an earlier `<`.
  private mutating func redirection(at index: Int, input: Word? = nil) throws(ShellError) -> Redirection {
    let sign = words[index]
    let rest = words[(index + 1)...]
    let kind = sign.sign!
    // A background job may only write to a plain file name, because etch opens that file without a system shell.
    let isPlainFile =
      rest.count == 1 && !rest.contains { $0.origin == .bare && $0.text.contains(where: "`(*?;|&".contains) }
    if statement.isBackground, kind == .pipe || kind == .read || !isPlainFile {
      throw .badArguments(
        "a command with a pipe or redirection cannot run in the background",
        remedy: "remove the trailing &; a job can only write to a file, as in `watch KEY > FILE &`", at: sign)
    }
    // Refuse expansions such as `$(date)`. `$'…'` is allowed, because it is only a form of quoting.
    if statement.isBackground, BashText(rest).expansions.contains(where: { !$0.hasPrefix("$'") }) {
      throw .badArguments(
        "the file name of a background job can expand only ~ and $NAME",
        remedy: "compute the name first, as in `let day = !date +%F`, and then use $day", at: rest.first)
    }
    guard var first = rest.first else {
      throw .badArguments("\(sign.shown) needs a \(kind == .pipe ? "program" : "file") after it", at: sign)
    }
    if kind != .pipe, mistake == nil { mistake = emptyVariable(inFileName: first) }
    if kind == .read {
      if let next = rest.dropFirst().first, next.sign == nil || next.sign == .read {
        throw .badArguments("only one file can follow <", at: next)
      }
      first = try expandedWord(at: index + 1, for: nil)
      first.bytes = HomePath.expanded(first.bytes, in: first)
      return rest.count > 1 ? try redirection(at: index + 2, input: first) : Redirection(input: first)
    }
    if kind != .pipe, let misplacedInput = rest.first(where: { $0.sign == .read }) {
      throw .badArguments(
        "the input redirection (<) must come before the output redirection (\(sign.text))", at: misplacedInput)
    }
    let text = String(decoding: try text(afterOperatorAt: index), as: UTF8.self)
    var line = kind == .pipe ? SystemLine(text) : SystemLine(kind, file: text)
    line.isFromAlias = index < aliasEnd
    if mistake == nil, let variables = expander?.variables, let name = line.unknownName(in: variables) {
      mistake = .badArguments(
        "there is no variable \(name), so the file would have another name", remedy: variables.advice(forUnknown: name),
        at: rest.first { $0.references.contains { $0.name == name } } ?? first)
    }
    return Redirection(input: input, output: line, sign: sign)
  }

  /// The rest of the line, for the system shell.
  func text(afterOperatorAt index: Int) throws(ShellError) -> [UInt8] {
    // Use the typed text if the tokenizer kept it for this operator. Count from the end, as an alias may add words.
    if let tail = statement.tail, statement.words.count - tail.index == words.count - index { return tail.text }
    // Rebuild the text from the words, because the original is not kept for an alias or a second operator.
    let rest = words[(index + 1)...]
    if let document = rest.first(where: { $0.origin == .hereDocument }) {
      throw .badArguments(
        "a here-document cannot be used in this pipeline", remedy: "put the text in a file instead", at: document)
    }
    let isForLoop = rest.contains { $0.isKeyword("each") }  // etch reads that part again, with its JSON and wildcards.
    func quote(_ word: Word) -> String { isForLoop ? word.sourceText : Quoting.quoted(word) }
    return Array(rest.map { $0.origin == .bare ? $0.text : quote($0) }.joined(separator: " ").utf8)
  }

  // MARK: Variables

  private mutating func expandVariables(upTo end: Int, for command: Command?) throws(ShellError) {
    while expandedCount < end {
      let index = expandedCount
      expandedCount += 1
      guard words[index].mayHaveVariables || words[index].mayBeShellSyntax else { continue }
      // The system shell reads variables from its environment. Expanding them here would run their values as code.
      if command?.runsSystemLine == true { continue }
      words[index] = try expandedWord(at: index, for: command)
    }
  }

  private mutating func expandedWord(at index: Int, for command: Command?) throws(ShellError) -> Word {
    if mistake == nil { mistake = mistake(inWordAt: index, of: command) }
    // A transaction's here-document is expanded later, word by word, so that a variable's value cannot add a word.
    let isForLater = words[index].origin == .hereDocument && command?.syntax == .requests
    guard let expander, words[index].mayHaveVariables, !isForLater else { return words[index] }
    do {
      return try expander.expanded(at: index, in: words, of: statement)
    } catch {
      isVariableMissing = true
      throw error
    }
  }
}

extension Command {
  /// True if the command's argument is a line for the system shell.
  package var runsSystemLine: Bool { syntax == .literal && effects.contains(.runsPrograms) }

  /// The number of words (1 or 2) in a flag that precedes an inner command, such as `--fails`; nil for other words.
  fileprivate func wordCount(ofFlagBeforeCommand word: Word) -> Int? {
    let name = word.text.prefix { $0 != "=" }
    guard word.looksLikeFlag, let flag = flags.first(where: { $0.role == .command && name == "--\($0.name)" }) else {
      return nil
    }
    let hasInlineValue = name.utf8.count < word.bytes.count
    return flag.kind == .bool || hasInlineValue ? 1 : 2
  }
}
