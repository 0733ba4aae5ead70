import ShellFlags
import ShellLanguage

/// A parsed statement. Running it, `--check`, `--batch` and the highlighter all use this value.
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
  /// The number of words in the pipe or redirection, including its operator. Known even if the line has an error.
  package let tailWordCount: Int
  /// The variable that the line sets, even if its command has an error.
  package let assignedName: String?
  /// The error for the first word that a Unix shell would read as syntax. ``command`` has taken that word as text, so
  /// that the command's other words and its input can still be found.
  package let mistake: ShellError?
  /// The word with the operator or the final backslash for which the line is refused; otherwise nil.
  package let refusedOperator: Word?
  private let isVariableMissing: Bool
  /// The words with the alias and the variables replaced, as far as they were read.
  let words: [Word]

  /// - Parameter expander: nil if the variables are not known, which leaves each `$NAME` as it is.
  package init(_ statement: Statement, _ table: CommandTable, _ settings: Settings, _ expander: VariableExpander? = nil)
  {
    self.init(LineReader(statement, table, settings, expander))
  }

  init(_ reader: consuming LineReader) {
    var reader = reader
    let statement = reader.statement
    do throws(ShellError) {
      try reader.refuseSpaceAfterBackslash()
      var parsed = try reader.command(from: 0)
      parsed.isBackground = statement.isBackground
      command = .success(parsed)
      tailWordCount = reader.tailWordCount ?? 0
    } catch {
      command = .failure(error)
      // If the error came before the operator was found, count from the first word that looks like an operator.
      tailWordCount = reader.tailWordCount ?? statement.words.dropFirst().drop(while: { $0.sign == nil }).count
    }
    self.statement = statement
    isVariableMissing = reader.isVariableMissing
    assignedName = reader.assignedName
    mistake = reader.mistake
    refusedOperator = reader.refusedOperator
    words = reader.words
  }

  /// A fast path for a `put` or `del` without variables or operators. Returns nil for any other statement.
  init?(plain statement: Statement, _ table: CommandTable) {
    let words = statement.words
    guard statement.tail == nil, !statement.isBackground, !words.isEmpty,
      words.indices.allSatisfy({ words[$0].isPlain }),
      let writeCommand = table.singleWordCommands[words[0].bytes], writeCommand.syntax == .usual,
      writeCommand.plainWrite != nil
    else { return nil }
    let head = CommandTable.Head(parsed: .init(command: writeCommand), first: words[0], end: 1)
    do { command = .success(try table.parse(words[1...], after: head)) } catch { command = .failure(error) }
    self.statement = statement
    self.words = words
    tailWordCount = 0
    assignedName = nil
    mistake = nil
    refusedOperator = nil
    isVariableMissing = false
  }

  /// The line `whole`, in which `put` runs `source` to get its value.
  init(_ whole: Line, as put: Line, readingFrom source: Line) {
    command = put.command.flatMap { parsed in
      source.command.map { inner in
        var parsed = parsed
        parsed.inner = inner
        return parsed
      }
    }
    statement = whole.statement
    words = whole.words
    tailWordCount = whole.tailWordCount
    assignedName = nil
    mistake = source.mistake ?? put.mistake
    refusedOperator = put.refusedOperator ?? source.refusedOperator
    isVariableMissing = put.isVariableMissing
  }

  /// The same line, as one that was written for Bash.
  package func pasted(asEtcdctl: Bool) -> Line {
    var line = self
    line.command = command.map { parsed in
      var parsed = parsed
      parsed.context = LineContext(asEtcdctl ? .etcdctlInBash : .etchInBash)
      return parsed
    }
    return line
  }

  /// The command to run. Throws if the line must not run.
  package func validCommand() throws(ShellError) -> CommandTable.Parsed {
    if let mistake { throw mistake }
    return try command.get()
  }

  /// True if a Unix shell would take the next line for the rest of this one.
  var endsInOperator: Bool {
    guard let refusedOperator, let last = statement.words.last else { return statement.trailingOperator != nil }
    return refusedOperator.hasPosition(of: last) || statement.trailingOperator != nil
  }

  /// True if the error doesn't depend on any variable's value: it comes from an unset variable or from shell syntax.
  package func failsForAnyValues(with error: ShellError) -> Bool { isVariableMissing || mistake == error }

  /// Returns the error with any secrets from this line masked.
  package func masked(_ error: any Error, in session: Session) -> any Error {
    let hasShowSecretsFlag = words.prefix { $0.text != "--" }.contains {
      $0.looksLikeFlag && $0.text == "--\(GlobalFlags.showSecrets.flag.name)"
    }
    let mask = SecretMask(
      words, table: session.table, showsValues: hasShowSecretsFlag || session.settings.showsSecrets,
      loginPassword: session.connection.password)
    return mask.applied(to: error)
  }
}

extension CommandTable.Parsed {
  /// The command and those that it runs, from the outside in: `time put /a 1`, `put /a 1`.
  package var layers: [CommandTable.Parsed] {
    guard command.syntax != .quotation, let inner else { return [self] }  // `explain` doesn't run its command.
    return [self] + inner.layers + (loop?.sample.layers ?? [])
  }

  /// True if the command may take a script's next lines as its input, or as a password.
  package var mayReadNextLines: Bool {
    guard redirection?.input == nil else { return false }
    return effects.contains(.readsInput) || command.flags.contains { $0.name == "interactive" && flags.isGiven($0) }
  }

  /// Everything that the line may do, including the commands that it runs and their pipes and files.
  package var allEffects: Effects {
    layers.reduce([]) { $0.union($1.effects).union($1.redirection?.effects ?? []) }
  }
}

extension Word {
  /// True if the word has no variable, and nothing that looks like a shell operator.
  fileprivate var isPlain: Bool {
    if mayHaveVariables || mayBeShellSyntax { return false }
    guard endsBare, let last = bytes.last else { return !endsInEscapedBlank }
    return !last.isOperatorSign && last != UInt8(ascii: ";") && last != UInt8(ascii: "&")
  }
}
