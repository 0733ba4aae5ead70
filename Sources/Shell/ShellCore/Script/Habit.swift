import Platform
import ShellLanguage

/// Something that means one thing to a shell, and another here. A script that has relied on it keeps its result and gets
/// a warning. A prompt and strict mode refuse it.
package struct Habit: Sendable {
  var message: String
  var remedy: String
  var word: Word?

  package init(_ message: String, remedy: String, at word: Word? = nil) {
    self.message = message
    self.remedy = remedy
    self.word = word
  }
}

extension Session {
  private static let warningsMax = 10

  /// Warns of the habits in a statement as it was written, or refuses it.
  package func review(_ statement: Statement) throws(ShellError) {
    for habit in habits(in: statement) { try object(to: habit) }
  }

  /// Makes the first command that uses the node object, unless the session has connected to another one by then.
  package func doubtNode(_ habit: Habit) { script[\.unmeantNode] = habit }

  func object(to habit: Habit) throws(ShellError) {
    if settings.isStrict || isAttended { throw .badArguments(habit.message, remedy: habit.remedy, at: habit.word) }
    script[\.warningCount] += 1
    let count = script[\.warningCount]
    if count == Self.warningsMax + 1 { console.writeErrorLine("warning: there are more; --check --strict lists all") }
    if count > Self.warningsMax { return }
    let place = input.scriptName.flatMap { name in habit.word.map { "\(name):\($0.line):\($0.column): " } } ?? ""
    console.writeErrorLine("warning: \(place)\(habit.message)\n  remedy: \(habit.remedy)")
  }

  package func habits(in statement: Statement) -> [Habit] {
    let signs = statement.words.contains { $0.mayHaveVariables || $0.gluedSign != nil }
    guard signs || statement.isShellExport else { return [] }
    let statement = settings.expanded(statement)
    if table[table.fullFirst(statement.words[0].text)]?.syntax == .definition { return [] }
    let layers = (try? layers(of: try table.parse(statement, Settings()))) ?? []
    let inner = layers.last?.command
    // The rest of the line is for the system's shell.
    let end =
      layers.first?.wraps == true && statement.tail?.kind == .pipe
      ? statement.tail : table.redirection(in: statement, Settings())
    let words = statement.words[..<(end?.index ?? statement.words.count)].dropLast(inner?.passesLineOn == true ? 1 : 0)
    var isSecret: Bool { SecretDetector(table: table).holdsSecret(words.map(\.text)) }
    var habits: [Habit] = []
    var areFlagsOver = inner?.readsFlags == false
    for (index, word) in words.enumerated() {
      areFlagsOver = areFlagsOver || word.text == "--"
      let isCompared = index > 0 && words[index - 1].bytes.last == UInt8(ascii: ")")
      let takesSigns = isCompared || inner?.parameters.contains { $0.kind == .nodeGroups } == true
      let found =
        (takesSigns ? nil : gluedSign(in: word, isSecret: isSecret)) ?? expansion(in: word)
        ?? keptVariable(in: word, isSecret: isSecret) ?? variableAsSyntax(word, isFirst: index == 0, areFlagsOver)
      if let found { habits.append(found) }
    }
    if statement.isShellExport {
      habits.append(
        Habit(
          "export writes the keys below a prefix, and sets no variable",
          remedy: "`connect ENDPOINTS` changes the cluster, and `let NAME = echo VALUE` sets a variable", at: words[0]))
    }
    return habits
  }

  /// `<file`, `|jq`, `2>/dev/null`
  private func gluedSign(in word: Word, isSecret: @autoclosure () -> Bool) -> Habit? {
    guard let sign = word.gluedSign else { return nil }
    let isKnown = Statement.Tail.Operator(rawValue: sign) != nil
    return Habit(
      "\(isSecret() ? "this" : word.shown) is an ordinary word, and no \(sign == "|" ? "pipe" : "redirection")",
      remedy: (isKnown ? "put a blank after the \(sign)" : "redirect the errors of etch as a whole")
        + "; quote the word to keep it as typed", at: word)
  }

  /// `$(date)`, `${name:-default}`
  private func expansion(in word: Word) -> Habit? {
    let keep = "single quotes keep it as typed"
    if word.variableParts.contains(where: { word.bytes[$0].contains("$(".utf8) }) {
      return Habit("$(…) runs no program here", remedy: "write let NAME = !PROGRAM, and then $NAME; \(keep)", at: word)
    }
    let hasOperator = word.variableParts.contains { part in
      String(decoding: word.bytes[part], as: UTF8.self).contains(/\$\{#?\w+[-:=?+#%\/]/)
    }
    guard hasOperator else { return nil }
    return Habit(
      "${…} takes only a name here", remedy: "write let NAME = !echo \"${…}\", and then $NAME; \(keep)", at: word)
  }

  /// A `$NAME` that stays as it is.
  func keptVariable(in word: Word, isSecret: @autoclosure () -> Bool) -> Habit? {
    if settings.isStrict || word.template == .jsonWithGaps { return nil }
    var opened = word
    opened.openTemplate()
    let known = variables.values
    let meant = opened.references.map(\.name).first { known[$0] != nil || getenv($0) != nil }
    guard word.template == nil else {
      // JSON and configuration files have their own uses for the sign.
      return meant.map { name in
        let keep = word.origin == .hereDocument ? "<<'EOF' keeps" : "single quotes keep"
        let flags = known[name] == nil ? "--strict -v \(name)" : ":set strict on"
        return Habit("$\(name) is not replaced here", remedy: "\(flags) replaces it; \(keep) it as typed", at: word)
      }
    }
    guard !replacesVariables, let first = opened.references.first?.name else { return nil }
    // The name may be a part of a password.
    let name = meant ?? (isSecret() ? "NAME" : first)
    return Habit(
      "$\(name) stays as it is, because the script has no variables",
      remedy: "start etch with -v \(name)\(meant == nil ? "=VALUE" : ""); single quotes keep it as typed", at: word)
  }

  /// `$command /a`, `--$flag`
  private func variableAsSyntax(_ word: Word, isFirst: Bool, _ areFlagsOver: Bool) -> Habit? {
    guard replacesVariables, let start = word.references.first?.place.lowerBound else { return nil }
    let isFlag = !areFlagsOver && word.looksLikeFlag && !word.bytes[..<start].contains(UInt8(ascii: "="))
    guard isFirst || isFlag else { return nil }
    return Habit(
      "a variable chooses the \(isFirst ? "command" : "flag") here",
      remedy: isFirst ? "write the command's name" : "write the flag's name; before a value with a dash, put --",
      at: word)
  }
}

extension Word {
  /// The sign of a pipe or redirection at the beginning, if no blank follows it. `<b>text</b>` and `>=1.2` have none.
  fileprivate var gluedSign: String? {
    guard origin == .bare, bytes.count > 1 else { return nil }
    let (first, greater) = (bytes[0], UInt8(ascii: ">"))
    guard first == UInt8(ascii: "<") || first == greater || first == UInt8(ascii: "|") || bytes[1] == greater,
      let (_, sign) = text.prefixMatch(of: /(?:(<(?!.*>)|\||>>?)(?=[\w\/.~$&]))|[12&]>/)?.output
    else { return nil }
    return sign.map(String.init) ?? "2>"
  }
}

extension Statement {
  /// `export NAME=VALUE`
  fileprivate var isShellExport: Bool {
    words.count == 2 && words[0].bytes.elementsEqual("export".utf8) && words[1].origin != .variable
      && words[1].text.prefixMatch(of: /[A-Z_][A-Z0-9_]*=/) != nil
  }
}
