import ShellLanguage
import ShellSyntax
import SystemShell

/// A command's words that have a `$(…)`. `Session.run` runs those commands, and then binds the words again.
package struct PendingWords: Sendable {
  package struct Substitution: Sendable {
    package let line: Line
    package let kind: LineKind
  }

  let statement: Statement
  let call: Call
  let substitutions: [Substitution]
  /// The positions of those that run, in their order.
  let order: [Int]
  /// False if the command doesn't accept the placeholder, so that its flags and arguments are not known.
  package var isPlaceholderValid = true

  package var needed: [Substitution] { order.map { substitutions[$0] } }
  /// The `$(…)` if it is the whole of the command's last word, or of the value in an assignment.
  var soleSubstitution: Substitution? {
    let command = call.first
    guard let last = command.words.last, case .command(let index)? = command.expansions[command.words.count - 1]?.first
    else { return nil }
    let word = command.command?.syntax == .variable ? last.assignment?.value : last
    return word?.expansions.first?.range == word?.bytes.indices ? substitutions[index] : nil
  }

  /// Also those in a default that isn't used now. Nil if one has an error, so that its effects are not known.
  package var allCommands: [CommandTable.Parsed]? { try? substitutions.map { try $0.line.validCommand() } }
}

extension Binder {
  /// Binds the command of each `$(…)`. Throws if one that would run is invalid.
  mutating func pendingWords(of typed: SimpleCommand, around inner: Call?) throws(ShellError) -> PendingWords {
    let substitutions = typed.substitutions.map { substitution -> PendingWords.Substitution in
      let statement = substitution.statement
      let isOwn = substitution.call.first.command?.syntax != .program
      guard !isOwn, let pasted = PastedCommand(statement, table, Settings()) else {
        return .init(line: Line(statement, parsedAs: substitution.call, table, expander), kind: .own)
      }
      let line = Line(pasted.statement, parsedAs: table.parser.parse(substituted: pasted.statement), table, expander)
      return .init(line: line.pasted(asEtcdctl: pasted.isForEtcdctl), kind: .client(pasted))
    }
    let pending = PendingWords(
      statement: statement, call: inner.map { .wrapper(typed, around: $0) } ?? .command(typed),
      substitutions: substitutions, order: expander == nil ? Array(substitutions.indices) : results.needed)
    for substitution in pending.needed {
      let line = substitution.line
      substitutedLines.append(line)
      for layer in try line.validCommand().layers {
        do { try layer.checkCanBeSubstituted(at: line.statement.words[0]) } catch { record(error) }
      }
    }
    return pending
  }

  /// Turns a program with its expanded words and its pipe into a `!` line, which has all the guards for programs.
  ///
  /// - Parameter names: the variables that the words have used.
  mutating func convertToSystemLine(_ parsed: inout CommandTable.Parsed, using names: [String]) throws(ShellError) {
    let settingCount = parsed.words.prefix { $0.origin != .variable && $0.assignment != nil }.count
    let name = parsed.words[settingCount]
    // A script may install the program, or set PATH, before the line runs.
    let isKnowable = !name.bytes.contains(UInt8(ascii: "/")) && expander?.variables.values["PATH"] == nil
    if isKnowable, expander?.variables.findsProgram(name.text) == false {
      var error = table.unknownCommand(name)
      error.cause = "neither etch nor PATH has this command; put `env` before a program that the script installs"
      record(error)
    }
    var texts: [String] = []
    for (index, word) in parsed.words.enumerated() {
      guard String(validating: word.bytes, as: UTF8.self) != nil, !word.bytes.contains(0),
        word.origin != .hereDocument
      else {
        throw .badArguments(
          "a program's argument cannot be a here-document or binary data",
          remedy: "pass the data through a pipe or a file instead, as in `get KEY | PROGRAM`", at: word)
      }
      let head = index < settingCount ? word.assignment.map { $0.name + "=" } ?? "" : ""
      let (text, hasSecret) = systemText(of: word, from: head.utf8.count, using: names)
      // A lone program's arguments are visible in the process list anyway, as in Bash.
      if hasSecret, index < settingCount || parsed.redirection?.output != nil {
        throw .badArguments(
          "other users could read this secret in the process list",
          remedy: "assign the whole value to a variable first, and write \"$NAME\" here", at: word)
      }
      texts.append(head + text)
    }
    texts[texts.count - 1] += exchange(&parsed.context.streams, with: Streams()).systemText
    if let output = parsed.redirection?.output {
      if let refusal = output.refusal { throw refusal }
      texts.append(output.kind == .pipe ? "| " + output.line.text : output.line.redirectionText)
    }
    guard let system = table["!"] else { throw table.unknownCommand(name) }
    var line = Word(Array(texts.joined(separator: " ").utf8), line: name.line, column: name.column, origin: .quoted)
    line.tracedValues = parsed.words.flatMap(\.tracedValues)
    parsed.command = system
    parsed.words = [line]
    parsed.redirection = parsed.redirection?.input.map(Redirection.init)
  }

  /// Quotes a word for the system shell, whose line other users can read. It gets secret variables from its environment.
  ///
  /// - Returns: the text, and whether it still has a secret, which no variable holds.
  private func systemText(of word: Word, from start: Int, using names: [String]) -> (text: String, hasSecret: Bool) {
    func quoted(_ range: Range<Int>) -> String {
      SystemLine.quoting(String(decoding: word.bytes[range], as: UTF8.self))
    }
    var text = ""
    var position = start
    var secrets = word.tracedValues.filter(\.isSecret).map(\.bytes)
    for part in word.valueParts where part.lowerBound >= position {
      let value = Array(word.bytes[part])
      guard let index = secrets.firstIndex(of: value), let reference = reference(to: value, among: names) else {
        continue
      }
      secrets.remove(at: index)
      text += quoted(position..<part.lowerBound) + reference
      position = part.upperBound
    }
    let end = word.flaw == .newline ? word.bytes.withoutNewlineIfOneLine.count : word.bytes.count
    return (text + quoted(position..<max(position, end)), !secrets.isEmpty)
  }

  /// The system shell's text for the value of one of these variables. Nil if none holds the value.
  private func reference(to value: [UInt8], among names: [String]) -> String? {
    for name in names {
      guard let held = expander?.variables.valueForPrograms(name), held.starts(with: value) else { continue }
      if held == value { return "\"${\(name)?}\"" }
      if held.dropFirst(value.count).allSatisfy({ $0 == UInt8(ascii: "\n") }), value.last != UInt8(ascii: "\n") {
        return "\"$(printf %s \"${\(name)?}\")\""  // Drops the final newlines.
      }
    }
    return nil
  }
}

extension CommandTable.Parsed {
  /// In Bash, `$(…)` can't change the shell around it.
  fileprivate func checkCanBeSubstituted(at word: Word) throws(ShellError) {
    if command.name == "pwd" {
      throw .badArguments(
        "$(pwd) may mean the local directory or that of the keys", remedy: "write $(env pwd), or `let NAME = pwd`",
        at: word)
    }
    let changesSession = command.place == .session && !command.runsSystemLine && command.syntax != .loop
    if changesSession || !effects.isDisjoint(with: [.connects, .configures]) {
      throw .badArguments(
        "\(command.name) cannot run in $(…), because it belongs to the session",
        remedy: "run it on a line of its own", at: word)
    }
    guard mayReadNextLines else { return }
    throw .badArguments(
      "\(command.name) cannot read further lines in $(…)", remedy: "give the input as an argument, or with `< FILE`",
      at: word)
  }
}
