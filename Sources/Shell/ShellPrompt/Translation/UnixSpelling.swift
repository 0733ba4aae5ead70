import ShellLanguage

/// The Unix shell habits that a fixed pattern of words cannot describe.
enum UnixSpelling {
  static func translate(_ words: [Word]) -> [Word]? { jobCommand(words) ?? expandingBraces(words) }

  /// Advice for a flag that etch lacks, and that cannot be ignored because it changes the result.
  static func advice(for words: [Word]) -> String? {
    for flag in Statement(words: words).flagNames {
      switch (words[0].text, flag) {
      case ("find", "-delete"):
        return "use `rm` with a pattern for each depth, as in `rm /tmp/lock* /tmp/*/lock*`; it asks before it deletes"
      case ("find", "-exec"): return "pass a pattern to the command, as in `get /app/*/port` or `rm /tmp/lock*`"
      case ("tree", "-d"): return "use `du DIRECTORY` to see directories, or limit the depth with `tree -L DEPTH`"
      case ("du", "-a"), ("du", "-ah"): return "use `ls -lRS DIRECTORY` to see the size of every key"
      default: continue
      }
    }
    return nil
  }

  /// `kill -9 %1 %2` and `fg %1`. Without a number, `%%` selects the job that the command would use by default.
  private static func jobCommand(_ words: [Word]) -> [Word]? {
    let name = words[0].text
    guard ["kill", "stop", "unwatch", "fg"].contains(name) else { return nil }
    let jobs = words.dropFirst().map(\.text).drop { ["-2", "-9", "-15", "-INT", "-KILL", "-TERM"].contains($0) }
    guard !jobs.isEmpty, jobs.allSatisfy({ $0.hasPrefix("%") }) else { return nil }
    let numbers = jobs.filter { !["%", "%%", "%+"].contains($0) }.map { Word(String($0.dropFirst())) }
    return [Word(name == "fg" ? "fg" : "unwatch")] + numbers
  }

  /// `cp KEY{,.bak}` and `mv /app/{old,new}`
  private static func expandingBraces(_ words: [Word]) -> [Word]? {
    guard ["cp", "mv"].contains(words[0].text), let last = words.last, last.origin == .bare, !last.mayHaveVariables,
      let match = last.text.wholeMatch(of: /([^{}]*)\{([^{},]*),([^{},]*)\}([^{}]*)/)
    else { return nil }
    return words.dropLast() + [match.2, match.3].map { Word("\(match.1)\($0)\(match.4)") }
  }
}
