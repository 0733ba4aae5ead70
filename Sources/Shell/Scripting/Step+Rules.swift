import ShellCore
import ShellLanguage
import ShellSyntax

extension Block.Step {
  /// Throws if the command would take the lines after the block as its input.
  func checkInput(of line: Line) throws(ShellError) {
    guard let parsed = line.knownCommand, parsed.redirection?.input == nil,
      let reader = parsed.layers.first(where: \.mayReadNextLines)
    else { return }
    throw .badArguments(
      "\(reader.command.name) cannot read further lines in a list or block",
      remedy: "give its input as an argument, as a here-document or with `< FILE`", at: statement.words[0])
  }

  /// Throws if a branch depends on a command that has no "no".
  package func checkAnswer(of line: Line) throws(ShellError) {
    guard use == .answer, let parsed = line.knownCommand, !parsed.hasNo else { return }
    let name = (parsed.command.syntax == .variable ? parsed.substitutedLayers.first ?? parsed : parsed).command.name
    let isCondition = statement.position == .condition
    let remedy =
      if name == "get" {
        """
        test one key with `get KEY`, without `etcdctl`, --prefix, --missing-ok, a final / or an @REVISION; quote a \
        name that has an @; for a directory or pattern, use `ls`
        """
      } else if isCondition {
        "use a command such as `get KEY`, `assert` or `[ … ]`; see `help language conditions`"
      } else {
        "for A && B || C, write `if A; then B; else C; fi`; otherwise remove the || and what follows: an error stops the script anyway"
      }
    throw .badArguments(
      "this command never answers \"no\", so it cannot stand \(isCondition ? "in a condition" : "before ||")",
      cause: "etch never takes an error, such as an outage, for a \"no\"", remedy: remedy, at: statement.words[0])
  }
}

extension Line {
  /// Nil if the line has an error, or if its flags and arguments depend on a `$(…)`.
  fileprivate var knownCommand: CommandTable.Parsed? {
    guard case .success(let parsed) = command, parsed.pending?.isPlaceholderValid != false else { return nil }
    return parsed
  }
}
