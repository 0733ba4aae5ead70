import ShellFlags
import ShellLanguage
import ShellOutput
import ShellSyntax
import SystemShell
import Vocabulary

/// Finds the secrets in a command line, for `--echo`, errors, the history and the list of processes. A mistyped
/// command fails, but still contains its secret, so this guesses within each part of the line's tree.
///
///     --password x   --user joe:x   DB_PASS=x   http://joe:x@host       in any line
///     login joe:x    user add joe x                                     an account
///     put /db/password x    let token = echo x                          a value, which ``Secrets`` judges
package struct SecretFinder {
  package struct Secret {
    /// The index of the word, and the bytes in it to mask.
    package let index: Int
    package let range: Range<Int>
  }

  /// A word with its index in the line. A word from an alias's definition has no index, and is never masked.
  struct Item {
    let word: Word
    let text: String
    let index: Int?

    init(_ word: Word, at index: Int?) {
      self.word = word
      self.index = index
      text = word.text
    }

    func secret(in range: Range<Int>) -> [Secret] {
      guard let index, !range.isEmpty else { return [] }
      return [Secret(index: index, range: range)]
    }

    func secret(from start: Int = 0) -> [Secret] { secret(in: start..<word.bytes.count) }
  }

  let table: CommandTable
  let settings: Settings
  private(set) var variables: Variables
  /// The directory of relative keys.
  package var directory: [UInt8]
  /// Whether to treat an unknown command as a possibly mistyped `login` or `put`.
  package var suspectsTypos = true
  /// True to find only the passwords of logins.
  package var showsValues = false
  var showsCommitHashes = false
  /// The session's own password. A script may begin with it, although a flag or variable has already supplied it.
  var loginPassword: String?
  private var depth = 0

  /// Commands that are nested more deeply count as secret, since following them could exhaust the stack.
  private static let depthLimit = 16

  package init(
    table: CommandTable, settings: Settings = Settings(), variables: Variables = Variables(), directory: [UInt8] = []
  ) {
    self.table = table
    self.settings = settings
    self.variables = variables
    self.directory = directory
  }

  package func holdsSecret(_ text: String) -> Bool {
    if Self.announcesPassword(text) { return true }
    let parser = settings.parser(table)
    guard let statements = try? parser.statements(in: text) else {
      return text.split(separator: "\n").contains { !secrets(in: [Word](roughlySplitting: $0)).isEmpty }
    }
    return statements.contains { holdsSecret(parser.parse($0)) }
  }

  /// True if the text has the flag after which the next line is a password.
  package static func announcesPassword(_ text: String) -> Bool { text.contains("--interactive=false") }

  /// Ignores a secret in the command of an alias, which the line doesn't show.
  package func holdsSecret(_ call: Call) -> Bool {
    secrets(in: call).contains { part, secrets in
      let words = part.words
      // `get /db | jq '.password = "x"'` is how an edit is tried out.
      if let output = part.command.redirections.output, !output.sign.isFromAlias,
        holdsSecret(inSystemLine: Item(Word(output.line.text), at: 0))
      {
        return true
      }
      return secrets.contains { $0.index >= part.leadingWords.count || !words[$0.index].isFromAlias }
    }
  }

  /// The secrets of each part of a line, by their positions among that part's words.
  package func secrets(in call: Call) -> [(part: Call.Part, secrets: [Secret])] {
    let parts = call.parts
    var finder = self
    return parts.indices.map { index in
      let part = parts[index]
      let words = part.words
      let next = parts[(index + 1)...].first?.leadingWords ?? []
      var found = finder.secrets(in: words, pipedTo: next)
      switch part.consumer {
      case .each:
        if finder.passesSecret(from: part.command, toLoop: parts[(index + 1)...]), let line = words.indices.last {
          found += Item(words[line], at: line).secret()
        }
        // The items are judged by the words that select them, as in `find password`.
        if next.count > 1, let selector = words.dropFirst().first(where: { Secrets.isSecretName($0.bytes) }) {
          finder.variables.setParameter(selector.bytes, as: next[1].text)
        }
      case .put:
        guard let line = part.command.systemLine, finder.holdsSecret(in: line, storedBy: next) else { break }
        let start = part.command.redirections.isEmpty ? words.count - 1 : part.leadingWords.count + 1
        found += words.indices.dropFirst(start).flatMap { Item(words[$0], at: $0).secret() }
      case nil: found += finder.secrets(inPipelineOfDefinition: part)
      }
      return (part, found)
    }
  }

  /// Masks the whole pipeline in `alias NAME COMMAND | …` if the alias has a secret when it runs.
  private func secrets(inPipelineOfDefinition part: Call.Part) -> [Secret] {
    let definition = Statement(words: Array(part.command.arguments.dropFirst()))
    guard part.command.command?.syntax == .definition, !definition.redirections.isEmpty,
      depth >= Self.depthLimit || nested.holdsSecret(settings.parser(table).parse(definition))
    else { return [] }
    let words = part.words
    let start = words.count - definition.words.count + definition.commandWords.count + 1
    return words.indices.dropFirst(start).flatMap { Item(words[$0], at: $0).secret() }
  }

  /// True if a `!` line may have the text that the loop uses as a secret: `!echo x | each p put /db/password $p`.
  private func passesSecret(from source: SimpleCommand, toLoop loop: ArraySlice<Call.Part>) -> Bool {
    guard source.command?.runsSystemLine == true else { return false }
    // A variable is never a secret itself, so take each `$NAME` for text.
    if loop.contains(where: { !secrets(in: $0.words.map { Word($0.bytes) }).isEmpty }) { return true }
    guard let name = loop.first?.leadingWords.dropFirst().first else { return false }
    if !showsValues, Secrets.isSecretName(name.bytes) { return true }
    return loop.compactMap(\.command.systemLine).contains { line in
      let hasItem = line.outline.tokens.contains { token in token.variables.contains { $0.name == name.text } }
      return hasItem && holdsSecret(inSystemLine: Item(Word(line.text), at: 0))
    }
  }

  /// True if one of a variable's values may be a secret: `for p in x y; do put /db/password $p; done`.
  package func holdsSecret(in values: [Word], givenTo name: String, usedBy commands: [Statement]) -> Bool {
    if values.contains(where: hasSecretInExpansion) { return true }
    let spellings = ["${\(name)}", "$" + name].map { Array($0.utf8) }
    let users = commands.filter { $0.words.contains { spellings.contains(where: $0.bytes.contains) } }
    // The items of a listing are judged by the words that select them, as in `$(find password)`.
    let selectors = values.filter { !$0.expansions.isEmpty }.flatMap { value in
      value.bytes.split(whereSeparator: " ()".utf8.contains).map(Array.init).filter(Secrets.isSecretName).map {
        Word($0)
      }
    }
    return (values + selectors).contains { value in
      if value.mayHaveVariables { return false }
      // A variable is never a secret itself, so try the text in its place.
      func filled(_ word: Word) -> Word {
        guard spellings.contains(where: word.bytes.contains) else { return word }
        return Word(spellings.reduce(word.bytes) { $0.replacing($1, with: value.bytes) })
      }
      return holdsSecret("\(name)=" + Quoting.quoted(value.bytes))
        || users.contains { !secrets(in: $0.words.map(filled)).isEmpty }
    }
  }

  /// In `get K | jq … | put K`, the new value is in the program's arguments.
  private func holdsSecret(in line: SystemLine, storedBy put: [Word]) -> Bool {
    let item = Item(Word(line.text), at: 0)
    let operands = arguments(in: put.dropFirst().map { Item($0, at: nil) }[...], of: table["put"])
    let hasSecretKey = !showsValues && operands.contains { Secrets.isSecretName(fullKey($0)) }
    return hasSecretKey || holdsSecret(inSystemLine: item)
  }

  /// Searches words that have no tree, such as a program's arguments, or one part of a tree.
  ///
  /// - Parameter consumer: the `put` or `each` that takes their output, and whose key may tell that it is secret.
  package func secrets(in words: [Word], pipedTo consumer: [Word] = []) -> [Secret] {
    let inExpansions = words.indices.filter { hasSecretInExpansion(words[$0]) }
    return inExpansions.flatMap { Item(words[$0], at: $0).secret() } + secrets(inCommands: words, pipedTo: consumer)
  }

  /// `$(user add joe:x)`, `${PASSWORD:-x}`
  private func hasSecretInExpansion(_ word: Word) -> Bool {
    word.expansions.contains { expansion in
      guard depth < Self.depthLimit else { return true }
      let inner = word.bytes[expansion.range].dropFirst(2).dropLast()
      var finder = nested
      finder.suspectsTypos = false
      guard word.bytes[expansion.range.lowerBound + 1] == UInt8(ascii: "{") else {
        return finder.holdsSecret(String(decoding: inner, as: UTF8.self))
      }
      let name = inner.prefix(while: Word.isNameCharacter)
      let operand = inner[name.endIndex...].trimmingPrefix(":".utf8)
      let text = String(decoding: operand.dropFirst(), as: UTF8.self)
      // A default is as secret as an assignment of it.
      let isDefault = operand.first == UInt8(ascii: "-") && !text.isEmpty
      return finder.holdsSecret((isDefault ? String(decoding: name, as: UTF8.self) + "=" : "x=") + text)
    }
  }

  private func secrets(inCommands words: [Word], pipedTo consumer: [Word]) -> [Secret] {
    let all = words.enumerated().map { index, word in Item(word, at: index) } + consumer.map { Item($0, at: nil) }
    let items = all[..<words.count]
    if let first = items.first, first.text == loginPassword, !table.beginsCommand(first.text) { return first.secret() }
    // In a transaction, `>` and `;` mean something else.
    if items.contains(where: { [.requests, .comparisons].contains(table[$0.text]?.syntax) }) {
      return secrets(inCommand: items, before: [])
    }
    // Split `put /db/password a; b` only if `b` is a command or client, as the separator may be part of the value.
    let commands = words.possibleCommands { index, start in
      let name = table[items[start].text]?.syntax == .loop ? min(start + 2, index) : start
      guard table[items[name].text]?.parameters.last?.kind == .value, let next = items[(index + 1)...].first else {
        return false
      }
      return !table.beginsCommand(next.text) && !next.isClientName
    }
    return commands.flatMap { command in
      var finder = self
      // A pipe or redirection is followed by a program or file, and not by a mistyped etch command.
      if command.followsOperator { finder.suspectsTypos = false }
      return finder.secrets(inCommand: items[command.range], before: all[command.range.upperBound...])
    }
  }

  var nested: SecretFinder {
    var finder = self
    finder.depth += 1
    return finder
  }

  /// Identifies one command of a line, and finds its secrets. `rest` has the words from the next operator on.
  private func secrets(inCommand typed: ArraySlice<Item>, before rest: ArraySlice<Item>) -> [Secret] {
    guard depth < Self.depthLimit else { return typed.flatMap { $0.secret() } }
    // Skip a prompt (`etch:… /app/>`) that was copied with the line, and resolve keys from its directory.
    if typed.first?.text.hasPrefix("etch:") == true,
      let end = typed.prefix(4).firstIndex(where: { $0.text.hasSuffix(">") })
    {
      var finder = nested
      finder.directory = typed[end].word.bytes.dropLast()
      return finder.secrets(inCommand: typed[(end + 1)...], before: rest)
    }
    // Find the command's name, after any flags, assignments, endpoints, and prefixes such as `sudo`.
    let operands = arguments(in: typed, of: nil).drop { item in
      item.word.assignment != nil || item.word.looksLikeEndpoint || ProgramName.prefixes.contains(item.text)
    }
    guard let first = operands.first, let start = typed.firstIndex(where: { $0.text == first.text }) else {
      return secrets(inSettings: typed)
    }
    let leading = secrets(inSettings: typed[..<start])
    var items = typed[(start + 1)...]
    if let alias = settings.aliases[first.text] {  // The new finder has no aliases, so this one expands only once.
      var finder = SecretFinder(table: table, variables: variables, directory: directory)
      finder.depth = depth
      finder.showsValues = showsValues
      return leading + finder.secrets(inCommand: (alias.map { Item($0, at: nil) } + items)[...], before: rest)
    }
    let name = first.text.lowercased()
    let second = operands.dropFirst().first
    if let second, let command = table["\(name) \(second.text.lowercased())"] {
      if let position = items.firstIndex(where: { $0.text == second.text }) { items.remove(at: position) }
      return leading + secrets(in: items, of: command, before: rest)
    }
    if let command = table[name == "printf" ? "echo" : name] {
      return leading + secrets(in: items, of: command, before: rest)
    }
    if !suspectsTypos || typed.contains(where: \.isClientName) { return secrets(inProgram: typed) }
    return secrets(inSettings: typed) + secrets(inUnknownCommand: Array(operands))
      + secretValues(among: arguments(in: typed[start...], of: table["put"]))
  }

  private func secrets(in items: ArraySlice<Item>, of command: Command, before rest: ArraySlice<Item>) -> [Secret] {
    let operands = arguments(in: items, of: command)
    if command.runsSystemLine { return items.filter { holdsSecret(inSystemLine: $0) }.flatMap { $0.secret() } }
    if command.isTest, !showsValues, items.contains(where: namesSecret) {  // `[ "$password" = x ]`
      let operands = items.filter { !["=", "==", "!=", "]", "!"].contains($0.text) && !$0.word.looksLikeFlag }
      return operands.filter { !$0.word.isVariable }.flatMap { $0.secret() }
    }
    if command.syntax == .literal {
      // `echo x > /db/password`, `echo x | etcdctl user add joe --interactive=false`
      let isPassword = rest.contains {
        (!showsValues && Secrets.isSecretName($0.word.bytes)) || $0.text == "--interactive=false"
      }
      return isPassword ? items.flatMap { $0.secret() } : secretValues(among: Array(items)) + secrets(inProgram: items)
    }
    if command.syntax == .assignment, let name = items.first {  // `let token = echo x`, or `let token = x`
      let inner = items.dropFirst().drop { $0.text == "=" }
      let source = inner.first.flatMap { table[$0.text] }
      var literals = inner
      if let source { literals = source.syntax == .literal ? inner.dropFirst() : [] }
      return secrets(inSettings: [name]) + literals.flatMap { secretValue($0, named: name.word.bytes) }
        + nested.secrets(inCommand: inner, before: rest)
    }
    // The name after `each` may also be that of a command or an alias.
    if command.syntax == .loop { return nested.secrets(inCommand: items.dropFirst(), before: rest) }
    // `alias NAME='COMMAND'`
    if command.syntax == .definition, items.count == 1, let item = items.first, let (name, line) = item.word.assignment
    {
      return nested.holdsSecret(line.text) ? item.secret(from: name.utf8.count + 1) : []
    }
    let innerName = operands.first { table.beginsCommand($0.text) || settings.aliases[$0.text] != nil }
    let inner = items.firstIndex { $0.word == innerName?.word }  // The inner command of a wrapper such as `time`.
    if command.parameters.contains(where: { $0.kind == .command }) || (command.syntax == .comparisons && inner != nil) {
      let start = inner ?? items.startIndex
      return secrets(inSettings: items[..<start]) + secretValues(among: Array(items[..<start]))
        + nested.secrets(inCommand: items[start...], before: rest)
    }
    let fromVariables = secretVariables(in: items, operands: operands, of: command)
    if command.effects.contains(.runsPrograms) { return fromVariables + secrets(inProgram: items) }
    // Look for `NAME=VALUE` and URLs only before `--`. Skip the arguments of a read, which are only names and patterns,
    // and those of a write if values are shown.
    let flags = items.prefix { $0.text != "--" }
    let onlyFlags = command.effects == .readsKeys || (showsValues && command.effects.contains(.writesKeys))
    let found = fromVariables + secrets(inSettings: flags, onlyFlags: onlyFlags)
    // Check `user delete joe:x` too, which is an easy mistake after `user add joe:x`.
    let takesOnlyUser = command.name.hasPrefix("user ") && command.parameters.count == 1
    if takesOnlyUser || command.parameters.contains(where: \.isAccount) {
      return found + secrets(inAccount: operands[...])
    }
    // Hide the `x` in a shell's `export ETCDCTL_PASSWORD = x`, which arrives here as etch's backup command `export`.
    if command.effects.contains(.backsUp), operands.contains(where: \.word.isClientVariable) {
      return found
        + operands.filter { $0.word.assignment == nil && !$0.word.isClientVariable }.flatMap { $0.secret() }
    }
    if command.syntax == .requests || command.syntax == .comparisons { return found + secretValues(among: operands) }
    return found + secretValues(in: items, operands: operands, of: command)
  }

  private func namesSecret(_ item: Item) -> Bool {
    item.word.hasSecretVariable || Secrets.isSecretName(item.word.bytes)
      || item.word.references.contains { variables.value(of: $0.name)?.trace?.isSecret == true }
  }

  /// Searches an external program's command line, which may itself run etcdctl: `sudo etcdctl user add joe x`.
  private func secrets(inProgram items: ArraySlice<Item>) -> [Secret] {
    guard let client = items.firstIndex(where: \.isClientName) else { return secrets(inSettings: items) }
    var finder = nested
    finder.suspectsTypos = true
    finder.directory = []
    return secrets(inSettings: items[..<client]) + finder.secrets(inCommand: items[(client + 1)...], before: [])
  }

  private func holdsSecret(inSystemLine item: Item) -> Bool {
    var finder = nested
    finder.suspectsTypos = false
    return !secretValue(item, named: []).isEmpty || !finder.secrets(in: [Word](roughlySplitting: item.text)).isEmpty
  }

  /// The words that are neither flags nor their values. An unknown flag in the place of a value, as in `put KEY -x`,
  /// counts as that value, unless it begins with `--` and more words follow.
  private func arguments(in items: ArraySlice<Item>, of command: Command?) -> [Item] {
    var rest = items
    var arguments: [Item] = []
    while let item = rest.popFirst() {
      if item.text == "--" { return arguments + rest }
      guard item.isFlag else {
        arguments.append(item)
        continue
      }
      let flags = (command?.flags ?? []) + GlobalFlags.all + GlobalFlags.program
      if let (flag, inlineValue) = FlagReader(flags: flags, commandName: nil).lastFlag(in: item.word) {
        if flag.needsValue, inlineValue == nil { rest = rest.dropFirst() }
      } else if command?.parameters.last?.kind == .value, arguments.count == 1,
        rest.isEmpty || !item.text.hasPrefix("--")
      {
        arguments.append(item)
      }
    }
    return arguments
  }
}

extension SecretFinder.Item {
  /// Also true for a flag that was pasted with a typographic dash, but not for `-----BEGIN PRIVATE KEY-----`.
  var isFlag: Bool {
    word.bytes.count > 1 && (1...2).contains(text.unicodeScalars.prefix(while: \.properties.isDash).count)
  }

  fileprivate var isClientName: Bool { ProgramName.isAtEnd(of: word.bytes[...]) }
}

extension Session {
  package var secretFinder: SecretFinder {
    var finder = SecretFinder(table: table, settings: settings, variables: variables, directory: viewpoint.directory)
    finder.loginPassword = connection.password
    return finder
  }
}
