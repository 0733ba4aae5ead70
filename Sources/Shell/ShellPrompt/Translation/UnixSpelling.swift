import ShellLanguage

/// Translates the Unix shell idioms that the word patterns of `CommandSpelling` cannot express.
enum UnixSpelling {
  static func translate(_ words: [Word]) -> Rewrite? {
    jobCommand(words) ?? expandingBraces(words) ?? sortedListing(words) ?? forcedRemoval(words) ?? assignment(words)
  }

  /// `kill -9 %1 %2` and `fg %1`. `%%` and its synonyms are dropped, so that the command uses its default job.
  private static func jobCommand(_ words: [Word]) -> Rewrite? {
    let name = words[0].text
    guard ["kill", "stop", "unwatch", "fg"].contains(name) else { return nil }
    let jobs = words.dropFirst().map(\.text).drop { ["-2", "-9", "-15", "-INT", "-KILL", "-TERM"].contains($0) }
    guard !jobs.isEmpty, jobs.allSatisfy({ $0.hasPrefix("%") }) else { return nil }
    let numbers = jobs.filter { !["%", "%%", "%+"].contains($0) }.map { Word(String($0.dropFirst())) }
    return Rewrite(
      words: [Word(name == "fg" ? "fg" : "unwatch")] + numbers, reason: "etch names a job by its number",
      isCertain: true)
  }

  /// `cp KEY{,.bak}` and `mv /app/{old,new}`
  private static func expandingBraces(_ words: [Word]) -> Rewrite? {
    guard ["cp", "mv"].contains(words[0].text), let last = words.last, last.origin == .bare, !last.mayHaveVariables,
      let match = last.text.wholeMatch(of: /([^{}]*)\{([^{},]*),([^{},]*)\}([^{}]*)/)
    else { return nil }
    let (_, prefix, first, second, suffix) = match.output
    return Rewrite(
      words: words.dropLast() + [first, second].map { Word("\(prefix)\($0)\(suffix)") },
      reason: "etch does not expand braces, so both names must be written out")
  }

  /// `ls -ltr`, `ll -S` and `ls -1`, as a sorted listing has no columns. Next to -t or -S, -r reverses the order.
  private static func sortedListing(_ words: [Word]) -> Rewrite? {
    guard ["ls", "ll", "la"].contains(words[0].text) else { return nil }
    let knownLetters = "lrRtSsaA1FGChp"
    let candidates = zip(words, words.dropFirst()).filter { $0.0.text != "--rev" }.map(\.1)  // Not `--rev -1`.
    let flags = candidates.filter { $0.looksLikeFlag && $0.text.dropFirst().allSatisfy(knownLetters.contains) }
    let letters = flags.map(\.text).joined()
    let isReversed = letters.contains("r")
    var command = ["ls", "--order"]
    switch letters.last(where: "tS".contains) {
    case "t": command.append(isReversed ? "oldest" : "newest")
    case "S": command.append(isReversed ? "smallest" : "largest")
    case nil where letters.contains("1") && !isReversed: command.append("name")
    default: return nil
    }
    if words[0].text != "ls" || letters.contains("l") || letters.contains("s") { command.append("-l") }
    if letters.contains("R") { command.append("-r") }
    return Rewrite(
      words: command.map { Word($0) } + words.dropFirst().filter { !flags.contains($0) },
      reason: "etch sorts a listing with --order", isCertain: true)
  }

  /// Turns `rm -rf` into `rm -r`. This needs no approval, because `rm -r` asks for confirmation itself.
  private static func forcedRemoval(_ words: [Word]) -> Rewrite? {
    let flags = words.filter(\.looksLikeFlag)
    let letters = Set(flags.flatMap { $0.text.lowercased().dropFirst() })
    guard words[0].text == "rm", letters.contains("r"), letters.isSubset(of: "rfv") else { return nil }
    return Rewrite(
      words: [words[0], Word("-r")] + words.dropFirst().filter { !$0.looksLikeFlag },
      reason: "this command does not take -f in etch", isCertain: true)
  }

  /// `export NAME=VALUE`, as in runbooks.
  private static func assignment(_ words: [Word]) -> Rewrite? {
    guard words.count == 2, words[0].text == "export", words[1].isAssignment else { return nil }
    return Rewrite(words: [words[1]], reason: "programs get all of etch's variables")
  }
}
