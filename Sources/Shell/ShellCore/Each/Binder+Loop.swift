import ShellFlags
import ShellLanguage
import ShellSyntax
import SystemShell

/// The `NAME COMMAND` after `each`.
package struct Loop: Sendable {
  package let name: String
  /// The command, which is bound again for each item.
  fileprivate let body: (statement: Statement, call: Call)
  /// The command with a made-up item, for the checks that come before the first item.
  package let sample: CommandTable.Parsed
}

extension Session {
  /// The loop's command with the current item.
  package func line(of loop: Loop) -> Line { line(loop.body.statement, parsedAs: loop.body.call) }
}

extension Binder {
  /// Reads `SOURCE | each NAME COMMAND` as `each`, with the source as its inner command.
  mutating func bind(_ simple: inout SimpleCommand, toLoop consumer: Consumer) throws(ShellError)
    -> CommandTable.Parsed
  {
    let source = try bind(list: &simple)
    let each = consumer.call.first
    let keyword = each.words[0]
    if let error = each.problem(.preventsReading) { throw error }
    guard source.systemLine != nil || source.command.listsItems?(source.flags) == true else {
      throw .badArguments(
        "`each` cannot take its items from this `\(source.command.name)` command",
        remedy: """
          use `ls`, `find`, `keys`, `grep -l`, `get --keys-only`, `lease list`, `member list`, `user list` or \
          `role list`; for lines of text, use a program, as in `!cat FILE | each …` or `get KEY | jq -r '.[]' | each …`
          """, at: simple.words[0])
    }
    guard case .wrapper(_, let call) = consumer.call, let command = each.definition, let name = each.arguments.first,
      name.isBare, Word.isVariableName(name.bytes)
    else { throw .loopUsage(at: keyword) }
    if let nested = call.commands.dropFirst().first(where: { $0.command === command }) {
      throw .badArguments(
        "a line can have only one `each`",
        remedy: "write the outer loop as `for NAME in $(LISTING); do …; done`", at: nested.words[0])
    }
    var body = consumer.statement
    body.words.removeFirst(each.words.count)
    body.mayBeGenerated = statement.mayBeGenerated
    let sample = try sample(of: body, parsedAs: call, naming: name.text)
    if sample.layers.contains(where: { $0.systemLine?.outline.isBackground == true }) {
      throw .badArguments("`each` cannot run in the background", remedy: "remove the trailing &", at: keyword)
    }
    var parsed = CommandTable.Parsed(command: command, words: [name])
    parsed.inner = source
    parsed.loop = Loop(name: name.text, body: (body, call), sample: sample)
    return parsed
  }

  /// Reads the command that gives a loop its items.
  mutating func bind(list simple: inout SimpleCommand) throws(ShellError) -> CommandTable.Parsed {
    // A pipeline takes the status of its last program. With `cat` there, a `grep` without a match is no failure.
    var source = try bind(&simple) { line in
      line.outline.commands.last?.isPredicate == true ? SystemLine(line.text + "| command -p cat") : line
    }
    source.context.feedsLoop = true
    if let mistake { throw mistake }
    if source.command.listsItems?(source.flags) == true, let variables = expander?.variables,
      let name = source.systemLine?.emptyName(in: variables)
    {
      throw .badArguments(
        "the variable \(name) is empty, so the filter could select other items than intended",
        remedy: "check what sets the variable; if it may be empty, write ${\(name)-}",
        at: simple.redirections.words.last)
    }
    return source
  }

  /// Binds the command to a made-up item. Throws if it is invalid, or unsuitable for running several times.
  private mutating func sample(of body: Statement, parsedAs call: Call, naming name: String) throws(ShellError)
    -> CommandTable.Parsed
  {
    var expander = expander
    expander?.variables.bind(name, to: .placeholder)
    expander?.isSample = true
    let line = Line(body, parsedAs: call, table, expander)
    substitutedLines += line.substitutedLines
    let sample: CommandTable.Parsed
    do throws(ShellError) {
      sample = try line.validCommand()
    } catch var error {
      isVariableMissing = line.failsForAnyValues(with: error)
      if Separator(among: body.words) != nil, !body.words.contains(where: { $0.isKeyword("|") }),
        body.words.contains(where: { $0.text.hasSuffix("/dev/null") })
      {
        error = .badArguments(
          "`each` runs one command, which ends with its /dev/null",
          remedy:
            "remove `|| exit`, as an error stops the script anyway; for anything else, write `each NAME source FILE`",
          at: body.words[0])
      } else if let separator = Separator(among: body.words), separator.kind == .and || separator.kind == .semicolon {
        error.remedy = """
          `each` runs one command; for several, write `each NAME source FILE`, or for keys \
          `for NAME in $(LISTING); do …; done`
          """
      } else if table.beginsCommand(name), !table.beginsCommand(body.words[0].text) {
        throw .loopUsage(at: body.words[0])  // As in `each del $k`.
      } else if call.first.command == nil, ["sed", "tr"].contains(name) {
        error = .loopUsage(at: body.words[0])
        error.remedy = "to change each value, write `| each k get $k | \(name) … | put $k`"
      }
      throw error
    }
    for layer in sample.layers {
      try layer.checkIsRepeatable(for: name, expander?.variables ?? Variables(), at: body.words[0])
    }
    return sample
  }
}

extension CommandTable.Parsed {
  fileprivate func checkIsRepeatable(for name: String, _ variables: Variables, at word: Word) throws(ShellError) {
    if let line = systemLine {
      for file in line.replacedTargets where !SystemLine.isDevice(file.path(with: variables) ?? file.text) {
        // `checkDestinations` compares the names that come from the item. It can't know what the line itself sets.
        let names = line.variableNames(in: file)
        if names.contains(name), !names.contains(where: line.sets), !line.source(of: file).hasPrefix(">(") { continue }
        throw .badArguments(
          "the file after > could be replaced for each item, because its name is not made from $\(name) directly",
          remedy: ShellError.remedy(forSharedFile: #"$(basename "$\#(name)")"#), at: redirection?.output?.sign ?? word)
      }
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
