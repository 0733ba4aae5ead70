import ShellLanguage
import ShellTerminal

extension Session {
  /// Runs the command after `NAME =`, and keeps its result.
  ///
  /// - Parameter assignment: the words from the name on. It may end in a pipe, whose output is kept then.
  package func keepResult(of assignment: Statement) async throws {
    let name = try variableName(in: assignment)
    changeVariables { $0.areInUse = true }
    try checkCommand(assignment)
    let result = KeptResult(errors: console)
    let output = Console(sink: result, isRedirected: true)
    let skipped = skippedCount
    try await run(assignment.dropping(2), on: output)
    output.flush()
    guard skippedCount == skipped else {
      if variables.parameters.contains(name.text) { return }
      throw ShellError(
        "a dry run has no value for \(name.text)", remedy: "give it one with -v \(name.text)=VALUE",
        status: ExitStatus.badFeature, at: name)
    }
    changeVariables { $0.keep(result.value, revision: result.revision, as: name.text) }
  }

  /// - Parameter assignment: the words from the name on.
  package func variableName(in assignment: Statement) throws(ShellError) -> Word {
    let name = assignment.words[0]
    guard assignment.words.count > 2, assignment.words[1].isKeyword("="), Word.isVariableName(name.bytes) else {
      throw ShellError.badArguments(
        "let needs a name, a = with blanks around it, and a command",
        remedy: "for example let id = lease grant 60, or let port = echo 8080", at: name)
    }
    return name
  }

  /// Many shells take a text after the sign.
  package func checkCommand(_ assignment: Statement) throws(ShellError) {
    let command = settings.expanded([assignment.words[2]])[0]
    let name = table.fullFirst(command.text)
    if command.isOperator || command.looksLikeFlag || table[name] != nil || !table.family(name).isEmpty { return }
    var error = table.unknownCommand(command)
    let text = assignment.words[2..<(assignment.tail?.index ?? assignment.words.count)]
    let quoted = text.map { Quoting.quoted($0.bytes) }.joined(separator: " ")
    error.remedy = "for a text: let \(assignment.words[0].text) = echo \(quoted)"
    throw error
  }
}

extension Statement {
  /// The statement without its first words.
  package func dropping(_ count: Int) -> Statement {
    var rest = self
    rest.words.removeFirst(count)
    rest.tail?.index -= count
    return rest
  }
}
