import ShellLanguage
import SystemShell

// An assignment, a word with an expansion, and each word in a condition or `$(…)` mean what they mean in Bash, or are refused. Other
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
    if (command.words[0].quotedSource ?? command.words[0].bytes).starts(with: "\(name)=(".utf8) {
      return .arrays(at: value)
    }
    if let extra = command.words.dropFirst().first ?? command.redirections.firstOperator {
      return .badArguments(
        "an assignment must be a whole statement",
        remedy: "quote a value that has spaces; to store a command's result, write \(name)=$(COMMAND)", at: extra)
    }
    guard value.sourceIfLossy != nil else { return nil }
    return .badArguments(
      "the value would lose its quotes or backslashes",
      remedy: "put it in single quotes; for JSON with variables, write `let NAME = echo JSON`", at: value)
  }

  /// `[ $a = b`, `test -f FILE`
  static func malformedTest(_ site: Site) -> ShellError? {
    guard let name = site.command.command?.name, name == "[" || name == "test" else { return nil }
    if let pattern = site.command.arguments.first(where: \.hasUnquotedWildcard) {
      return .badArguments(
        "a test compares whole texts, and takes no pattern",
        remedy: "to match one, write `if echo \"$NAME\" | grep -q REGEX`; for a literal * or ?, quote it", at: pattern)
    }
    do {
      _ = try TestExpression(site.command.arguments, isBracketed: name == "[", after: site.command.words[0])
      return nil
    } catch {
      return error
    }
  }

  /// `set +e`, which would write a key, and `echo -e`.
  static func shellOption(_ site: Site) -> ShellError? {
    let words = site.command.words
    if site.command.setsShellOption {
      return .badArguments(
        "etch cannot turn off a shell's options",
        remedy: "to continue after errors, use `:set keep-going on`; for a key of this name, use `put`", at: words[1])
    }
    guard site.command.command?.name == "echo",
      let option = site.command.arguments.prefix(while: \.isEchoOption).first(where: { $0.text != "-n" })
    else { return nil }
    return .badArguments("echo has only the option -n", remedy: "for escapes, write $'a\\tb'", at: option)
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
    if index == 0, let error = word.errorOfArithmeticCommand { return error }
    guard site.command.command != nil || index > 0 else { return nil }  // An unknown name has a better error.
    let isStrict = isAssigned || site.isStrict || !word.expansions.isEmpty
    guard isStrict || site.position == .block, word.origin != .hereDocument, !word.isUnquotedJSON else { return nil }
    let expandsTilde = isAssigned || site.isSubstituted || site.position != .line
    if let error = word.errorOfForeignExpansion(expandsTilde: expandsTilde, allowsBackticks: !isStrict) { return error }
    let text = BashText([word])
    // Other rules explain the separators of etch's commands, and comparisons have their own use for these signs.
    if syntax != .program, Separator(word) != nil, word.bytes.count <= 2 { return nil }
    var signs = syntax == .requests || syntax == .comparisons ? "|&" : "|&;<>()"
    if !isStrict { signs = signs.filter { $0 == ";" } }
    var found = text.unquoted.first(where: signs.utf8.contains).map { String(Unicode.Scalar($0)) }
    if !isAssigned, text.hasBraceExpansion { found = "{" }
    if syntax == .program, !isAssigned, let wildcard = text.unquoted.first(where: Word.isWildcard) {
      found = String(Unicode.Scalar(wildcard))
    }
    guard let found else { return nil }
    let shell = site.isSubstituted ? "put ! before the program" : "use `bash -c '…'`"
    let otherWay = syntax == .program ? "; to leave it to the system shell, \(shell)" : ""
    return .badArguments(
      "an unquoted \(found) is not supported here", remedy: "if it is meant as text, quote it\(otherWay)", at: word)
  }
}

extension SimpleCommand {
  var setsShellOption: Bool {
    words.count > 1 && words[1].bytes.first == UInt8(ascii: "+") && words[0].isKeyword("set") && words[1].isBare
      && !words[0].isFromCommandLine && words[1].text.dropFirst().allSatisfy(\.isLetter) && words[1].bytes.count > 1
  }
}

extension Word {
  /// True for a typed word that Bash's `echo` takes for options.
  package var isEchoOption: Bool {
    looksLikeFlag && valueParts.isEmpty && bytes.dropFirst().allSatisfy("neE".utf8.contains)
  }

  /// The error if the word begins Bash's `(( … ))`, which `sh` would take for a command with a redirection.
  package var errorOfArithmeticCommand: ShellError? {
    guard bytes.starts(with: "((".utf8) else { return nil }
    return .badArguments(
      "etch has no (( … ))", remedy: "compare as in `[ $n -gt 10 ]`, and compute as in `n=$((n + 1))`", at: self)
  }

  /// The error for backticks, a special parameter, an unknown modifier or `~`, wherever they are outside single quotes.
  func errorOfForeignExpansion(expandsTilde: Bool, allowsBackticks: Bool = false) -> ShellError? {
    let text = BashText([self])
    if let expansion = text.expansions.first(where: { !$0.hasPrefix("$'") && !(allowsBackticks && $0.hasPrefix("`")) })
    {
      if expansion.hasPrefix("`") { return .backticks(in: self) }
      let isModifier = expansion.hasPrefix("${") && expansion.dropFirst(2).first?.isNumber == false
      return isModifier ? .variableModifier(in: self) : .specialParameter(at: self)
    }
    guard expandsTilde, text.unquoted.contains(UInt8(ascii: "~")) else { return nil }
    let paths = Word(text.unquoted).assignment?.value.bytes.split(separator: UInt8(ascii: ":")) ?? [text.unquoted[...]]
    guard paths.contains(where: { $0.first == UInt8(ascii: "~") }) else { return nil }
    return .badArguments("~ is not supported here", remedy: "write $HOME; \(ShellError.adviceToQuote)", at: self)
  }
}

extension Word {
  fileprivate var hasUnquotedWildcard: Bool {
    !isUnquotedJSON && BashText([self]).unquoted.contains(where: "*?".utf8.contains)
  }
}
