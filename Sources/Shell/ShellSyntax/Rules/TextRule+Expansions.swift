import ShellLanguage
import SystemShell

// An assignment, a word with an expansion, and each word in `$(…)` mean what they mean in Bash, or are refused. Other
// words are more lenient, so that values such as `a&b` and `$5` need no quotes.
extension TextRule {
  /// Bash acts on these variables.
  private static let specialVariables: Set = ["IFS", "SECONDS", "RANDOM"]

  /// `a=1 get /a`, `a=1 > FILE`, `IFS=,`
  static func malformedAssignment(_ site: Site) -> ShellError? {
    let command = site.command
    guard command.command?.syntax == .variable, let (name, value) = command.words[0].assignment else { return nil }
    if specialVariables.contains(name) {
      return .badArguments("\(name) has a meaning in Bash that etch lacks", remedy: "choose another name", at: value)
    }
    if let extra = command.words.dropFirst().first ?? command.redirections.firstOperator {
      return .badArguments(
        "an assignment must be a whole statement",
        remedy: "quote a value that has spaces; to store a command's result, write \(name)=$(COMMAND)", at: extra)
    }
    guard value.sourceIfLossy != nil else { return nil }
    return .badArguments(
      "the value would lose its quotes or backslashes",
      remedy: "put it in single quotes; for JSON with variables, write `let \(name) = echo JSON`", at: value)
  }

  /// `"{\"day\": \"$(date)\"}"`
  static func expansionInJSON(at index: Int, in words: [Word], _ site: Site) -> ShellError? {
    let isAssigned = site.command.command?.syntax == .variable
    let word = isAssigned ? words[index].assignment?.value ?? words[index] : words[index]
    guard !word.expansions.isEmpty, word.isJSONWithVariables || word.sourceIfLossy?.first == UInt8(ascii: "{") else {
      return nil
    }
    return word.expansionInDocumentError
  }

  /// `a=$1`, `a=x&y`, `$(ls ~)`, `$(cat *.txt)`
  static func foreignSyntax(at index: Int, in words: [Word], _ site: Site) -> ShellError? {
    let word = words[index]
    let syntax = site.command.command?.syntax
    let isAssigned = syntax == .variable || (syntax == .program && words[...index].allSatisfy(\.isAssignment))
    guard isAssigned || site.isSubstituted || !word.expansions.isEmpty, word.origin != .hereDocument,
      !word.isUnquotedJSON
    else { return nil }
    if let error = word.errorOfForeignExpansion(expandsTilde: isAssigned || site.isSubstituted) { return error }
    let text = BashText([word])
    // Other rules explain the separators of etch's commands, and comparisons have their own use for these signs.
    if syntax != .program, Separator(word) != nil, word.bytes.count <= 2 { return nil }
    let signs = syntax == .requests || syntax == .comparisons ? "|&" : "|&;<>()"
    var found = text.unquoted.first(where: signs.utf8.contains).map { String(Unicode.Scalar($0)) }
    if !isAssigned, text.hasBraceExpansion { found = "{" }
    if syntax == .program, !isAssigned, let wildcard = text.unquoted.first(where: Word.isWildcard) {
      found = String(Unicode.Scalar(wildcard))
    }
    guard let found else { return nil }
    let otherWay = syntax == .program ? "; to leave it to the system shell, put ! before the program" : ""
    return .badArguments(
      "an unquoted \(found) is not supported here", remedy: "if it is meant as text, quote it\(otherWay)", at: word)
  }
}

extension Word {
  /// The error for backticks, a special parameter, an unknown modifier or `~`, wherever they are outside single quotes.
  func errorOfForeignExpansion(expandsTilde: Bool) -> ShellError? {
    let text = BashText([self])
    if let expansion = text.expansions.first(where: { !$0.hasPrefix("$'") }) {
      if expansion.hasPrefix("`") { return .backticks(in: self) }
      let isModifier = expansion.hasPrefix("${") && expansion.dropFirst(2).first?.isNumber == false
      return isModifier ? .variableModifier(in: self) : .specialParameter(at: self)
    }
    guard expandsTilde, text.unquoted.contains(UInt8(ascii: "~")) else { return nil }
    let paths = Word(text.unquoted).assignment?.value.bytes.split(separator: UInt8(ascii: ":")) ?? [text.unquoted[...]]
    guard paths.contains(where: { $0.first == UInt8(ascii: "~") }) else { return nil }
    return .badArguments("~ is not supported here", remedy: "write $HOME; \(adviceToQuote)", at: self)
  }
}
