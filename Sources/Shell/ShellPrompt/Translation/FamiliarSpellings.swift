import ShellCore
import ShellLanguage

/// Translates commands and flags that people know from other tools, such as `cat KEY` and `ls -laR`.
///
/// Only the interactive prompt uses these spellings, and only for lines that it would otherwise reject or misread. The
/// translation is a pure function of the words, so Tab completion and highlighting can use it too.
struct FamiliarSpellings: Sendable {
  let table: CommandTable
  let settings: Settings
  var variables = Variables()

  enum Meaning: Equatable {
    /// The statement may still be invalid, in which case its error is more helpful than "unknown command".
    case command(Statement)
    /// etch has no equivalent command.
    case advice(String)
    /// A question about the session's user and endpoints.
    case identity
  }

  /// Commands don't begin later in a line than this, and the limit keeps each keystroke fast.
  private static let leadingWordLimit = 8

  /// What a statement was meant to do. Nil if it is valid as typed, or if no spelling matches.
  func meaning(of statement: Statement) -> Meaning? {
    if let separated = statement.separatingOperators { return meaning(of: separated) ?? .command(separated) }
    if let meaning = MisreadCommand.meaning(of: statement.withoutTrailingSemicolon) { return meaning }
    if isValid(statement) { return nil }
    let statement = statement.withoutTrailingSemicolon
    if isValid(statement) { return .command(statement) }
    let candidates = candidates(for: statement)
    for candidate in candidates {
      guard case .command(let translated) = candidate else { return candidate }
      if isValid(translated) { return candidate }
    }
    // The error of one of etch's own commands should be about that command.
    if let first = statement.words.first, table[table.fullFirst(first.text)]?.readsFlags == true {
      return candidates.last.flatMap { $0 == .command(statement) ? nil : $0 }
    }
    return candidates.first { $0 != .command(statement) }
  }

  /// The valid statement that a familiar spelling or a pasted etcdctl line stands for; nil for all other statements.
  func translation(of statement: Statement) -> Statement? {
    let pasted = PastedCommand(statement, table, settings)?.statement
    if let pasted, isValid(pasted) { return pasted }
    guard case .command(let translated)? = meaning(of: pasted ?? statement), isValid(translated) else { return nil }
    return translated
  }

  /// Translates the complete words before the cursor, so that the next word can be completed: `ll` becomes `ls -l`,
  /// and `sudo etcdctl get` becomes `get`. Other words are returned unchanged.
  func wordsForCompletion(_ line: [Word]) -> [Word] {
    // After a pipe or redirection, separators are for the system shell.
    let hasTail = line.contains { $0.sign != nil }
    let typed = hasTail ? line : CommandList(Statement(words: line), table, settings).last.words
    let words = PastedCommand(Statement(words: typed), table, settings)?.statement.words ?? typed
    guard case .unknown = table.role(of: [], after: words[...], settings) else { return words }
    let next = Word("next", line: 0)
    for case .command(let translated) in candidates(for: Statement(words: words + [next])) {
      if let index = translated.words.firstIndex(of: next) { return Array(translated.words[..<index]) }
    }
    return words
  }

  /// True if the prompt can run or correct the command. A variable may be set by the time that the command runs.
  func understands(_ command: Statement) -> Bool {
    var withoutVariables = self
    withoutVariables.variables = Variables()
    if withoutVariables.isValid(command) || withoutVariables.translation(of: command) != nil { return true }
    if command.words.contains(where: \.mayHaveVariables) { return table.beginsCommand(command.words[0].text) }
    return meaning(of: command) == .identity
  }

  func isValid(_ statement: Statement) -> Bool {
    !Line(statement, table, settings, variables).isRejectedAtPrompt && !Self.asksForReadableSizes(statement)
  }

  /// In `ls -lh` and `du -h`, the h stands for "human-readable", although the parser would read it as --help.
  private static func asksForReadableSizes(_ statement: Statement) -> Bool {
    let words = statement.commandWords
    guard let name = words.first?.text, name == "ls" || name == "du" else { return false }
    let arguments = words.dropFirst().map(\.text).prefix { $0 != "--" }
    if name == "ls", arguments == ["-h"] { return false }
    return arguments.contains { $0.hasPrefix("-") && !$0.hasPrefix("--") && $0.contains("h") }
  }

  /// The possible meanings of the statement's innermost command, best first.
  private func candidates(for statement: Statement) -> [Meaning] {
    let words = statement.commandWords
    let start = words.indices.prefix(Self.leadingWordLimit).last { index in
      guard case .command = table.role(of: [], after: words[..<index], settings, entersDefinitions: false) else {
        return false
      }
      return true
    }
    guard let start else { return [] }
    let wrapper = Array(words[..<start])
    var command = Array(words[start...])
    var found: [Meaning] = []
    func add(_ translated: [Word], pipe: String? = nil) {
      let words = wrapper + FlagSpelling.translate(translated, table)
      found.append(.command(statement.replacingCommand(with: words, pipedTo: pipe)))
    }
    for _ in 0..<Self.leadingWordLimit {
      guard let first = command.first, settings.aliases[first.text] == nil else { break }
      if let translated = KubectlSpelling.translate(command) ?? Self.assignment(command) { add(translated) }
      if let translated = UnixSpelling.translate(command) {
        // No other spelling may read a job's number as the name of a node.
        add(translated)
        break
      }
      if let advice = UnixSpelling.advice(for: command) { found.append(.advice(advice)) }
      for spelling in CommandSpelling.all {
        guard let match = spelling.match(command) else { continue }
        switch spelling.result {
        case .command(let template, let pipe): add(match.words(for: template), pipe: pipe.map(match.text))
        case .other(let meaning): found.append(meaning)
        }
      }
      if let translated = ExtraArguments.translate(command) { add(translated) }
      if table.beginsCommand(first.text) { add(command) }
      guard CommandSpelling.ignoredPrefixes.contains(first.text) else { break }
      command.removeFirst()
    }
    return found
  }

  /// `NAME=VALUE`, as runbooks use it to define their endpoints.
  private static func assignment(_ typed: [Word]) -> [Word]? {
    let words = Array(typed.drop { $0.text == "export" })
    guard words.count == 1, words[0].verbatim == nil, !words[0].bytes.contains(UInt8(ascii: "`")),
      let (name, value) = words[0].assignment
    else { return nil }
    return ["let", name, "=", "echo"].map { Word($0) } + [value]
  }
}
