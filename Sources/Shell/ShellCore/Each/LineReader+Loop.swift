import ShellFlags
import ShellLanguage

/// The `NAME COMMAND` after `each`.
package struct Loop: Sendable {
  package let name: String
  /// The command as it was typed. It is parsed again for each item.
  package let body: Statement
  /// The command with a made-up item, for the checks that come before the first item.
  package let sample: CommandTable.Parsed
}

extension Session {
  /// The loop's command with the current item.
  package func line(of loop: Loop) -> Line {
    let line = line(loop.body)
    return lineStoringPipeline(line) ?? line
  }
}

extension LineReader {
  /// Nil unless the command's output goes to `each`, directly or through programs.
  func loopText(after head: CommandTable.Head, operatorAt index: Int) throws(ShellError) -> LoopText? {
    if head.parsed.command.runsSystemLine {
      guard head.end == words.count - 1 else { return nil }
      return try LoopText(words[head.end].bytes, from: words[head.end], at: head.end)
    }
    guard words[index].sign == .pipe, words[index...].contains(where: { LoopText.mayBe(in: $0.bytes) }) else {
      return nil
    }
    return try LoopText(Array("| ".utf8) + text(afterOperatorAt: index), from: words[index], at: index)
  }

  /// Reads `each NAME COMMAND`.
  ///
  /// - Parameter sourceName: the first word of `source`.
  mutating func loop(_ text: LoopText, over source: CommandTable.Parsed, at sourceName: Word, isBackground: Bool)
    throws(ShellError) -> CommandTable.Parsed
  {
    guard var body = try Tokenizer.firstStatement(in: text.loop, line: text.line, rule: table.systemLineRule(settings)),
      let command = table["each"]
    else { throw .noCommand }
    let keyword = body.words[0]
    if isInLoop {
      throw .badArguments(
        "a line can have only one `each`",
        remedy: "put the inner `each` in a file, and run it with `each NAME source FILE`", at: keyword)
    }
    guard source.systemLine != nil || source.command.listsItems?(source.flags) == true else {
      throw .badArguments(
        "`each` cannot take its items from this `\(source.command.name)` command",
        remedy: """
          use `ls`, `find`, `keys`, `grep -l`, `get --keys-only`, `lease list`, `member list`, `user list` or \
          `role list`; for lines of text, use a program, as in `!cat FILE | each …` or `get KEY | jq -r '.[]' | each …`
          """, at: sourceName)
    }
    let name = try Self.takeName(from: &body)
    let sample = try sample(of: body, naming: name.text)
    if isBackground || body.isBackground
      || sample.layers.contains(where: { $0.systemLine?.outline.isBackground == true })
    {
      throw .badArguments("`each` cannot run in the background", remedy: "remove the trailing &", at: keyword)
    }
    var parsed = CommandTable.Parsed(command: command, words: [name])
    parsed.inner = source
    parsed.loop = Loop(name: name.text, body: body, sample: sample)
    return parsed
  }

  /// Removes `each NAME` from the statement, and returns the name.
  private static func takeName(from statement: inout Statement) throws(ShellError) -> Word {
    let words = statement.commandWords
    guard words.count > 2, words[1].isBare, Word.isVariableName(words[1].bytes) else { throw .loopUsage(at: words[0]) }
    statement.words.removeFirst(2)
    statement.tail?.index -= 2
    return words[1]
  }

  /// Parses the command with a made-up item. Throws if it is invalid, or unsuitable for running several times.
  private mutating func sample(of body: Statement, naming name: String) throws(ShellError) -> CommandTable.Parsed {
    var expander = expander
    expander?.variables.bind(name, to: .placeholder)
    func read(_ statement: Statement) -> Line {
      var reader = LineReader(statement, table, settings, expander)
      reader.isInLoop = true
      return Line(reader)
    }
    let typed = read(body)
    let line = typed.storingPipeline(readBy: read) ?? typed
    let sample: CommandTable.Parsed
    do throws(ShellError) {
      sample = try line.validCommand()
    } catch var error {
      isVariableMissing = line.failsForAnyValues(with: error)
      if body.words.contains(where: { $0.isKeyword("&&") || $0.endsInSemicolon }) {
        error.remedy = "`each` runs one command; put several in a file, and run it with `each NAME source FILE`"
      } else if table.beginsCommand(name), !table.beginsCommand(body.words[0].text) {
        throw .loopUsage(at: body.words[0])  // As in `each del $k`.
      }
      throw error
    }
    for layer in sample.layers { try layer.checkIsRepeatable(at: body.words[0]) }
    return sample
  }

  /// Checks the text for the system shell, which would split an unquoted item and match it against file names.
  func unquotedItem(forProgramsOf parsed: CommandTable.Parsed) -> ShellError? {
    guard let items = expander?.variables.items, !items.isEmpty,
      let name = parsed.systemLine?.outline.tokens.flatMap(\.unquotedNames).first(where: { items[$0] != nil })
    else { return nil }
    return .badArguments(
      "the system shell would split $\(name) at spaces, and expand its wildcards",
      remedy: "write \"$\(name)\" in double quotes", at: words.last)
  }
}

extension CommandTable.Parsed {
  fileprivate func checkIsRepeatable(at word: Word) throws(ShellError) {
    let replacedFiles = systemLine?.outline.commands.flatMap { $0.targets(onlyReplaced: true) } ?? []
    if replacedFiles.contains(where: { !$0.text.hasPrefix("/dev/") }) {
      throw .badArguments(
        "> cannot follow `each`, because the file would be replaced for each item",
        remedy: "use >> to append to the file", at: redirection?.output?.sign ?? word)
    }
    if effects.contains(.readsInput), redirection?.input == nil {
      throw .badArguments(
        "\(command.name) cannot read standard input for each item",
        remedy: "give the input on the same line, as in `put $NAME VALUE`, or with `< FILE`", at: word)
    }
  }
}

extension ShellError {
  private static let loopExample = "for example, `ls /tenants | each t put $t/quota 100`"

  fileprivate static func loopUsage(at word: Word) -> ShellError {
    .badArguments("expected `each NAME COMMAND`, with the name of a variable", remedy: loopExample, at: word)
  }

  static func loopWithoutList(at word: Word) -> ShellError {
    .badArguments("`each` needs a list of items from a pipe", remedy: loopExample, at: word)
  }
}
