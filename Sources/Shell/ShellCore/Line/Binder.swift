import ShellFlags
import ShellLanguage
import ShellSyntax
import SystemShell

/// Turns a tree into the command to run: it replaces the variables, and reads the flags and arguments. It works from
/// left to right, and stops at the first error.
struct Binder {
  let statement: Statement
  let table: CommandTable
  /// Nil if the variables are not known, so that each `$NAME` stays as it is.
  var expander: VariableExpander?
  private(set) var assignedName: String?
  var isVariableMissing = false
  private(set) var mistake: ShellError?  // See `Line.mistake`.
  /// The words of the wrappers around the current command, which may tell that a value is secret.
  private var wrapperWords: [Word] = []
  /// For the first command's `$(…)`.
  var results = SubstitutionResults()
  var substitutedLines: [Line] = []
  /// The bytes of the words that variables have filled.
  private var expandedSize = 0

  @inline(__always) init(statement: Statement, table: CommandTable, expander: VariableExpander?) {
    self.statement = statement
    self.table = table
    self.expander = expander
  }

  /// - Parameter call: receives the values of the variables, also if there is an error.
  mutating func bind(_ call: inout Call) throws(ShellError) -> CommandTable.Parsed {
    let typed = call
    let isFromAlias: Bool
    var parsed: CommandTable.Parsed
    switch call {
    case .command(var simple):
      defer { call = .command(simple) }
      isFromAlias = simple.isFromAlias
      parsed = try bind(&simple)
    case .wrapper(var wrapper, var inner):
      defer { call = .wrapper(wrapper, around: inner) }
      isFromAlias = wrapper.isFromAlias
      parsed = try bind(&wrapper, around: &inner)
    case .pipe(var source, var consumer):
      defer { call = .pipe(source, into: consumer) }
      isFromAlias = source.isFromAlias
      parsed = consumer.kind == .each ? try bind(&source, toLoop: consumer) : try bind(&source, toPut: &consumer)
    }
    if isFromAlias { parsed.source = (statement, typed) }
    return parsed
  }

  // MARK: Commands

  /// - Parameter editing: changes the text that the system shell gets.
  mutating func bind(_ simple: inout SimpleCommand, editing: (SystemLine) -> SystemLine = { $0 }) throws(ShellError)
    -> CommandTable.Parsed
  {
    let programVariables =
      simple.nameCount == 0 && simple.command?.syntax == .program ? Call.command(simple).variableNames : []
    var parsed = try bindArguments(of: &simple, around: nil)
    let command = parsed.command
    // In `repeat 3 1s`, the table has taken the pause for the command.
    if command.syntax == .wrapper {
      throw .badArguments(
        "\(command.name) needs a command after its arguments", remedy: "write the command's name literally",
        at: simple.words.last)
    }
    if let error = simple.problem(.followsArguments) { record(error) }
    if let error = simple.problem(.invalidatesCommand) {
      // For one word, this error says more.
      if mistake?.line == error.line, mistake?.column == error.column { mistake = nil }
      throw error
    }
    if !simple.redirections.isEmpty {
      parsed.redirection = try redirection(of: simple, editing: command.syntax == .program ? { $0 } : editing)
      parsed.context.feedsFile =
        parsed.systemLine.map { $0.writesFile || $0.commands.contains { $0.name == "tee" } } == true
    }
    parsed.context.streams = simple.streams
    if command.syntax == .program { try convertToSystemLine(&parsed, using: programVariables) }
    if parsed.command.runsSystemLine, parsed.redirection?.output == nil {
      parsed.words[0].bytes = Array(editing(SystemLine(parsed.words[0].text)).text.utf8)
    }
    if let line = parsed.systemLine, let variables = expander?.variables {
      let word = simple.redirections.words.last ?? simple.words.last
      let isStrict = statement.position != .line || command.name == "echo"
      let isPipedCondition = statement.position == .condition && !parsed.command.runsSystemLine
      if !statement.isForBash {
        record(parsed.branchMistake(isCondition: statement.position == .condition))
        record(
          line.mistake(reachingInto: variables, table, isStrict: isStrict, isPipedCondition: isPipedCondition, at: word)
        )
      }
      let mistake = line.mistake(with: variables, at: word)
      // In `ls | (each k get $k)`, the misplaced command is the reason why the variable is unset.
      if let mistake { record(simple.problem(.forbidsPrograms) ?? mistake) }
    }
    if command.runsSystemLine, let futile = parsed.systemLine?.futileCommand {
      record(.futile(futile.name, at: simple.words[0]))
    }
    return parsed
  }

  /// Reads a command's own words: its name, flags and arguments.
  ///
  /// - Parameter inner: the command of a wrapper.
  private mutating func bindArguments(of simple: inout SimpleCommand, around inner: Call?) throws(ShellError)
    -> CommandTable.Parsed
  {
    let isPending = !simple.substitutions.isEmpty && results.values == nil
    let typed = isPending ? simple : nil
    defer { if !simple.substitutions.isEmpty { results = SubstitutionResults() } }
    let head = try bindWords(of: &simple)
    guard let typed else { return try parse(simple, after: head, around: inner) }

    var pending = try pendingWords(of: typed, around: inner)
    var parsed: CommandTable.Parsed
    let positions = typed.expansions.keys.filter { $0 < typed.words.count }
    defer { for index in positions { simple.words[index] = typed.words[index] } }  // No message shows a placeholder.
    do {
      parsed = try parse(simple, after: head, around: inner)
    } catch {
      guard positions.contains(where: { error.mayBeAt(typed.words[$0]) }) else { throw error }
      parsed = .init(command: head.parsed.command, words: Array(simple.arguments))
      if let inner { parsed.words.append(inner.first.words[0]) }
      pending.isPlaceholderValid = false
    }
    parsed.pending = pending
    return parsed
  }

  private mutating func parse(_ simple: SimpleCommand, after head: CommandTable.Head, around inner: Call?)
    throws(ShellError) -> CommandTable.Parsed
  {
    let command = head.parsed.command
    if let inner { return try parse(wrapper: simple, after: head, around: inner) }
    if command.syntax == .assignment, simple.arguments.count > 1 || simple.arguments.first?.hasEqualsSign == true {
      throw .malformedAssignment(at: simple.words[simple.nameCount])
    }
    guard command.syntax == .variable, let name = assignedName else {
      return try table.parse(simple.words[head.end...], after: head)
    }
    return .init(command: command, words: [Word(name), simple.words[0]])
  }

  /// Replaces the variables in a command's own words, and reads its name. An assignment's word becomes its value.
  private mutating func bindWords(of simple: inout SimpleCommand) throws(ShellError) -> CommandTable.Head {
    if let error = simple.problem(.preventsReading) { throw error }
    if let error = simple.problem(.outranksArguments) { record(error) }
    // Without a command, the table explains what is wrong with the name. A variable's value has no part in that.
    guard let command = simple.definition else { return try table.head(of: simple.words[...]) }
    if command.syntax == .loop { throw .loopWithoutList(at: simple.words[0]) }
    if command.syntax == .variable, let (name, value) = simple.words[0].assignment {
      assignedName = name
      if value.sourceIfLossy == nil { do { try value.checkTyping() } catch { record(error) } }
      simple.words[0] = value
    }
    if simple.nameCount == 0 {
      try expandVariables(in: &simple.words, at: simple.words.indices, simple.expansions, of: command)
      return .init(parsed: .init(command: command), first: simple.words[0], end: 0)
    }
    try expandVariables(in: &simple.words, at: 0..<simple.nameCount, simple.expansions, of: command)
    // Most names are one word, which needn't be looked up again.
    let head: CommandTable.Head =
      simple.nameCount == 1 && simple.words[0].isKeyword(command.name)
      ? .init(parsed: .init(command: command), first: simple.words[0], end: 1)
      : try table.head(of: simple.words[..<simple.nameCount])
    // The system shell reads variables from its environment. Expanding them here would run their values as code.
    if command.syntax != .definition, !command.runsSystemLine {
      try expandVariables(in: &simple.words, at: simple.arguments.indices, simple.expansions, of: command)
    }
    return head
  }

  mutating func record(_ error: ShellError?) {
    if let error, case nil = mistake { mistake = error }
  }

  // MARK: Wrappers

  private mutating func bind(_ wrapper: inout SimpleCommand, around inner: inout Call) throws(ShellError)
    -> CommandTable.Parsed
  {
    var parsed = try bindArguments(of: &wrapper, around: inner)
    let command = parsed.command
    let typedInner = inner
    wrapperWords += wrapper.words
    var parsedInner = try bind(&inner)
    parsed.words.replaceSubrange((parsed.words.count - 1)..., with: inner.leadingWords)
    // `let` and `assert --fails` apply to the whole pipeline. Other wrappers write their output into the pipe.
    if command.syntax == .wrapper || command.syntax == .quotation {
      parsed.redirection = parsedInner.redirection.take()
    }
    let setsVariables = typedInner.commands.contains { [.variable, .assignment].contains($0.command?.syntax) }
    if command.syntax == .wrapper, setsVariables { parsedInner.source = (statement, typedInner) }
    parsed.inner = parsedInner
    return parsed
  }

  private mutating func parse(wrapper: SimpleCommand, after head: CommandTable.Head, around inner: Call)
    throws(ShellError) -> CommandTable.Parsed
  {
    let command = head.parsed.command
    if command.syntax == .assignment { try readAssignment(wrapper.arguments, of: inner) }
    // The inner command's first word stands for all of it.
    let parsed = try table.parse(wrapper.arguments + inner.first.words.prefix(1), after: head)
    if command.syntax == .comparisons, parsed.words.count > 1 {
      throw .badArguments("\(command.name) takes either comparisons or a command, but not both", at: parsed.words[0])
    }
    // The table would take a variable that is no valid pause for the start of the command.
    if command.syntax == .wrapper {
      for (parameter, word) in zip(command.parameters, wrapper.arguments) { try parameter.check(word) }
    }
    return parsed
  }

  /// Validates the `NAME =` before a command, and records the name.
  private mutating func readAssignment(_ words: ArraySlice<Word>, of inner: Call) throws(ShellError) {
    let name = words[words.startIndex]
    guard words.last?.isKeyword("=") == true, Word.isVariableName(name.bytes) else {
      throw .malformedAssignment(at: name)
    }
    assignedName = name.text
    let value = inner.first
    let first = value.words[0]
    let isText = value.command == nil && !first.looksLikeFlag && !table.beginsCommand(first.text)
    guard isText || value.command?.syntax == .variable else { return }
    // In most shells a literal value follows the `=`, so that is probably what was meant.
    throw ShellError(
      "`let` needs a command after the =", remedy: "for a text, write \(name.text)=TEXT; put ! before a program",
      at: first)
  }

  // MARK: Pipes and files

  /// Reads `SOURCE | put KEY` as `put`, with the source as its inner command.
  private mutating func bind(_ simple: inout SimpleCommand, toPut consumer: inout Consumer) throws(ShellError)
    -> CommandTable.Parsed
  {
    var source = try bind(&simple)
    source.context.feedsPut = true
    wrapperWords = []
    var put = try bind(&consumer.call)
    guard put.command === consumer.call.first.definition, put.words.count == 1 else {
      throw .badArguments(
        "`put` takes its value from the pipe, so it must have only a key and flags",
        remedy: "end the line with ` | put KEY`, without a value", at: put.words.last)
    }
    if source.command.name == "echo", source.redirection == nil {
      throw .badArguments(
        "`put` needs no `echo`", remedy: "give the text as an argument: `put KEY VALUE`", at: simple.words[0])
    }
    guard source.command.runsSystemLine || source.command.effects == .readsKeys || source.command.name == "echo" else {
      throw .badArguments(
        "`put` cannot store the output of `\(source.command.name)`, but only that of a read or a program",
        remedy: "store the result with `NAME=$(COMMAND)`, and then run `put KEY $NAME`", at: simple.words[0])
    }
    put.inner = source
    return put
  }

  private mutating func redirection(of simple: SimpleCommand, editing: (SystemLine) -> SystemLine) throws(ShellError)
    -> Redirection
  {
    var input = simple.redirections.input?.file
    if let file = input {
      var words = simple.words + [file]
      try expandVariables(in: &words, at: simple.words.count..<words.count, simple.expansions, of: nil)
      input = words.last
      record(input?.emptyVariableInFileName)
      input?.bytes = HomePath.expanded(words[words.count - 1].bytes, in: words[words.count - 1])
    }
    guard let output = simple.redirections.output else { return Redirection(input: input, output: nil) }
    if output.kind != .pipe, var file = output.words.first {
      try? expander?.variables.replace(in: &file, readingEnvironment: false)
      record(file.emptyVariableInFileName)
    }
    var line = editing(output.line)
    line.isFromAlias = output.sign.isFromAlias
    return Redirection(
      input: input,
      output: .init(line: line, sign: output.sign, kind: output.kind, refusal: simple.problem(.forbidsPrograms)))
  }

  // MARK: Variables

  private mutating func expandVariables(
    in words: inout [Word], at range: Range<Int>, _ expansions: [Int: [Expansion]], of command: Command?
  ) throws(ShellError) {
    guard range.contains(where: { words[$0].mayHaveVariables }), let expander else { return }
    let isTrusted = !statement.mayBeGenerated || command?.syntax == .variable || command?.isTest == true
    for index in range where words[index].mayHaveVariables {
      // A transaction's here-document is expanded later, word by word, so that a variable's value cannot add a word.
      if words[index].origin == .hereDocument, command?.syntax == .requests { continue }
      let trees = words[index].expansions.isEmpty ? [] : expansions[index]
      if trees?.isEmpty == false, !isTrusted { record(.expansionInGeneratedLine(at: words[index])) }
      guard let trees, trees.isEmpty || isTrusted else { continue }  // The line has a mistake, and won't run.
      do throws(ShellError) {
        let site = VariableExpander.Site(
          index: wrapperWords.count + index, statement: statement, isTrusted: isTrusted)
        let word = try expander.expanded(words[index], with: trees, &results, at: site) { [wrapperWords] in
          wrapperWords + words
        }
        expandedSize += word.bytes.count
        try word.checkSize(expandedSize)
        words[index] = word
      } catch {
        isVariableMissing = true
        throw error
      }
    }
  }
}

extension SimpleCommand {
  fileprivate var isFromAlias: Bool { !words.isEmpty && words[0].isFromAlias }

  func problem(_ effect: Problem.Effect) -> ShellError? { problems.first { $0.effect == effect }?.error }
}

extension Word {
  fileprivate var hasEqualsSign: Bool { bytes.contains(UInt8(ascii: "=")) }

  /// The error if a variable leaves out a part of the path after `<` or `>`.
  fileprivate var emptyVariableInFileName: ShellError? {
    hasEmptyVariableAsSegment ? .emptyVariable(in: self, of: "the line") : nil
  }
}

extension ShellError {
  /// - Parameter builtin: empty for an assignment.
  fileprivate static func futile(_ builtin: String, at word: Word) -> ShellError {
    let remedy =
      switch builtin {
      case "cd", "pushd": "join the commands that need it, as in `!cd build && make`"
      case ".", "source": "join the commands that need it, as in `!. ./env && make`; to run a script, use `!bash FILE`"
      case "", "export": "to give later programs a variable, write NAME=VALUE without the !"
      default: "join the commands that need it, as in `!\(builtin) … && PROGRAM`"
      }
    return .badArguments(
      "\(builtin.isEmpty ? "the assignment" : "`\(builtin)`") would have no effect on later lines",
      cause: "each ! line runs in a new shell", remedy: remedy, at: word)
  }

  fileprivate static func malformedAssignment(at word: Word) -> ShellError {
    .badArguments(
      "expected `let NAME = COMMAND`, with spaces around the =",
      remedy: "for example, `let id = lease grant 60` or `port=8080`", at: word)
  }

  fileprivate static func expansionInGeneratedLine(at word: Word) -> ShellError {
    .badArguments(
      "in a pipe or after -c, $(…), $((…)) and ${NAME:-…} work only in assignments, tests and blocks",
      cause: "the line may have been generated, and its data must not run",
      remedy: "assign a variable first, as in `day=$(date +%F)`, or use -f FILE; to store such text, use single quotes",
      at: word)
  }
}
