/// A simple command in a line for the system shell: a program or a builtin, with its arguments.
package struct SystemCommand: Sendable {
  /// Without keywords and redirections.
  package var words: [SystemToken] = []
  package var redirections: [(sign: String, target: SystemToken)] = []
  /// The operator before the command, or before the block that it begins. Empty at the start of the line.
  package var separator = ""
  /// True in a pipeline or in parentheses, where the command can't affect the rest of the line.
  package var isInSubshell = false
  /// True within `for`, `while` or `until`.
  package var isInLoop = false
  /// True within `$(…)` or backticks.
  package var isSubstituted = false
  /// The number of substitutions around the command, including `<(…)` and `>(…)`.
  package var substitutionDepth = 0

  /// The programs that run another program, each with those of its short flags that take a value.
  private static let launchers = [
    "sudo": "CDghpRrTtUu", "doas": "Cu", "xargs": "adEILnPs", "time": "fo", "timeout": "ks", "nice": "n", "nohup": "",
    "env": "Cu", "exec": "a", "command": "", "setsid": "", "stdbuf": "eio",
  ]

  /// The programs whose status 1 means "no match" or "false".
  private static let predicates: Set = [
    "grep", "egrep", "fgrep", "zgrep", "xzgrep", "pgrep", "rg", "ag", "ack", "pidof", "diff", "cmp", "test", "[", "[[",
    "expr", "which",
  ]
  /// The programs that usually lead to a predicate's answer. Unlike sed, awk and sort, they can't write a file.
  private static let harmlessPrograms: Set = [
    "base64", "cat", "cut", "echo", "exit", "false", "gojq", "head", "jq", "tail", "tr", "true", "wc",
  ]
  /// These can act too, but hardly while their output is stored.
  private static let computingPrograms: Set = [
    "awk", "basename", "date", "dirname", "expr", "hostname", "md5sum", "paste", "printf", "rev", "sed", "seq",
    "sha256sum", "sort", "uname", "uniq", "whoami",
    "uuidgen",
    "yq",
  ]
  /// The launchers that pass on their program's status. `sudo` and `doas` also have status 1 if they fail themselves.
  private static let transparentLaunchers: Set = ["env", "command", "nice", "timeout"]

  /// The words from the program's name on.
  package var call: ArraySlice<SystemToken> { words.drop { $0.assignedName != nil } }

  package var name: String { call.first?.programName ?? "" }

  /// The program whose status the command has: `grep` in `env LC_ALL=C grep x`.
  package var decidingName: String {
    nestedCalls.compactMap(\.first?.programName).first { !Self.transparentLaunchers.contains($0) } ?? name
  }

  /// False for an assignment or a builtin that must not be moved into a subshell.
  var isProgram: Bool {
    !SystemLine.stateBuiltins.contains(name) && !["", "exec", "exit", "mapfile", "printf", "readarray"].contains(name)
  }

  package var isPredicate: Bool { Self.predicates.contains(decidingName) }

  /// True if status 1 means "no", and any other is an error.
  package var answersWithOne: Bool { isPredicate || SystemLine.jsonTools.contains(decidingName) }

  /// True if the status depends on what the input says. That of jq does only with -e.
  package var testsInput: Bool {
    isPredicate
      || (answersWithOne && call.contains { $0.text.wholeMatch(of: /-[A-Za-z]*e[A-Za-z]*|--exit-status/) != nil })
  }

  package var onlyChecks: Bool { isPredicate || Self.harmlessPrograms.contains(decidingName) }

  /// True for a check, a filter, or another program that is used only for its output.
  package var onlyComputes: Bool { onlyChecks || Self.computingPrograms.contains(decidingName) }

  /// The call, and those that it leads to: `sudo -u me xargs rm`, `xargs rm` and `rm`.
  package var nestedCalls: [ArraySlice<SystemToken>] {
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
