import EtcdAPI
import Platform
import ShellLanguage

/// Something that means one thing to a shell, and another here. A script that has relied on it keeps its result and gets
/// a warning.
package struct LintWarning: Sendable {
  /// The places where the line is refused instead.
  package enum Refusal: Sendable { case strictOrTyped, strict, never }

  var message: String
  var remedy: String?
  var commands: [SuggestedCommand]
  var word: Word?
  var refusal: Refusal

  package init(
    _ message: String, remedy: String?, run commands: [SuggestedCommand] = [], at word: Word? = nil,
    refusal: Refusal = .strictOrTyped
  ) {
    self.message = message
    self.remedy = remedy
    self.commands = commands
    self.word = word
    self.refusal = refusal
  }
}

extension Session {
  private static let warningsMax = 10

  /// Warns of a habit, or refuses it.
  ///
  /// - Parameter isCounted: false for a warning that is shown however many have come before it.
  package func object(to habit: LintWarning, isCounted: Bool = true) throws(ShellError) {
    let error = ShellError.badArguments(habit.message, remedy: habit.remedy, run: habit.commands, at: habit.word)
    if settings.isStrict && habit.refusal != .never || habit.refusal == .strictOrTyped && isAttended {
      throw error
    }
    if isCounted, !isAttended {
      script[\.warningCount] += 1
      let count = script[\.warningCount]
      if count == Self.warningsMax + 1 { console.writeErrorLine("warning: there are more; --check --strict lists all") }
      if count > Self.warningsMax { return }
    }
    let place = input.scriptName.flatMap { name in habit.word.map { "\(name):\($0.line):\($0.column): " } } ?? ""
    console.writeErrorLine("warning: \(place)\(describe(error))")
  }

  /// Replaces the variables in a word that a command has read from the script's next lines, or warns of them.
  package func filled(_ word: Word) throws(ShellError) -> Word {
    var word = word
    if settings.isStrict {
      word.openTemplate()
      try variables.replace(in: &word, keepingJSON: true)
    } else if let habit = LintWarning(keptVariableIn: word, variables, isSecret: true) {
      try object(to: habit)
    }
    return word
  }
}

extension LineReader {
  /// Looks at a word before its variables are replaced.
  ///
  /// - Parameter command: nil if the word may be a command's name.
  mutating func noteHabits(inWordAt index: Int, of command: Command?) {
    let (word, words, table) = (words[index], words, table)
    var isSecret: Bool { SecretDetector(table: table).holdsSecret(words.map(\.text)) }
    let isCompared = index > 0 && words[index - 1].bytes.last == UInt8(ascii: ")")
    let takesSigns = isCompared || command?.parameters.contains { $0.kind == .nodeGroups } == true
    let found =
      (takesSigns ? nil : LintWarning(gluedSignIn: word, isSecret: isSecret)) ?? LintWarning(expansionIn: word)
      ?? (settings.isStrict ? nil : LintWarning(keptVariableIn: word, variables, isSecret: isSecret))
    if let found { return habits.append(found) }
    // `$command /a`, `--$flag`
    guard variables.areInUse, let start = word.references.first?.place.lowerBound else { return }
    let isFlag =
      word.looksLikeFlag && !word.bytes[..<start].contains(UInt8(ascii: "=")) && command?.readsFlags != false
      && !words[..<index].contains { $0.text == "--" }
    if index == 0 {
      habits.append(LintWarning("a variable chooses the command here", remedy: "write the command's name", at: word))
    } else if isFlag {
      let remedy = "write the flag's name; before a value with a dash, put --"
      habits.append(LintWarning("a variable chooses the flag here", remedy: remedy, at: word))
    }
  }

  /// Looks at a command as a whole.
  mutating func noteHabits(of parsed: CommandTable.Parsed, _ words: ArraySlice<Word>) {
    guard let first = words.first, let last = words.last, !first.isArgument else { return }
    // In a transaction a semicolon ends a request.
    if last.endsInSemicolon, parsed.command.readsFlags, parsed.command.syntax != .requests {
      let word = PasswordMask(words.map(\.bytes), table: table).applied(to: last.shown)
      habits.append(
        LintWarning(
          "\(word) includes its semicolon; a command needs none at its end", remedy: nil, at: last, refusal: .strict))
    }
    for (index, word) in parsed.words.enumerated() where word.endsBare && parsed.command.syntax != .literal {
      if let habit = LintWarning(innerSignIn: parsed, at: index) { habits.append(habit) }
    }
    if words.count == 2, first.bytes.elementsEqual("export".utf8), last.origin != .variable,
      last.text.prefixMatch(of: /[A-Z_][A-Z0-9_]*=/) != nil
    {
      habits.append(
        LintWarning(
          "export writes the keys below a prefix, and sets no variable",
          remedy: "`connect ENDPOINTS` changes the cluster, and `let NAME = echo VALUE` sets a variable", at: first))
    }
  }
}

extension LintWarning {
  /// `<file`, `|jq`, `2>/dev/null`
  fileprivate init?(gluedSignIn word: Word, isSecret: @autoclosure () -> Bool) {
    guard let sign = word.gluedSign else { return nil }
    let isKnown = Statement.Tail.Operator(rawValue: sign) != nil
    self.init(
      "\(isSecret() ? "this" : word.shown) is an ordinary word, and no \(sign == "|" ? "pipe" : "redirection")",
      remedy: (isKnown ? "put a blank after the \(sign)" : "redirect the errors of etch as a whole")
        + "; quote the word to keep it as typed", at: word)
  }

  /// `get /a|jq .port`, `put /a< FILE`. A key may have a sign in it, so only those count that another word depends on.
  fileprivate init?(innerSignIn parsed: CommandTable.Parsed, at index: Int) {
    let (word, parameters) = (parsed.words[index], parsed.command.parameters)
    guard index < parameters.count, word.origin == .bare || !word.valueParts.isEmpty, word.sign == nil,
      word.gluedSign == nil,
      parameters[index].isKey || [.directory, .file].contains(parameters[index].kind),
      let place = word.bytes.indices.first(where: { place in
        "|<>".utf8.contains(word.bytes[place]) && !word.valueParts.contains { $0.contains(place) }
      })
    else { return nil }
    let (sign, isFollowed) = (Character(Unicode.Scalar(word.bytes[place])), index + 1 < parsed.words.count)
    let endsInSign = word.bytes[place...].allSatisfy { $0 == word.bytes[place] }
    let next = parameters.dropFirst(index + 1).first
    let makesRange =
      sign == "|" && next?.isOptional == true && next?.isKey == true
      && !parsed.words.last!.bytes.contains(word.bytes[place])
    guard parameters[index].kind == .file && sign == "|" || isFollowed && (endsInSign || makesRange) else { return nil }
    self.init(
      "the \(sign) in \(word.shown) is an ordinary character",
      remedy: "put blanks around it; quote the word to keep it as typed",
      at: word)
  }

  /// `$(date)`, `${name:-default}`
  fileprivate init?(expansionIn word: Word) {
    let keep = "single quotes keep it as typed"
    let parts = word.variableParts.map { String(decoding: word.bytes[$0], as: UTF8.self) }
    if parts.contains(where: { $0.contains("$(") }) {
      self.init("$(…) runs no program here", remedy: "write let NAME = !PROGRAM, and then $NAME; \(keep)", at: word)
    } else if parts.contains(where: { $0.contains(/\$\{#?\w+[-:=?+#%\/]/) }) {
      self.init(
        "${…} takes only a name here", remedy: "write let NAME = !echo \"${…}\", and then $NAME; \(keep)", at: word)
    } else {
      return nil
    }
  }

  /// A `$NAME` that stays as it is outside strict mode.
  fileprivate init?(keptVariableIn word: Word, _ variables: Variables, isSecret: @autoclosure () -> Bool) {
    if word.template == .jsonWithGaps { return nil }
    var opened = word
    opened.openTemplate()
    let known = variables.values
    let meant = opened.references.map(\.name).first { known[$0] != nil || getenv($0) != nil }
    if word.template != nil {
      // JSON and configuration files have their own uses for the sign.
      guard let name = meant else { return nil }
      let keep = word.origin == .hereDocument ? "<<'EOF' keeps" : "single quotes keep"
      let flags = known[name] == nil ? "--strict -v \(name)" : ":set strict on"
      self.init("$\(name) is not replaced here", remedy: "\(flags) replaces it; \(keep) it as typed", at: word)
      return
    }
    guard !variables.areInUse, let first = opened.references.first?.name else { return nil }
    // The name may be a part of a password.
    let name = meant ?? (isSecret() ? "NAME" : first)
    self.init(
      "$\(name) stays as it is, because the script has no variables",
      remedy: "start etch with -v \(name)\(meant == nil ? "=VALUE" : ""); single quotes keep it as typed", at: word)
  }
}

extension Word {
  /// The sign of a pipe or redirection at the beginning, if no blank follows it. `<b>text</b>` and `>=1.2` have none.
  var gluedSign: String? {
    guard origin == .bare, endsBare, bytes.count > 1 else { return nil }
    let (first, greater) = (bytes[0], UInt8(ascii: ">"))
    guard first == UInt8(ascii: "<") || first == greater || first == UInt8(ascii: "|") || bytes[1] == greater,
      let (_, sign) = text.prefixMatch(of: /(?:(<(?!.*>)|\||>>?)(?=[\w\/.~$&]))|[12&]>/)?.output
    else { return nil }
    return sign.map(String.init) ?? "2>"
  }
}
