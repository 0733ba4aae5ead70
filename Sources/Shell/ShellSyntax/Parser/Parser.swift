import ShellLanguage

/// Decides the structure of a line. Running, checking, hiding secrets, highlighting and completion all read its tree.
///
/// The parser accepts any words, including unfinished and invalid lines, and never sees a variable's value.
package struct Parser: Sendable {
  package let grammar: any Grammar
  /// The words for which each alias stands.
  package let aliases: [String: [Word]]

  /// Wrappers and consumers are parsed recursively, so unlimited nesting could overflow the stack.
  private static let depthLimit = 64

  /// What the enclosing parts of the line mean for a command.
  struct Context {
    var depth = 0
    /// The number of expansions around the command.
    var expansionDepth = 0
    var position = Statement.Position.line
    var isBackground = false
    var isInAlias = false
    /// False to find only the commands before the first pipe, and no problems. That is enough at each keystroke.
    var isThorough = true
  }

  package init(_ grammar: any Grammar, aliases: [String: [Word]] = [:]) {
    self.grammar = grammar
    self.aliases = aliases
  }

  package func parse(_ statement: Statement) -> Call {
    parse(statement.words, Context(position: statement.position, isBackground: statement.isBackground))
  }

  /// Parses the statement in a `$(…)`.
  package func parse(substituted statement: Statement) -> Call { parse(statement.words, Context(expansionDepth: 1)) }

  /// True if the word is an alias, or begins the name of a command.
  package func beginsCommand(_ word: String) -> Bool { grammar.beginsCommand(word) || aliases[word] != nil }

  func parse(_ typed: [Word], _ context: Context) -> Call {
    guard let first = typed.first else { return .command(SimpleCommand(nil, words: [], nameCount: 0)) }
    guard context.depth < Self.depthLimit else {
      let error = ShellError.badArguments(
        "commands cannot be nested more than \(Self.depthLimit) levels deep", at: first)
      return .unreadable(typed, because: error)
    }
    let words = expandingAlias(in: typed).joiningNullDevices()
    let firstOperator = Statement(words: words).commandEnd
    let name = name(in: words[..<firstOperator], context)
    func command(upTo end: Int) -> SimpleCommand {
      SimpleCommand(name.command, words: Array(words[..<end]), nameCount: name.end, earlyFlags: name.earlyFlags)
    }

    if name.command?.syntax.takesCommand == true,
      let start = name.command?.startOfCommand(in: words[name.end..<firstOperator])
    {
      var wrapper = command(upTo: start)
      if context.isThorough {
        let problem = readExpansions(in: &wrapper, context)
        wrapper.problems = TextRule.problems(inWordsAt: site(of: wrapper, before: nil, context))
        if let problem { wrapper.problems.append(problem) }
      }
      var inner = context
      inner.depth += 1
      return .wrapper(wrapper, around: parse(Array(words[start...]), inner))
    }

    let (end, stray) = name.command.map { endOfArguments(in: words, from: name.end, of: $0) } ?? (firstOperator, nil)
    let startOfStreams = Streams.start(in: words[max(0, name.end - 1)..<end])
    // Before a pipe or an output file, only the errors can go elsewhere.
    let streams = Streams(words[startOfStreams..<end]).flatMap {
      end == words.count || $0.output == .unchanged ? $0 : nil
    }
    var simple = command(upTo: streams == nil ? end : startOfStreams)
    simple.streams = streams ?? Streams()
    simple.strayOperator = stray
    var rest = words[end...]
    if rest.first?.sign == .read, !rest.dropFirst().contains(where: { $0.sign != nil }) {  // `< FILE >/dev/null`
      let start = Streams.start(in: rest.dropFirst())
      if start < rest.endIndex, let streams = Streams(rest[start...]) {
        simple.streams = streams
        rest = rest[..<start]
      }
    }
    simple.redirections = Redirections(rest)
    guard context.isThorough else { return .command(simple) }
    let consumer = takeConsumer(from: &simple, context)
    let problem = readExpansions(in: &simple, context)
    simple.problems = TextRule.problems(at: site(of: simple, before: consumer, context))
    if let problem { simple.problems.append(problem) }
    return consumer.map { .pipe(simple, into: $0) } ?? .command(simple)
  }

  private func site(of command: SimpleCommand, before consumer: Consumer?, _ context: Context) -> TextRule.Site {
    TextRule.Site(
      command: command, consumer: consumer, isBackground: context.isBackground,
      position: context.position, isSubstituted: context.expansionDepth > 0, parser: self)
  }

  private func name(in words: ArraySlice<Word>, _ context: Context) -> CommandName {
    let name = grammar.name(in: words)
    guard name.command == nil else { return name }
    // The settings before a program, as in `TZ=UTC date`, are a part of its words.
    if context.expansionDepth > 0 || context.position == .condition,
      let first = words.first(where: { !$0.isAssignment }), first.origin != .variable,
      !first.looksLikeFlag, !first.mayHaveVariables, first.sign == nil, !first.isKeyword("[["),
      !beginsCommand(first.text)
    {
      return CommandName(grammar.programCommand, end: 0)
    }
    return words[0].isAssignment ? CommandName(grammar.variableCommand, end: 0) : name
  }

  // MARK: Aliases

  /// Replaces an alias at the beginning of the words by its definition.
  ///
  ///     alias big get /k | jq '.a>0'        big -r | wc  ->  get /k | jq '.a>0' -r | wc
  package func expandingAlias(in words: [Word]) -> [Word] {
    guard !aliases.isEmpty, let alias = words.first, alias.origin != .variable, var definition = aliases[alias.text]
    else { return words }
    let arguments = words.dropFirst()
    // The text after the definition's operators continues with the arguments. The first operator's includes the others'.
    let text = definition.lazy.compactMap(\.followingText).first?.words
    let appended = text == nil || arguments.isEmpty ? [] : [UInt8(ascii: " ")] + arguments.finalText
    let combined = Array(text ?? []) + appended
    for index in definition.indices {
      definition[index].move(to: alias)
      definition[index].isFromAlias = true
      guard let own = definition[index].followingText else { continue }
      definition[index].followingText = .init(words: combined.suffix(own.words.count + appended.count))
    }
    return definition + arguments
  }

  // MARK: Operators

  /// The position of the operator that begins a pipe or redirection, or else the end of the words.
  private func endOfArguments(in words: [Word], from start: Int, of command: any CommandSyntax)
    -> (end: Int, stray: StrayOperator?)
  {
    var isInCondition = command.syntax == .comparisons
    var hasGluedGroups = false
    var followsDashes = false
    for index in start..<words.count {
      let word = words[index]
      guard let sign = word.sign else {
        if command.syntax == .requests, word.isKeyword("if") || word.isKeyword("then") {
          isInCondition = word.isKeyword("if")
        }
        if command.takesNodeGroups, word.bytes.contains(UInt8(ascii: "|")) { hasGluedGroups = true }
        if word.looksLikeFlag, word.bytes.elementsEqual("--".utf8) { followsDashes = true }
        continue
      }
      // After `alias NAME COMMAND`, operators are part of the definition.
      if command.syntax == .definition { return (index < start + 2 ? index : words.count, nil) }
      if isInCondition, Self.endsInOperand(words[start..<index]) { continue }
      // The operator in `a,b | c` separates nodes, and that in `a,b|c | PROGRAM` doesn't.
      if command.takesNodeGroups, sign == .pipe, !hasGluedGroups { continue }
      let next = words[(index + 1)...].first
      guard let reason = Self.reasonAgainstOperator(of: command, followsDashes: followsDashes, before: next) else {
        return (index, nil)
      }
      return (words.count, StrayOperator(index: index, reason: reason))
    }
    return (words.count, nil)
  }

  /// True for the words before the operator in `mod(/a) > 3`, but not in `value(/a) = f(x) > FILE`.
  private static func endsInOperand(_ words: ArraySlice<Word>) -> Bool {
    let isValue = words.dropLast().last?.bytes.last.map("=<>".utf8.contains) ?? false
    return words.last?.bytes.last == UInt8(ascii: ")") && !isValue
  }

  private static func reasonAgainstOperator(of command: any CommandSyntax, followsDashes: Bool, before next: Word?)
    -> StrayOperator.Reason?
  {
    if command.syntax == .literal, !command.runsSystemLine, command.name != "echo" { return .isAmongLiteralWords }
    if command.runsPrograms, followsDashes { return .followsDashes }
    guard let next, !next.looksLikeFlag else { return .lacksTarget }
    let hasClauses = command.syntax == .requests || command.syntax == .comparisons
    return hasClauses && [";", "and", "then", "else"].contains(where: next.isKeyword) ? .lacksTarget : nil
  }
}

extension Call {
  /// Words whose structure is unknown.
  static func unreadable(_ words: [Word], because error: ShellError) -> Call {
    var command = SimpleCommand(nil, words: words, nameCount: words.count)
    command.problems = [Problem(rule: "unreadable", effect: .preventsReading, error: error)]
    return .command(command)
  }
}

extension Word {
  /// Makes errors and colours for this word apply to another one, which the user has typed.
  mutating func move(to typed: Word) {
    line = typed.line
    column = typed.column
    span = typed.span
    for index in expansions.indices {
      expansions[index].line = typed.line
      expansions[index].column = typed.column
    }
  }
}
