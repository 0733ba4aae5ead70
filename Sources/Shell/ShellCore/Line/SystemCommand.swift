import ShellLanguage

/// A simple command in a line for the system shell: a program or a builtin, with its arguments.
struct SystemCommand: Sendable {
  /// Without keywords and redirections.
  var words: [SystemToken] = []
  var redirections: [(sign: String, target: SystemToken)] = []
  /// The operator before the command, or before the block that it begins. Empty at the start of the line.
  var separator = ""
  /// True in a pipeline or in parentheses, where the command can't affect the rest of the line.
  var isInSubshell = false
  /// True within `$(…)` or backticks.
  var isSubstituted = false
  /// The number of substitutions around the command, including `<(…)` and `>(…)`.
  var substitutionDepth = 0

  /// The programs that run another program, each with those of its short flags that take a value.
  private static let launchers = [
    "sudo": "CDghpRrTtUu", "doas": "Cu", "xargs": "adEILnPs", "time": "fo", "timeout": "ks", "nice": "n", "nohup": "",
    "env": "Cu", "exec": "a", "command": "", "setsid": "", "stdbuf": "eio",
  ]

  /// The words from the program's name on.
  var call: ArraySlice<SystemToken> { words.drop { $0.assignedName != nil } }

  var name: String { call.first?.programName ?? "" }

  /// The call, and those that it leads to: `sudo -u me xargs rm`, `xargs rm` and `rm`.
  var nestedCalls: [ArraySlice<SystemToken>] {
    var calls: [ArraySlice<SystemToken>] = []
    var rest = call
    while let program = rest.first {
      calls.append(rest)
      guard let flagsWithValues = Self.launchers[program.programName] else { break }
      rest.removeFirst()
      // `command -v` only looks up a name.
      if program.programName == "command", ["-v", "-V"].contains(rest.first?.text) { break }
      while let word = rest.first?.text {
        let isFlag = word.hasPrefix("-")
        guard isFlag || word.first?.isNumber == true || rest.first?.assignedName != nil else { break }
        let hasSeparateValue = isFlag && word.count == 2 && word.last.map(flagsWithValues.contains) == true
        rest = rest.dropFirst(hasSeparateValue ? 2 : 1)
      }
    }
    return calls
  }
}
