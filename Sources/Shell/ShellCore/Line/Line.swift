import ShellFlags
import ShellLanguage
import ShellSyntax

/// A statement's tree, bound to the values of its variables. Running it, checking it and `--batch` all use this value.
///
///     time let n = ll /app/$env | wc -l        with `alias ll ls -l` and env=prod
///
///     time
///       inner  let n =
///         inner  ls -l /app/prod
///           redirection  | wc -l
package struct Line: Sendable {
  package let statement: Statement  // As it was typed.
  /// The outermost command, or the first error.
  package private(set) var command: Result<CommandTable.Parsed, ShellError>
  /// The error for the first word that a Unix shell would read as syntax. ``command`` has taken that word as text, so
  /// that the command's other words and its input can still be found.
  package let mistake: ShellError?
  /// The tree as it was parsed, and with the variables replaced up to the first error. Nil for a plain line.
  private let trees: (parsed: Call, bound: Call)?
  /// The variable that the line sets, even if its command has an error.
  package let assignedName: String?
  private let isVariableMissing: Bool
  /// The lines of its `$(…)` that were read, also if one has an error.
  package let substitutedLines: [Line]

  /// - Parameter expander: nil if the variables are not known, which leaves each `$NAME` as it is.
  package init(_ statement: Statement, _ table: CommandTable, _ settings: Settings, _ expander: VariableExpander? = nil)
  {
    self.init(statement, parsedAs: settings.parser(table).parse(statement), table, expander)
  }

  package init(_ statement: Statement, parsedAs call: Call, _ table: CommandTable, _ expander: VariableExpander?) {
    self.init(call, boundBy: Binder(statement: statement, table: table, expander: expander))
  }

  init(_ call: Call, boundBy binder: consuming Binder) {
    var binder = binder
    statement = binder.statement
    var bound = call
    do throws(ShellError) {
      var parsed = try binder.bind(&bound)
      parsed.isBackground = binder.statement.isBackground
      command = .success(parsed)
    } catch {
      command = .failure(error)
    }
    trees = (call, bound)
    substitutedLines = binder.substitutedLines
    isVariableMissing = binder.isVariableMissing
    assignedName = binder.assignedName
    mistake = binder.mistake
  }

  /// A fast path for a `put` or `del` without variables or operators. Returns nil for any other statement.
  init?(plain statement: Statement, _ table: CommandTable) {
    let words = statement.words
    guard !words.isEmpty, statement.isPlain, let writeCommand = table.singleWordCommands[words[0].bytes],
      writeCommand.syntax == .usual, writeCommand.plainWrite != nil
    else { return nil }
    let head = CommandTable.Head(parsed: .init(command: writeCommand), first: words[0], end: 1)
    do { command = .success(try table.parse(words[1...], after: head)) } catch { command = .failure(error) }
    self.statement = statement
    trees = nil
    substitutedLines = []
    assignedName = nil
    mistake = nil
    isVariableMissing = false
  }

  package var call: Call {
    trees?.parsed ?? .command(SimpleCommand(try? command.get().command, words: statement.words))
  }

  var boundCall: Call { trees?.bound ?? call }

  /// The words with the aliases and the variables replaced, as far as they were read.
  package var words: [Word] { boundCall.parts.flatMap(\.words) }

  /// The same line, as one that was written for Bash.
  package func pasted(asEtcdctl: Bool) -> Line {
    var line = self
    line.command = command.map { parsed in
      var parsed = parsed
      let hasPut = call.consumer?.kind == .put  // Only etch has `| put KEY`.
      parsed.context.syntax = asEtcdctl && !hasPut ? .etcdctlInBash : .etchInBash
      return parsed
    }
    return line
  }

  /// The same line, in its place in a list or block.
  package func placed(as step: Block.Step) -> Line {
    step.wantsAnswer ? asked(decidesBranch: step.use == .answer) : self
  }

  /// The same line, as one whose "no" is wanted.
  func asked(decidesBranch: Bool) -> Line {
    var line = self
    line.command = command.map { parsed in
      var parsed = parsed
      parsed.context.wantsAnswer = true
      parsed.context.decidesBranch = decidesBranch
      return parsed
    }
    return line
  }

  /// The command to run. Throws if the line must not run.
  package func validCommand() throws(ShellError) -> CommandTable.Parsed {
    if let mistake { throw mistake }
    return try command.get()
  }

  /// True for a test or an assignment that runs no other command, and prints nothing.
  package var onlyComputes: Bool {
    guard mistake == nil, case .success(let parsed) = command, parsed.pending == nil, parsed.redirection == nil else {
      return false
    }
    return parsed.command.isTest || parsed.command.syntax == .variable || parsed.command.name == "true"
  }

  /// The problem for which ``command`` has failed; nil if it hasn't, or if no rule on text is the reason.
  package var problem: Problem? {
    guard case .failure(let error) = command else { return nil }
    return call.commands.flatMap(\.problems).first { $0.error.message == error.message }
  }

  /// True if a Unix shell would take the next line for the rest of this one.
  package var endsInOperator: Bool { statement.trailingOperator != nil || problem?.continuesOnNextLine == true }

  /// True if the error doesn't depend on any variable's value: it comes from an unset variable or from shell syntax.
  package func failsForAnyValues(with error: ShellError) -> Bool {
    isVariableMissing || mistake == error || problem?.error == error
      || substitutedLines.contains { $0.failsForAnyValues(with: error) }
  }

  /// Returns the error with any secrets from this line masked.
  package func masked(_ error: any Error, in session: Session) -> any Error {
    let hasShowSecretsFlag = words.prefix { $0.text != "--" }.contains {
      $0.looksLikeFlag && $0.text == "--\(GlobalFlags.showSecrets.flag.name)"
    }
    let mask = SecretMask(
      boundCall, table: session.table, showsValues: hasShowSecretsFlag || session.settings.showsSecrets,
      loginPassword: session.connection.password)
    return mask.applied(to: substitutedLines.reduce(error) { $1.masked($0, in: session) })
  }
}

extension CommandTable.Parsed {
  /// The command and those that it runs, from the outside in: `time put /a 1`, `put /a 1`.
  package var layers: [CommandTable.Parsed] {
    guard command.syntax != .quotation, let inner else { return [self] }  // `explain` doesn't run its command.
    return [self] + inner.layers + (loop?.sample.layers ?? [])
  }

  /// The ``layers`` of each valid command in a `$(…)`, at any depth.
  package var substitutedLayers: [CommandTable.Parsed] {
    guard nesting != nil else { return [] }
    let commands = layers.flatMap { $0.pending?.substitutions ?? [] }.compactMap { try? $0.line.command.get() }
    return commands.flatMap { $0.layers + $0.substitutedLayers }
  }

  /// True for a `put` that takes its value from its inner command.
  package var storesPipeline: Bool { inner != nil && command.syntax == .usual }

  /// True if the command may take a script's next lines as its input, or as a password.
  package var mayReadNextLines: Bool {
    guard redirection?.input == nil else { return false }
    if effects.contains(.readsInput) { return true }
    return !flags.isEmpty && command.flags.contains { $0.name == "interactive" && flags.isGiven($0) }
  }

  /// Everything that the line may do, including the commands that it runs and their pipes and files.
  package var allEffects: Effects {
    (layers + substitutedLayers).reduce([]) { $0.union($1.effects).union($1.redirection?.effects ?? []) }
  }
}
