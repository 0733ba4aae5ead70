import ShellCore
import ShellLanguage
import ShellSyntax

extension Command {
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
    let words = try splittingAssignment(invocation.words, session.parser)
    func show(_ name: String, _ expansion: [Word]) {
      let command = Statement(words: expansion).text(quoting: \.typed)
      invocation.reportRow("alias \(name) \(command)", ["alias": .text(name), "command": .text(command)])
    }
    guard let name = words.first else {
      for (name, expansion) in aliases.sorted(by: { $0.key < $1.key }) { show(name, expansion) }
      return
    }
    guard words.count > 1 else {
      guard let expansion = aliases[name.text] else {
        throw ShellError(
          "there is no alias named \(name.shown)",
          remedy: "define it with `alias NAME COMMAND`", at: name)
      }
      return show(name.text, expansion)
    }
    func isCommand(_ text: String) -> Bool { session.table.firstWords.contains(text) || session.table[text] != nil }
    if isCommand(name.text) || Keyword(rawValue: name.text) != nil {
      throw ShellError("\(name.shown) is already a command", remedy: "choose another name", at: name)
    }
    // Expanded right away, so that no alias can refer to itself.
    let expansion = session.parser.expandingAlias(in: Array(words.dropFirst()))
    guard isCommand(expansion[0].text) else {
      let typedWord = invocation.words.prefix(2).last ?? name  // COMMAND, or the whole NAME=COMMAND.
      throw session.table.unknownCommand(Word(expansion[0].bytes, line: typedWord.line, column: typedWord.column))
    }
    session.change { $0.aliases[name.text] = expansion }
  }

  /// Turns the Unix shell's `NAME='COMMAND'` into the name and the words of the command.
  private static func splittingAssignment(_ words: [Word], _ parser: Parser) throws -> [Word] {
    guard words.count == 1, parser.aliases[words[0].text] == nil, let (name, value) = words[0].assignment,
      let statement = try parser.firstStatement(in: value.text)
    else { return words }
    guard statement.redirections.isEmpty, !statement.isBackground, !value.text.contains("\n") else {
      throw ShellError("an alias must be a single command, without a pipe, a redirection or &", at: words[0])
    }
    return [Word(name)] + statement.words
  }
}

extension Word {
  /// The word as a user would type it. A word with variables gets double quotes, in which they are still expanded.
  fileprivate var typed: String {
    if !expansions.isEmpty { return sourceText }
    if variableParts.isEmpty { return Quoting.quoted(bytes) }
    return "\"\(text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\""))\""
  }
}
