import ShellLanguage

extension Guards {
  /// Throws if the system shell would run one of etch's commands, or if a failure could go unnoticed into a stored value.
  ///
  /// - Parameter isStored: true if `let` or `put` stores the output.
  package func checkSystemLines(of parsed: CommandTable.Parsed, isStored: Bool = false) throws(ShellError) {
    // In a script, a line for Bash keeps Bash's meaning.
    let refusesCommands = parsed.context.syntax == .own || session.isTypedAtPrompt
    var isStored = isStored
    for layer in parsed.layers {
      if refusesCommands, let refusal = layer.redirection?.output?.refusal { throw refusal }
      if isStored, layer.systemLine?.outline.hasUncheckedPipe == true {
        throw ShellError.badArguments(
          "the line was not run, because etch cannot tell whether each program in its pipeline succeeds",
          cause: "the line has a syntax error, or syntax such as &, <<, (( or a backslash within backticks",
          remedy: "simplify the line, or leave the check to a shell with `bash -o pipefail -c '…'`",
          at: layer.redirection?.output?.sign ?? layer.words.first)
      }
      if layer.command.syntax == .assignment || layer.storesPipeline { isStored = true }
    }
  }
}
