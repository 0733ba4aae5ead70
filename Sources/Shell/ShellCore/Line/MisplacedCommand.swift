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
      isRepeated = line.repeatsCommands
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

  fileprivate static func loopAdvice(for name: String) -> String {
    "to run `\(name)` for each item, end the line with ` | each NAME \(name) …`, and use $NAME in its arguments"
  }

  /// How to run etch's command instead.
  private func advice(for text: String) -> String {
    if isRepeated { return Self.loopAdvice(for: name) }
    return switch (separator, name) {
    case ("|", "put"), ("|", "set"):
      "end the line with ` | put KEY`, without a value, as in `get KEY | jq .port=81 | put KEY`"
    case ("|", "import"): "end the pipeline with `> FILE`, and then run `import FILE`"
    case (_, "each"): "write ` | each NAME COMMAND` after a single pipeline, outside parentheses"
    case ("|", _): Self.loopAdvice(for: name)
    case ("||", _): "run `\(text)` on its own line if the first command has failed"
    default: "for etch's command, write `\(text)` on its own line"
    }
  }
}

extension SystemLine {
  fileprivate var repeatsCommands: Bool { outline.tokens.contains { ["xargs", "while", "for"].contains($0.bareWord) } }
}

extension Session {
  /// The remedy for a `!` line that has failed because only etch has one of its commands; nil for any other failure.
  package func remedy(forMissingProgramIn line: SystemLine) -> String? {
    let names = line.commands.compactMap { $0.nestedCalls.last?.first?.programName }
    guard let name = names.first(where: { table.beginsCommand($0) && !variables.findsProgramOrBuiltin($0) }) else {
      return nil
    }
    if line.repeatsCommands {
      return "the system shell cannot run etch's `\(name)`; \(MisplacedCommand.loopAdvice(for: name))"
    }
    let use = name == "put" ? "run `put KEY $NAME`" : "pass $NAME to `\(name)` on its own line"
    return "the system shell cannot run etch's `\(name)`; store the output with `let NAME = !PROGRAM`, and then \(use)"
  }
}
