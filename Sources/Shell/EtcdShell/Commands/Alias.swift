import ShellCore
import ShellLanguage

extension Command {
  /// The commands that an alias may override, so that aliases defined before these commands existed keep working.
  private static let replaceable = [
    "assert", "browse", "clear", "compact", "completion", "completions", "downgrade", "each", "every", "hashkv",
    "health",
    "keys", "let", "members", "migrate", "monitor", "options", "undo",
  ]

  static let alias = Command(
    "alias", group: .session, summary: "Defines a short name for a command, or lists the aliases",
    parameters: [
      Parameter("name", .text, optional: true), Parameter("command", .command, optional: true, repeated: true),
    ],
    details: """
      When you use an alias, any arguments after it are appended to the command. An alias lasts until the session ends.
      To make it available whenever you open the prompt, define it in ~/.etchrc.
      """,
    examples: ["alias ll lease list -l", "alias ml='member list'", "alias"], effects: .configures, output: .list,
    place: .session, syntax: .definition
  ) { invocation in
    let session = invocation.session
    let aliases = session.settings.aliases
    let words = try splittingAssignment(invocation.words, aliases: aliases)
    func show(_ name: String, _ expansion: [Word]) {
      let command = expansion.map(\.typed).joined(separator: " ")
      invocation.reportRow("alias \(name) \(command)", ["alias": .text(name), "command": .text(command)])
    }
    guard let name = words.first else {
      for (name, expansion) in aliases.sorted(by: { $0.key < $1.key }) { show(name, expansion) }
      return
    }
    guard words.count > 1 else {
      guard let expansion = aliases[name.text] else {
        throw ShellError(
          "no alias \(name.shown)", plainly: "there is no alias named \(name.shown)",
          remedy: "define it with `alias NAME COMMAND`", at: name)
      }
      return show(name.text, expansion)
    }
    func isCommand(_ text: String) -> Bool { session.table.firstWords.contains(text) || session.table[text] != nil }
    if isCommand(name.text), !replaceable.contains(name.text) {
      throw ShellError("\(name.shown) is already a command", remedy: "choose another name", at: name)
    }
    // Expanded right away, so that no alias can refer to itself.
    let expansion = session.settings.expanded(Array(words.dropFirst()))
    guard isCommand(expansion[0].text) else {
      let typedWord = invocation.words.prefix(2).last ?? name  // COMMAND, or the whole NAME=COMMAND.
      throw session.table.unknownCommand(Word(expansion[0].bytes, line: typedWord.line, column: typedWord.column))
    }
    session.change { $0.aliases[name.text] = expansion }
  }

  /// Turns the Unix shell's `NAME='COMMAND'` into the name and the words of the command.
  private static func splittingAssignment(_ words: [Word], aliases: [String: [Word]]) throws -> [Word] {
    guard words.count == 1, aliases[words[0].text] == nil, let (name, value) = words[0].assignment,
      let statement = try Tokenizer.firstStatement(in: value.text)
    else { return words }
    guard statement.tail == nil, !statement.isBackground, !value.text.contains("\n") else {
      throw ShellError("an alias must be a single command, without a pipe, a redirection or &", at: words[0])
    }
    return [Word(name)] + statement.words
  }
}

extension Word {
  /// The word as a user would type it. A word with variables gets double quotes, in which they are still expanded.
  fileprivate var typed: String {
    if variableParts.isEmpty { return Quoting.quoted(bytes) }
    return "\"\(text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\""))\""
  }
}
