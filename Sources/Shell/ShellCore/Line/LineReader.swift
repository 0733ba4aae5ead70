import ShellLanguage

/// Reads a statement from left to right: aliases, variables, wrappers, the command's words, and the operator.
struct LineReader {
  let table: CommandTable
  let settings: Settings
  private(set) var variables: Variables
  private let statement: Statement
  private(set) var words: [Word]
  /// The number of leading words whose variables have been replaced.
  private var filledCount = 0
  private(set) var tailCount: Int?
  private(set) var assignedName: String?
  private(set) var isVariableMissing = false
  var habits: [LintWarning] = []

  /// Each wrapper takes some of the stack.
  private static let depthLimit = 64

  init(_ statement: Statement, _ table: CommandTable, _ settings: Settings, _ variables: Variables) {
    (self.statement, self.table, self.settings, self.variables) = (statement, table, settings, variables)
    words = statement.words
    if settings.isStrict { self.variables.areInUse = true }
  }

  mutating func command(from start: Int, depth: Int = 0) throws(ShellError) -> CommandTable.Parsed {
    guard start < words.count else { throw .noCommand }
    guard depth < Self.depthLimit else {
      throw .badArguments("more than \(Self.depthLimit) commands run one another here", at: words[start])
    }
    if start > 0 { try fill(upTo: start + 1, for: nil) }
    if !settings.aliases.isEmpty, settings.aliases[words[start].text] != nil {
      let (alias, argumentCount) = (words[start], words.count - start - 1)
      words.replaceSubrange(start...start, with: settings.expanded([alias]))
      filledCount = start
      var parsed = try expandedCommand(from: start, depth: depth)
      parsed.aliasUse = Statement(words: [alias] + words.suffix(argumentCount), tail: statement.tail)
      parsed.aliasUse?.tail?.index += argumentCount + 1 - statement.words.count
      return parsed
    }
    return try expandedCommand(from: start, depth: depth)
  }

  private mutating func expandedCommand(from start: Int, depth: Int) throws(ShellError) -> CommandTable.Parsed {
    var end = start
    repeat {
      end += 1
      try fill(upTo: end, for: nil)
    } while end < words.count && words[end].sign == nil && !table.endsInName(words[start..<end])
    if end > start + 1 { end = words[end...].firstIndex { $0.sign != nil } ?? words.count }
    let head = try table.head(of: words[start..<end])
    let command = head.parsed.command
    if let innerStart = try innerStart(after: head) { return try wrapper(head, around: innerStart, depth: depth) }

    let sign = try operatorIndex(after: head)
    tailCount = words.count - sign
    if command.syntax != .definition { try fill(upTo: sign, for: command) }
    var parsed = try table.parse(words[head.end..<sign], after: head)
    noteHabits(of: parsed, words[start..<sign])
    if sign < words.count { parsed.redirection = try redirection(at: sign) }
    return parsed
  }

  // MARK: Wrappers

  /// The position of the command that this one runs; nil if there is none.
  private mutating func innerStart(after head: CommandTable.Head) throws(ShellError) -> Int? {
    let command = head.parsed.command
    guard command.syntax.takesCommand else { return nil }
    let end = words[head.end...].firstIndex { $0.sign != nil } ?? words.count
    var index = 0
    for position in head.end..<end {
      if command.syntax == .comparisons {
        guard let count = command.wordCount(ofFlagBeforeCommand: words[position]) else { continue }
        return position + count < end ? position + count : nil
      }
      if command.parameters[index].kind == .command { return position }
      try fill(upTo: position + 1, for: command)
      if command.syntax == .assignment {
        guard position + 1 < end || words[position].bytes.contains(UInt8(ascii: "=")) else { return nil }
        return try assignment(words[position..<end])
      }
      index = command.parameterIndex(of: words[position], from: index)
      if command.parameters[index].kind == .command { return position }
      index += 1
    }
    return nil
  }

  /// Reads `NAME = COMMAND…`, and returns the position of the command.
  private mutating func assignment(_ words: ArraySlice<Word>) throws(ShellError) -> Int {
    let (name, start) = (words[words.startIndex], words.startIndex + 2)
    guard words.count > 2, words[start - 1].isKeyword("="), Word.isVariableName(name.bytes) else {
      throw .badArguments(
        "let needs a name, a = with blanks around it, and a command",
        remedy: "for example let id = lease grant 60, or let port = echo 8080", at: name)
    }
    (assignedName, variables.areInUse) = (name.text, true)
    try fill(upTo: start + 1, for: nil)
    let first = self.words[start]
    if first.looksLikeFlag || table.beginsCommand(first.text) || settings.aliases[first.text] != nil { return start }
    // Many shells take a text after the sign.
    var error = table.unknownCommand(first)
    error.remedy =
      "for a text: let \(name.text) = echo \(words[start...].map { Quoting.quoted($0) }.joined(separator: " "))"
    throw error
  }

  private mutating func wrapper(_ head: CommandTable.Head, around innerStart: Int, depth: Int) throws(ShellError)
    -> CommandTable.Parsed
  {
    try fill(upTo: innerStart, for: head.parsed.command)
    // The first word of the command stands in for all, since an alias may yet replace it.
    var parsed = try table.parse(words[head.end...innerStart], after: head)
    if parsed.command.syntax == .comparisons, parsed.words.count > 1 {
      throw .badArguments("\(parsed.command.name) takes either comparisons or a command", at: parsed.words[0])
    }
    var inner = try command(from: innerStart, depth: depth + 1)
    parsed.words.replaceSubrange((parsed.words.count - 1)..., with: words[innerStart...].dropLast(tailCount ?? 0))
    // `let` and `assert --fails` are about the result of the whole pipe. The others print into it.
    if parsed.command.syntax == .wrapper || parsed.command.syntax == .quotation {
      parsed.redirection = inner.redirection.take()
    }
    parsed.inner = inner
    return parsed
  }

  // MARK: Signs

  /// The position of the first sign that is an operator; the end if there is none.
  private mutating func operatorIndex(after head: CommandTable.Head) throws(ShellError) -> Int {
    let command = head.parsed.command
    var isNoted = false
    for index in head.end..<words.count where words[index].sign != nil {
      if command.syntax == .definition { return index < head.end + 2 ? index : words.count }
      if compares(at: index, in: head) || separatesNodes(at: index, in: head) { continue }
      guard let remedy = try remedy(forSignAsDataAt: index, in: head) else { return index }
      let message =
        "\(words[index].text) is an ordinary word here, and no \(words[index].sign == .pipe ? "pipe" : "redirection")"
      if !isNoted { habits.append(LintWarning(message, remedy: remedy, at: words[index], refusal: .never)) }
      isNoted = true
      // All that follows is data, too.
      if command.syntax == .literal || command.effects.contains(.runsPrograms) { break }
    }
    return words.count
  }

  /// True for the sign in `mod(/a) > 3`, but not in `value(/a) = f(x) > FILE`.
  private func compares(at index: Int, in head: CommandTable.Head) -> Bool {
    let before = words[head.end..<index]
    switch head.parsed.command.syntax {
    case .comparisons: break
    case .requests where before.last(where: { $0.isKeyword("if") || $0.isKeyword("then") })?.text == "if": break
    default: return false
    }
    let isValue = before.dropLast().last?.bytes.last.map("=<>".utf8.contains) ?? false
    return before.last?.bytes.last == UInt8(ascii: ")") && !isValue
  }

  /// True for the sign in `a,b | c`, but not in `a,b|c | PROGRAM`.
  private func separatesNodes(at index: Int, in head: CommandTable.Head) -> Bool {
    head.parsed.command.parameters.contains { $0.kind == .nodeGroups } && words[index].sign == .pipe
      && !words[head.end..<index].contains { $0.sign == nil && $0.bytes.contains(UInt8(ascii: "|")) }
  }

  /// Scripts have always been able to use a sign as data in a few places. Returns the advice for one; nil elsewhere.
  private mutating func remedy(forSignAsDataAt index: Int, in head: CommandTable.Head) throws(ShellError) -> String? {
    let command = head.parsed.command
    let keep = "quote it to keep it without this warning"
    let next = index + 1 < words.count ? words[index + 1] : nil
    let isLast = next?.looksLikeFlag ?? true
    switch command.syntax {
    case .literal:
      return command.maximumWords == .max
        ? "!\(command.name) … is the system shell's, which takes the sign; \(keep)" : nil
    case .requests, .comparisons:
      return index > head.end && (isLast || [";", "and", "then", "else"].contains(where: next!.isKeyword)) ? keep : nil
    case .usual, .programAfterDashes:
      try fill(upTo: index, for: command)
      var before = head.parsed
      try before.sort((head.earlyFlags + words[head.end..<index])[...], globals: table.commonFlags)
      if command.effects.contains(.runsPrograms), before.wordsBeforeDashes != nil {
        return "the program gets it as an argument; -- sh -c '…' takes the sign; \(keep)"
      }
      guard before.words.count < command.maximumWords else { return nil }
      let parameter = command.parameters[min(before.words.count, command.parameters.count - 1)]
      // `grep > /app` looks for the sign, but `get > FILE` lacks its key.
      if before.words.isEmpty { return parameter.kind == .text && !parameter.isOptional ? keep : nil }
      return isLast && (parameter.kind == .value || parameter.kind == .key && !parameter.isRepeated) ? keep : nil
    case .wrapper, .assignment, .quotation, .definition: return nil
    }
  }

  /// - Parameter input: the file after an earlier `<`.
  private mutating func redirection(at index: Int, input: Word? = nil) throws(ShellError) -> Redirection {
    let (sign, rest) = (words[index], words[(index + 1)...])
    let kind = sign.sign!
    if statement.isBackground {
      throw .badArguments("a command with a pipe or a file cannot run in the background", at: sign)
    }
    guard var first = rest.first else {
      throw .badArguments("\(sign.shown) needs a \(kind == .pipe ? "program" : "file") after it", at: sign)
    }
    if kind == .read {
      if rest.count > 1, words[index + 2].sign ?? .read == .read {
        throw .badArguments("only one file can follow <", at: words[index + 2])
      }
      try fill(&first, at: index + 1, for: nil)
      first.bytes = HomePath.expanded(first.bytes, in: first)
      return rest.count > 1 ? try redirection(at: index + 2, input: first) : Redirection(input: first)
    }
    if kind != .pipe, let late = rest.first(where: { $0.sign == .read }) {
      throw .badArguments("< must stand before \(sign.text)", at: late)
    }
    let text: String
    if let tail = statement.tail, statement.words.count - tail.index == words.count - index {
      text = String(decoding: tail.text, as: UTF8.self)
    } else {
      // The tokenizer keeps the text after a statement's first sign only, and an alias has only words.
      if let document = rest.first(where: { $0.origin == .hereDocument }) {
        throw .badArguments("a here-document cannot be a part of this pipe", remedy: "use a file", at: document)
      }
      text = rest.map { $0.origin == .bare ? $0.text : Quoting.quoted($0) }.joined(separator: " ")
    }
    let line = kind == .pipe ? SystemLine(text) : SystemLine(kind, file: text)
    if let name = line.unknownName(in: variables) {
      habits.append(
        LintWarning(
          "there is no variable \(name), so it is empty in the file's name", remedy: variables.advice(forUnknown: name),
          at: rest.first { $0.references.contains { $0.name == name } } ?? first))
    }
    return Redirection(input: input, output: line, sign: sign)
  }

  // MARK: Variables

  private mutating func fill(upTo end: Int, for command: Command?) throws(ShellError) {
    while filledCount < end {
      let index = filledCount
      filledCount += 1
      guard words[index].mayHaveVariables || words[index].gluedSign != nil else { continue }
      // The system's shell finds the variables in its environment. In its line, a value would be code.
      if command?.passesLineOn == true { continue }
      var word = words[index]
      try fill(&word, at: index, for: command)
      words[index] = word
    }
  }

  private mutating func fill(_ word: inout Word, at index: Int, for command: Command?) throws(ShellError) {
    noteHabits(inWordAt: index, of: command)
    // The requests in a here-document are split into words first, so that no value adds one.
    if settings.isStrict, word.origin != .hereDocument || command?.syntax != .requests {
      word.openTemplate()
    } else if word.template == .jsonWithGaps {
      throw .badArguments("only strict mode replaces variables in JSON", remedy: ":set strict on", at: word)
    }
    do {
      if variables.areInUse { try variables.replace(in: &word, keepingJSON: settings.isStrict) }
    } catch {
      isVariableMissing = true
      throw error
    }
  }
}

extension Command {
  /// True if the command's word is a line for the system's shell.
  package var passesLineOn: Bool { syntax == .literal && effects.contains(.runsPrograms) }

  /// The number of words that a flag before a command takes with its value; nil if the word is no such flag.
  fileprivate func wordCount(ofFlagBeforeCommand word: Word) -> Int? {
    let name = word.text.prefix { $0 != "=" }
    guard word.looksLikeFlag, let flag = flags.first(where: { $0.role == .command && name == "--\($0.name)" }) else {
      return nil
    }
    return flag.kind == .bool || name.utf8.count < word.bytes.count ? 1 : 2
  }
}
