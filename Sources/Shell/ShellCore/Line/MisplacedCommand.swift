import ShellLanguage

/// An etch command in the part of a line that the system shell runs. In `get k > f && rm k`, `rm` would delete a file.
struct MisplacedCommand {
  let name: String
  /// The command with its arguments, as they were typed.
  private let text: String
  private let separator: String
  /// True after `xargs`, and in a line with a loop.
  private let isRepeated: Bool

  /// These mean the same in etch and in the system shell, or are what a line for that shell needs.
  private static let builtins: Set = ["echo", "sleep", "clear", "exit", "export", "cd", "pwd"]
  /// After a pipe, these can only mean the system's programs.
  private static let filters: Set = ["grep", "diff", "tree"]

  init?(in line: SystemLine, _ table: CommandTable, _ settings: Settings) {
    for command in line.commands {
      let calls = command.nestedCalls
      guard let call = calls.last, let name = call.first?.bareWord, !Self.builtins.contains(name),
        !calls.contains(where: { ["env", "command"].contains($0.first?.programName) })
      else { continue }
      let separator = command.separator.isEmpty ? "|" : command.separator  // The first program reads etch's pipe.
      if separator == "|", Self.filters.contains(name) { continue }
      guard table.beginsCommand(name) || (separator != "|" && settings.aliases[name] != nil) else { continue }
      self.name = name
      self.separator = separator
      isRepeated = line.outline.tokens.contains { ["xargs", "while", "for"].contains($0.bareWord) }
      let range = call[call.startIndex].range.lowerBound..<call[call.endIndex - 1].range.upperBound
      text = String(decoding: Array(line.text.utf8)[range], as: UTF8.self)
      return
    }
    return nil
  }

  func error(at sign: Word, hiding finder: SecretFinder) -> ShellError {
    let text = finder.holdsSecret(text) ? "\(name) …" : text
    let prefix = SystemLine.stateBuiltins.contains(name) ? "command" : "env"  // `env` can't run a builtin.
    return .badArguments(
      "the line was not run, because etch's `\(name)` cannot follow a pipe or redirection",
      cause: "everything after | or > goes to the system shell",
      remedy: "\(advice(for: text)); for the system's `\(name)`, write `\(prefix) \(text)`", at: sign)
  }

  fileprivate static let adviceForPipe =
    "etch runs a command after a pipe only as ` | each NAME COMMAND`, or as a final ` | put KEY` without a value"

  /// How to run etch's command instead.
  private func advice(for text: String) -> String {
    if isRepeated || separator == "|" { return Self.adviceForPipe }
    if separator == "||" { return "etch has no `||`; for a conditional write, use `txn if`" }
    return "for etch's command, write `\(text)` on its own line"
  }
}

extension Session {
  /// The remedy for a `!` line that has failed because only etch has one of its commands; nil for any other failure.
  package func remedy(forMissingProgramIn line: SystemLine) -> String? {
    let names = line.commands.compactMap { $0.nestedCalls.last?.first?.programName }
    let name = names.first { table.beginsCommand($0) && !variables.findsProgramOrBuiltin($0) }
    return name.map { "the system shell cannot run etch's `\($0)`; \(MisplacedCommand.adviceForPipe)" }
  }
}
