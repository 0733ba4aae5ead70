import ShellLanguage
import SystemShell

extension CommandTable.Parsed {
  /// The error if a branch would miss the answer of a command with a pipe or redirection. The text after `|` or `>` goes
  /// to the system shell, which neither learns the command's status, nor starts if the command fails without output.
  func branchMistake(isCondition: Bool) -> ShellError? {
    guard let output = redirection?.output, !command.runsSystemLine else { return nil }
    let separators = output.line.outline.outerSeparators
    if isCondition, command.no != nil, !separators.isDisjoint(with: ["||", ";"]) {
      return .badArguments(
        "the rest of this condition would be skipped if \(command.name) answers \"no\"",
        remedy: "test the alternative with `elif`", at: output.sign)
    }
    let commands = output.line.commands
    let pipeline = commands.prefix { ["", "|"].contains($0.separator) }
    let ignoresAnswer = commands.dropFirst(pipeline.count).allSatisfy {
      ["true", ":"].contains($0.name) && $0.redirections.isEmpty
    }
    let branches =
      (!separators.isDisjoint(with: ["||", "&&"]) && !ignoresAnswer) || (isCondition && output.kind == .pipe)
    guard branches, command.no?.needsAsking(self) == true, pipeline.last?.testsInput != true else { return nil }
    return .badArguments(
      "the \"no\" of \(command.name) would be lost after the \(output.sign.text), and count as a success",
      remedy: "write `if COMMAND > FILE; then`, or end the pipeline with a test such as `grep -q`",
      at: output.sign)
  }
}
