import Scripting
import ShellCore
import ShellLanguage
import ShellSyntax
import Vocabulary

/// Finds the etch commands that a line at the prompt stands for: pasted etcdctl lines, and commands and flags
/// that people know from other tools, such as `cat KEY` and `ls -laR`.
///
/// A command is changed only if etch would otherwise reject or misread it. The translation is a pure function of the
/// words, so running a line, completing it, highlighting it and keeping its secrets out of the history all agree.
struct Translator: Sendable {
  let table: CommandTable
  var settings = Settings()
  var variables = Variables()
  var exported: [String: Word] = [:]  // The variables from earlier `export` lines.
  /// The command of a block that is being translated. It has its tree, which spares each round of a loop the parsing.
  var step: Block.Step?

  /// The most prefixes such as `sudo` to skip before a command's name. The limit keeps each keystroke fast.
  private static let prefixLimit = 8

  /// The commands of some lines, in the order of the text.
  func translate(_ lines: [Statement]) -> [Translation] { Outline(lines, parser).commands.flatMap(translate(single:)) }

  /// What a single command stands for. `cat a b` is one command for each name.
  func translate(single typed: Statement) -> [Translation] {
    let separate = ExtraArguments.commandPerName(typed, table, settings)
    guard separate.count > 1 else { return [translate(command: typed)] }
    let translations = separate.map(translate(command:))
    return translations.allSatisfy(understands) ? translations : [translate(command: typed)]
  }

  var parser: Parser { settings.parser(table) }

  /// True if the prompt can run or correct the command, or might once its variables are set.
  func understands(_ translation: Translation) -> Bool {
    let words = translation.statement.words
    if translation.isValid || translation.meaning == .identity { return true }
    return words.contains(where: \.mayHaveVariables) && (table.beginsCommand(words[0].text) || words[0].isAssignment)
  }

  /// Whether a final `&&`, `||` or `|` continues the line. False if the operator is part of an alias's definition.
  /// In a line pasted from Bash, it never is.
  func awaitsNextLine(after line: Statement) -> Bool {
    guard let last = translate([line]).last, last.isValid, last.pasted == nil else { return true }
    return last.statement.trailingOperator == nil
  }

  /// The command as a script would read it.
  func untranslated(_ typed: Statement) -> Translation {
    let kind = LineKind(typed, table, settings, exported: exported)
    return Translation(typed: typed, kind: kind, line: parse(kind.unwrapped ?? typed))
  }

  func translate(command typed: Statement) -> Translation {
    var translation = untranslated(typed)
    let statement = translation.statement.withoutTrailingSemicolon
    if let misread = MisreadCommand.correction(of: statement) {
      translation.meaning = misread.meaning
      translation.line = parse(misread.statement)
      translation.reasons.append(misread.reason)
      return translation
    }
    if translation.isValid { return translation }
    if statement != translation.statement {
      translation.line = parse(statement)
      translation.reasons.append("the trailing semicolon was removed; to keep it, put the argument in quotes")
      if translation.isValid { return translation }
    }
    let candidates = candidates(for: translation)
    if let best = candidates.first(where: { $0.meaning != .command || $0.isValid }) { return best }
    // No candidate is valid, so choose the most helpful error. For an etch command, take the last candidate, which
    // usually translates only the flags. Otherwise take the first candidate that changes the statement.
    if let first = statement.words.first, let command = table[table.canonicalFirstWord(first.text)], command.readsFlags
    {
      return candidates.last ?? translation
    }
    return candidates.first { $0.statement != statement } ?? translation
  }

  func parse(_ statement: Statement) -> Line {
    let known = step?.statement == statement ? step?.call(parsedBy: parser) : nil
    let expander = VariableExpander(variables, table, keepsDocuments: !settings.isStrict)
    return Line(statement, parsedAs: known ?? parser.parse(statement), table, expander)
  }

  /// The possible meanings of the innermost command, such as the `ll` in `time ll`, best first.
  func candidates(for typed: Translation) -> [Translation] {
    let words = typed.statement.commandWords
    // The words of an alias have its name's position.
    guard let name = typed.line.call.innermost.first.words.first else { return [] }
    let commandStart = words.firstIndex { $0 == name || (name.isFromAlias && $0.hasPosition(of: name)) } ?? 0
    var command = Array(words[commandStart...])
    var results: [Translation] = []
    func add(_ rewrite: Rewrite?) {
      guard let rewrite else { return }
      let flags = FlagTranslator.translate(rewrite.words, table)
      var candidate = typed
      candidate.line = parse(
        typed.statement.replacingCommand(with: words[..<commandStart] + flags.words, pipedTo: rewrite.pipe))
      // Give the rule's reason, unless only the flags were translated.
      if rewrite.words != command || flags.reasons.isEmpty { candidate.reasons.append(rewrite.reason) }
      candidate.reasons += flags.reasons
      candidate.isCertain = rewrite.isCertain
      results.append(candidate)
    }
    func add(meaning: Translation.Meaning) {
      var candidate = typed
      candidate.meaning = meaning
      results.append(candidate)
    }
    for _ in 0..<Self.prefixLimit {  // Each round tries all rules, then strips one ignored prefix.
      guard let first = command.first, settings.aliases[first.text] == nil else { break }
      add(KubectlSpelling.translate(command))
      if let rewrite = UnixSpelling.translate(command) {
        // Try no further rules, which could mistake the job in `kill %1` for the name of a node.
        add(rewrite)
        break
      }
      for spelling in CommandSpelling.all {
        guard let match = spelling.match(command) else { continue }
        switch spelling.meaning {
        case .command(var template, let pipe):
          if template == ":set timing on", settings.showsTiming { template = ":set timing off" }  // psql toggles it.
          let reason = "etch uses `\(spelling.usage ?? template)` instead of `\(match.form)`"
          add(Rewrite(words: match.words(for: template), pipe: pipe.map(match.text), reason: reason))
        case .advice(let advice): add(meaning: .advice(advice))
        case .identity: add(meaning: .identity)
        }
      }
      add(ExtraArguments.translate(command))
      if table.beginsCommand(first.text) {
        add(Rewrite(words: command, reason: "etch spells this command differently"))
      }
      guard CommandSpelling.ignoredPrefixes.contains(first.text) else { break }
      command.removeFirst()
    }
    return results
  }
}

extension Session {
  var translator: Translator {
    Translator(table: table, settings: settings, variables: variables, exported: script.exported)
  }

  /// Decides whether a trailing operator continues the line, using the session's current aliases and variables.
  var continuation: LineContinuation {
    // Weak, because the session may own the reader that keeps this rule.
    { [weak self] line in self?.translator.awaitsNextLine(after: line) ?? false }
  }
}
