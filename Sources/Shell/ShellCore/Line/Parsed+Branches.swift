import ShellLanguage
import SystemShell

extension CommandTable.Parsed {
  /// The error if a branch would miss the answer of a command with a pipe or redirection. The text after `|` or `>` goes
  /// to the system shell, which neither learns the command's status, nor starts if the command fails without output.
  func branchMistake(isCondition: Bool) -> ShellError? {
    guard let output = redirection?.output, !command.runsSystemLine else { return nil }
    let separators = output.line.outline.outerSeparators
    if isCondition, !separators.isDisjoint(with: ["||", ";"]) {
      return .badArguments(
        "the rest of this condition would be skipped if \(command.name) finds nothing",
        remedy: "test the alternative with `elif`, or put it before \(command.name)", at: output.sign)
    }
    let branches = !separators.isDisjoint(with: ["||", "&&"]) || (isCondition && output.kind == .pipe)
    let pipeline = output.line.commands.prefix { ["", "|"].contains($0.separator) }
    guard branches, command.no?.needsAsking(self) == true, pipeline.last?.answersWithOne != true else { return nil }
    return .badArguments(
      "the \"no\" of \(command.name) would be lost after the \(output.sign.text), and count as a success",
      remedy: "write `if \(command.name) … > FILE; then`, or end the pipeline with a test such as `grep -q`",
      at: output.sign)
  }
}
