import ShellLanguage
import ShellSyntax
import SystemShell

/// Says whether a statement was written for etch or for a system shell. The prompt, scripts and `--check` decide this
/// here, before they parse the statement.
package indirect enum LineKind: Sendable {
  /// `put /a 1`, in etch's own syntax.
  case own
  /// `etcdctl put /a 1`
  case client(PastedCommand)
  /// `export ETCDCTL_API=3` or `ETCDCTL_API=3`, with the words after any `export`.
  case export([Word])
  /// `ETCDCTL_API=3 put /a 1`, with the variables and the line in etch's own syntax.
  case prefixed([Word], Statement)
  /// `echo 1 | etcdctl put /a`, in which the client is only a part of the system shell's command.
  case compound

  /// - Parameter exported: the variables from earlier `export` lines.
  package init(_ statement: Statement, _ table: CommandTable, _ settings: Settings, exported: [String: Word] = [:]) {
    self = .own
    let all = statement.words
    guard all.indices.contains(where: { all[$0].isClientVariable || ProgramName.isAtEnd(of: all[$0].bytes[...]) })
    else {
      return
    }
    let words = all.drop { $0.isKeyword("$") }  // A shell prompt that was copied with the line.
    guard let name = words.first?.text, settings.aliases[name] == nil else { return }
    if name == "export", statement.commandWords.contains(where: \.isClientVariable) {
      self = .export(Array(words.dropFirst()))
      return
    }
    if words.allSatisfy(\.isAssignment), words.contains(where: \.isClientVariable) {
      self = .export(Array(words))
      return
    }
    let variables = Array(statement.words.prefix { $0.isClientVariable && $0.isAssignment })
    if !variables.isEmpty, table.beginsCommand(statement.words[variables.count].text) {
      self = .prefixed(variables, statement.replacingCommand(with: Array(statement.commandWords[variables.count...])))
      return
    }
    guard words.contains(where: { ProgramName.isAtEnd(of: $0.bytes[...]) }) else { return }
    if let pasted = PastedCommand(statement, table, settings, exported: exported) {
      self = .client(pasted)
      return
    }
    // Don't search an etch command's pipeline for clients, because the system shell runs that part anyway.
    // A command with `.literal` syntax, such as `echo`, treats `|` as text, so its whole line is searched.
    let supportsPipeline = table.beginsCommand(name) && table[name]?.syntax != .literal
    let searchedWords = supportsPipeline ? statement.commandWords : statement.words
    let commands = SystemLineOutline(searchedWords[...].typedText).commands
    if commands.contains(where: { !$0.isSubstituted && Self.callsClient($0, table) }) { self = .compound }
  }

  package var isOwn: Bool { if case .own = self { true } else { false } }

  package var pasted: PastedCommand? { if case .client(let pasted) = self { pasted } else { nil } }

  /// The command without a program's name and settings; nil if the statement has none of these.
  package var unwrapped: Statement? {
    if case .prefixed(_, let statement) = self { statement } else { pasted?.statement }
  }

  /// The words that ``unwrapped`` leaves out, such as `--endpoints=$ep`.
  package var removedWords: [Word] {
    if case .prefixed(let words, _) = self { words } else { pasted?.removedWords ?? [] }
  }

  package var isForEtcdctl: Bool { pasted?.isForEtcdctl == true }

  /// True if a `$(…)` in the statement runs etcdctl or etch.
  package static func substitutesClient(_ statement: Statement, _ table: CommandTable) -> Bool {
    statement.commandWords.contains { word in
      word.expansions.contains { callsClient(Array(word.bytes[$0.range]), table) }
    }
  }

  /// True if one of the commands in a system shell's line runs etch, etcdctl or etcdutl.
  package static func callsClient(_ text: [UInt8], _ table: CommandTable) -> Bool {
    SystemLineOutline(text).commands.contains { callsClient($0, table) }
  }

  private static func callsClient(_ command: SystemCommand, _ table: CommandTable) -> Bool {
    guard command.words.dropLast().contains(where: { ProgramName.isAtEnd(of: $0.bytes[...]) }) else { return false }
    let words = command.words.drop { $0.text == "time" || $0.text == "exec" }.map { Word($0.bytes) }
    guard let pasted = PastedCommand(Statement(words: words), table, Settings()) else { return false }
    // Require a known command after `etch`, because `echo done; etch has finished` is only text.
    return pasted.isForEtcdctl || pasted.statement.words.contains { table.beginsCommand($0.text) }
  }
}
