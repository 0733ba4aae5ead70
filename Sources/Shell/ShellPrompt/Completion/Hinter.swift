import ShellCore
import ShellLanguage

/// Shows the missing arguments in grey after the line being typed.
///
///     lease grant |<ttl>        put /app |[value]        get --limit |N
struct Hinter: Sendable {
  let translator: Translator

  private var table: CommandTable { translator.table }
  private var settings: Settings { translator.settings }

  /// Returns the hint, or nil if no argument is missing. It starts with a space if the cursor is right after a word.
  func hint(_ line: String) -> String? {
    guard let typed = TypedLine(line, rule: table.systemLineRule(settings)), typed.quote == nil else { return nil }
    if typed.words.isEmpty, typed.typed.isEmpty { return nil }
    // The word at the cursor counts as complete, so the hint starts after it.
    let isInWord = typed.start < line.utf8.count
    if isInWord, typed.typed.first == UInt8(ascii: "-"), !typed.words.isEmpty {
      return flagHint(typed)
    }
    var given = typed
    if isInWord {
      given.words.append(Word(typed.typed))
      given.typed = []
    }
    guard let missing = missing(given) else { return nil }
    return (isInWord ? " " : "") + missing
  }

  private func missing(_ line: TypedLine) -> String? {
    let isTranslated = translator.wordsForCompletion(line.words) != line.words
    // Another tool's command, such as `cat`, may not accept the optional arguments of its etch equivalent.
    if isTranslated, translator.translate(command: Statement(words: line.words)).isValid { return nil }
    switch translator.expectation(at: line) {
    case .command: return line.words.isEmpty ? nil : "<command>"
    case .flag, .file, .nothing: return nil
    case .member(let family): return family.map(\.subcommandName).joined(separator: "|")
    case .flagValue(let flag, _): return flag.placeholder
    case .keyword(let words): return words.joined(separator: "|")
    case .comparison: return "value(<key>) = <value>"
    case .parameter(let parameter, let command, let words):
      // Few commands need a range, and the hint would make a complete line look unfinished.
      if parameter.name == "range_end" { return nil }
      if command.takesSeveralNames, !words.isEmpty { return nil }
      if isTranslated { return parameter.usage }
      let index = command.parameters.firstIndex { $0.name == parameter.name }!
      let rest = command.parameters[index...].map { $0.isRepeated && !words.isEmpty ? "[\($0.name)]..." : $0.usage }
      let isOnlyName = words.isEmpty && !settings.expanded(line.words).contains(where: \.looksLikeFlag)
      return (rest + (isOnlyName && !command.flags.isEmpty ? ["[flags]"] : [])).joined(separator: " ")
    }
  }

  /// The placeholder for the value of a flag that is fully typed.
  private func flagHint(_ line: TypedLine) -> String? {
    var given = line
    given.words.append(Word(line.typed))
    given.typed = []
    if case .flagValue(let flag, _) = translator.expectation(at: given) { return " " + flag.placeholder }
    return nil
  }
}
