import ShellLanguage

/// A statement, read once. Running it, `--check`, `--batch`, the warnings and the highlighter all use this value.
///
///     time let n = ll /app/$env | wc -l        with `alias ll ls -l` and env=prod
///
///     time
///       inner  let n =
///         inner  ls -l /app/prod
///           redirection  | wc -l
package struct Line: Sendable {
  /// The statement as it was typed.
  package let statement: Statement
  /// The outermost command, or the first mistake.
  package let command: Result<CommandTable.Parsed, ShellError>
  /// The number of words from the operator on; 0 without one. Known even if the line has a mistake.
  package let tailCount: Int
  /// The variable that the line sets, also if its command has a mistake.
  package let assignedName: String?
  let habits: [LintWarning]
  private let isVariableMissing: Bool
  /// The words with the alias and the variables replaced, as far as they were read.
  let words: [Word]

  /// Reads a statement. Without variables, a `$` is an ordinary character.
  package init(
    _ statement: Statement, _ table: CommandTable, _ settings: Settings, _ variables: Variables = Variables()
  ) {
    var reader = LineReader(statement, table, settings, variables)
    do throws(ShellError) {
      var parsed = try reader.command(from: 0)
      parsed.isBackground = statement.isBackground
      command = .success(parsed)
      tailCount = reader.tailCount ?? 0
    } catch {
      command = .failure(error)
      tailCount = reader.tailCount ?? statement.words.dropFirst().drop { $0.sign == nil }.count
    }
    (self.statement, isVariableMissing) = (statement, reader.isVariableMissing)
    (assignedName, habits, words) = (reader.assignedName, reader.habits, reader.words)
  }

  /// Reads a write with only plain words, of which a script may have millions, without a ``LineReader``. Nil for other lines.
  init?(plain statement: Statement, _ table: CommandTable) {
    let words = statement.words
    guard statement.tail == nil, !statement.isBackground, !words.isEmpty,
      words.indices.allSatisfy({ words[$0].isPlain }),
      let found = table.soleCommands[words[0].bytes], found.syntax == .usual, found.plainWrite != nil
    else { return nil }
    let head = CommandTable.Head(parsed: .init(command: found), first: words[0], end: 1)
    do { command = .success(try table.parse(words[1...], after: head)) } catch { command = .failure(error) }
    (self.statement, self.words, tailCount, assignedName, habits, isVariableMissing) = (
      statement, words, 0, nil, [], false
    )
  }

  /// True if the line has this mistake whatever the values of its variables are.
  package func isCertain(_ error: ShellError) -> Bool {
    isVariableMissing || habits.contains { $0.message == error.message }
  }

  /// The error without the line's passwords.
  package func masked(_ error: any Error, _ table: CommandTable) -> any Error {
    PasswordMask(words.map(\.bytes), table: table).applied(to: error)
  }
}

extension CommandTable.Parsed {
  /// The command and those that it runs, from the outside in: `time put /a 1`, `put /a 1`.
  package var layers: [CommandTable.Parsed] { [self] + (command.syntax == .quotation ? [] : inner?.layers ?? []) }

  /// All that the line may do, with the commands that it runs and their pipes and files.
  package var allEffects: Effects {
    layers.reduce([]) { $0.union($1.effects).union($1.redirection?.effects ?? []) }
  }
}

extension Word {
  fileprivate var isPlain: Bool {
    !mayHaveVariables && gluedSign == nil && !(endsBare && bytes.last.map(";|<>".utf8.contains) == true)
  }

  /// The operator that the word is unless its command takes it as data. The calling shell has read an argument's quotes.
  package var sign: Statement.Tail.Operator? {
    bytes.count <= 2 && bytes.first.map("|<>".utf8.contains) == true && origin == .bare && endsBare
      ? Statement.Tail.Operator(rawValue: text) : nil
  }
}
