import ShellCore
import ShellLanguage
import ShellSyntax

/// Shows the missing arguments in grey after the line being typed.
///
///     lease grant |<ttl>        put /app |[value]        get --limit |N
struct Hinter: Sendable {
  let translator: Translator

  /// Returns the hint, or nil if no argument is missing. It starts with a space if the cursor is right after a word.
  func hint(_ line: String) -> String? {
    guard let parsed = TypedLine(line, translator.parser), parsed.quote == nil, !parsed.isPipedPut else { return nil }
    if parsed.words.isEmpty, parsed.typed.isEmpty { return nil }
    // The word at the cursor counts as complete, so the hint starts after it.
    let isInWord = parsed.start < line.utf8.count
    guard isInWord else { return missingArguments(parsed) }
    var finished = parsed
    finished.words.append(Word(parsed.typed))
    finished.typed = []
    let isFlag = parsed.typed.first == UInt8(ascii: "-") && !parsed.words.isEmpty
    let missing = isFlag ? missingFlagValue(finished) : missingArguments(finished)
    return missing.map { " " + $0 }
  }

  private func missingArguments(_ line: TypedLine) -> String? {
    let isTranslated = translator.wordsForCompletion(line.words) != line.words
    // Don't hint at optional arguments for another tool's command, such as `cat`, which may not accept them.
    if isTranslated, translator.translate(command: Statement(words: line.words)).isValid { return nil }
    switch translator.expectation(at: line) {
    case .command: return line.words.isEmpty ? nil : "<command>"
    case .flag, .file, .nothing: return nil
    case .subcommand(let family): return family.map(\.subcommandName).joined(separator: "|")
    case .flagValue(let flag, _): return flag.placeholder
    case .keyword(let words): return words.joined(separator: "|")
    case .comparison: return "value(<key>) = <value>"
    case .parameter(let parameter, let command, let words):
      // Omit the rarely used range end, because the hint would make a complete line look unfinished.
      if parameter.name == "range_end" { return nil }
      if command.takesSeveralNames, !words.isEmpty { return nil }  // Further names are optional.
      if isTranslated { return parameter.usage }
      let index = command.parameters.firstIndex { $0.name == parameter.name }!
      // List the remaining parameters. A repeated parameter becomes optional once there is an argument. Add `[flags]`
      // if only the command's name has been typed.
      let rest = command.parameters[index...].map { $0.isRepeated && !words.isEmpty ? "[\($0.name)]..." : $0.usage }
      let isOnlyName =
        words.isEmpty && !translator.parser.expandingAlias(in: line.words).contains(where: \.looksLikeFlag)
      return (rest + (isOnlyName && !command.flags.isEmpty ? ["[flags]"] : [])).joined(separator: " ")
    }
  }

  private func missingFlagValue(_ line: TypedLine) -> String? {
    if case .flagValue(let flag, _) = translator.expectation(at: line) { return flag.placeholder }
    return nil
  }
}
