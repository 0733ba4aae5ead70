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

  init(statement: Statement, table: CommandTable, expander: VariableExpander?) {
    self.statement = statement
    self.table = table
    self.expander = expander
  }

  /// - Parameter call: receives the values of the variables, also if there is an error.
  mutating func bind(_ call: inout Call) throws(ShellError) -> CommandTable.Parsed {
    let aliasUse = call.first.words.first?.isFromAlias == true ? call : nil
    var parsed: CommandTable.Parsed
    switch call {
    case .command(var simple):
      defer { call = .command(simple) }
      parsed = try bind(&simple)
    case .wrapper(var wrapper, var inner):
      defer { call = .wrapper(wrapper, around: inner) }
      parsed = try bind(&wrapper, around: &inner)
    case .pipe(var source, var consumer):
      defer { call = .pipe(source, into: consumer) }
      parsed = consumer.kind == .each ? try bind(&source, toLoop: consumer) : try bind(&source, toPut: &consumer)
    }
    if aliasUse != nil { parsed.aliasUse = aliasUse }
    return parsed
  }

  // MARK: Commands

  /// - Parameter editing: changes the text that the system shell gets.
  mutating func bind(_ simple: inout SimpleCommand, editing: (SystemLine) -> SystemLine = { $0 }) throws(ShellError)
    -> CommandTable.Parsed
  {
    let head = try bindWords(of: &simple)
    let command = head.parsed.command
    if command.syntax == .assignment, simple.arguments.count > 1 || simple.arguments.first?.hasEqualsSign == true {
      throw .malformedAssignment(at: simple.words[simple.nameCount])
    }
    var parsed = try table.parse(simple.words[head.end...], after: head)
    if let error = simple.problem(.followsArguments) { record(error) }
    if let error = simple.problem(.invalidatesCommand) {
      // For one word, this error says more.
      if mistake?.line == error.line, mistake?.column == error.column { mistake = nil }
      throw error
    }
    if !simple.redirections.isEmpty {
      parsed.redirection = try redirection(of: simple, editing: editing)
      parsed.context.feedsFile = parsed.systemLine?.writesFile == true
    }
    if command.runsSystemLine, simple.redirections.isEmpty {
      parsed.words[0].bytes = Array(editing(SystemLine(parsed.words[0].text)).text.utf8)
    }
    if let line = parsed.systemLine, let variables = expander?.variables {
      let mistake = line.mistake(with: variables, at: simple.redirections.words.last ?? simple.words.last)
      // In `ls | (each k get $k)`, the misplaced command is the reason why the variable is unset.
      if let mistake { record(simple.problem(.forbidsPrograms) ?? mistake) }
    }
    if command.runsSystemLine, let futile = parsed.systemLine?.futileCommand {
      record(.futile(futile.name, at: simple.words[0]))
    }
    return parsed
  }

  /// Replaces the variables in a command's own words, and reads its name.
  private mutating func bindWords(of simple: inout SimpleCommand) throws(ShellError) -> CommandTable.Head {
    if let error = simple.problem(.preventsReading) { throw error }
    if let error = simple.problem(.outranksArguments) { record(error) }
    // Without a command, the table explains what is wrong with the name. A variable's value has no part in that.
    guard let command = simple.definition else { return try table.head(of: simple.words[...]) }
    if command.syntax == .loop { throw .loopWithoutList(at: simple.words[0]) }
    try expandVariables(in: &simple.words, at: 0..<simple.nameCount, of: command)
    let head = try table.head(of: simple.words[..<simple.nameCount])
    // The system shell reads variables from its environment. Expanding them here would run their values as code.
    if command.syntax != .definition, !command.runsSystemLine {
      try expandVariables(in: &simple.words, at: simple.arguments.indices, of: command)
    }
    return head
  }

  private mutating func record(_ error: ShellError?) {
    if let error, case nil = mistake { mistake = error }
  }

  // MARK: Wrappers

  private mutating func bind(_ wrapper: inout SimpleCommand, around inner: inout Call) throws(ShellError)
    -> CommandTable.Parsed
  {
    let head = try bindWords(of: &wrapper)
    let command = head.parsed.command
    if command.syntax == .assignment { try readAssignment(wrapper.arguments, of: inner) }
    // The inner command's first word stands for all of it.
    var parsed = try table.parse(wrapper.arguments + inner.first.words.prefix(1), after: head)
    if command.syntax == .comparisons, parsed.words.count > 1 {
      throw .badArguments("\(command.name) takes either comparisons or a command, but not both", at: parsed.words[0])
    }
    // The table would take a variable that is no valid pause for the start of the command.
    if command.syntax == .wrapper {
      for (parameter, word) in zip(command.parameters, wrapper.arguments) { try parameter.check(word) }
    }
    wrapperWords += wrapper.words
    var parsedInner = try bind(&inner)
    parsed.words.replaceSubrange((parsed.words.count - 1)..., with: inner.leadingWords)
    // `let` and `assert --fails` apply to the whole pipeline. Other wrappers write their output into the pipe.
    if command.syntax == .wrapper || command.syntax == .quotation {
      parsed.redirection = parsedInner.redirection.take()
    }
    parsed.inner = parsedInner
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
    guard value.command == nil, value.problems.isEmpty, !first.looksLikeFlag, !table.beginsCommand(first.text) else {
      return
    }
    // In most shells a literal value follows the `=`, so that is probably what was meant.
    let quoted = value.words.map { Quoting.quoted($0) }.joined(separator: " ")
    throw table.unknownCommand(first, assigning: quoted, to: name.text)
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
    guard source.command.runsSystemLine || source.command.effects == .readsKeys else {
      throw .badArguments(
        "`put` cannot store the output of `\(source.command.name)`, but only that of a read or a program",
        remedy: "store the result with `let NAME = COMMAND`, and then run `put KEY $NAME`", at: simple.words[0])
    }
    put.inner = source
    return put
  }

  private mutating func redirection(of simple: SimpleCommand, editing: (SystemLine) -> SystemLine) throws(ShellError)
    -> Redirection
  {
    var input = simple.redirections.input?.file
    if let file = input {
      record(emptyVariable(inFileName: file))
      var words = simple.words + [file]
      try expandVariables(in: &words, at: simple.words.count..<words.count, of: nil)
      input = words.last
      input?.bytes = HomePath.expanded(words[words.count - 1].bytes, in: words[words.count - 1])
    }
    guard let output = simple.redirections.output else { return Redirection(input: input, output: nil) }
    if output.kind != .pipe, let file = output.words.first { record(emptyVariable(inFileName: file)) }
    var line = editing(output.line)
    line.isFromAlias = output.sign.isFromAlias
    return Redirection(
      input: input,
      output: .init(line: line, sign: output.sign, kind: output.kind, refusal: simple.problem(.forbidsPrograms)))
  }

  /// Checks that no variable leaves out a part of the path after `<` or `>`.
  private func emptyVariable(inFileName typed: Word) -> ShellError? {
    var word = typed
    try? expander?.variables.replace(in: &word, word.references, keepingJSON: false)
    return word.hasEmptyVariableAsSegment ? .emptyVariable(in: word, of: "the line") : nil
  }

  // MARK: Variables

  private mutating func expandVariables(in words: inout [Word], at range: Range<Int>, of command: Command?)
    throws(ShellError)
  {
    guard range.contains(where: { words[$0].mayHaveVariables }), let expander else { return }
    for index in range where words[index].mayHaveVariables {
      // A transaction's here-document is expanded later, word by word, so that a variable's value cannot add a word.
      if words[index].origin == .hereDocument, command?.syntax == .requests { continue }
      do {
        words[index] = try expander.expanded(at: index, in: words, after: wrapperWords, of: statement)
      } catch {
        isVariableMissing = true
        throw error
      }
    }
  }
}

extension SimpleCommand {
  func problem(_ effect: Problem.Effect) -> ShellError? { problems.first { $0.effect == effect }?.error }
}

extension Word {
  fileprivate var hasEqualsSign: Bool { bytes.contains(UInt8(ascii: "=")) }
}

extension ShellError {
  /// - Parameter builtin: empty for an assignment.
  fileprivate static func futile(_ builtin: String, at word: Word) -> ShellError {
    let remedy =
      switch builtin {
      case "cd", "pushd": "join the commands that need it, as in `!cd build && make`"
      case ".", "source": "join the commands that need it, as in `!. ./env && make`; to run a script, use `!bash FILE`"
      case "", "export": "to give later programs a variable, use `let NAME = echo VALUE` or `let NAME = !PROGRAM`"
      default: "join the commands that need it, as in `!\(builtin) … && PROGRAM`"
      }
    return .badArguments(
      "\(builtin.isEmpty ? "the assignment" : "`\(builtin)`") would have no effect on later lines",
      cause: "each ! line runs in a new shell", remedy: remedy, at: word)
  }

  fileprivate static func malformedAssignment(at word: Word) -> ShellError {
    .badArguments(
      "expected `let NAME = COMMAND`, with spaces around the =",
      remedy: "for example, `let id = lease grant 60` or `let port = echo 8080`", at: word)
  }
}
