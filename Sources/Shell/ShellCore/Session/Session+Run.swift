import EtcdAPI
import Keyspace
import ShellLanguage
import ShellTerminal

extension Session {
  /// Runs one statement.
  ///
  /// - Parameter other: receives the output in place of the session's console.
  package func run(_ statement: Statement, on other: Console? = nil) async throws {
    var statement = statement
    do {
      statement = try resolved(statement)
      try await run(resolved: statement, on: other)
    } catch {
      throw PasswordMask(statement, table: table).applied(to: error)
    }
  }

  private func run(resolved statement: Statement, on other: Console?) async throws {
    var statement = statement
    if let redirection = Redirection(statement, in: self, on: other) { return try await redirection.run() }
    var parsed = try table.parse(statement.words)
    if statement.tail != nil, parsed.wraps, parsed.command.readsFlags {
      parsed.tail = statement.dropping(statement.words.count - parsed.words.count).tail
    } else if let tail = statement.tail {
      try replaceVariables(in: &statement.words, tail.index..<statement.words.count)
      parsed = try table.parse(statement.words)
    }
    // In a transaction a semicolon ends a request.
    if let last = statement.words.last, last.endsInSemicolon, parsed.command.readsFlags,
      parsed.command.syntax != .requests
    {
      let word = PasswordMask(statement, table: table).applied(to: last.shown)
      let message = "\(word) includes its semicolon; a command needs none at its end"
      if settings.isStrict { throw ShellError.badArguments(message, at: last) }
      console.writeErrorLine("warning: \(message)")
    }
    try await run(parsed, isBackground: statement.isBackground, on: other)
  }

  /// Replaces an alias by its command, and then the variables by their values. A program that the line names finds those
  /// in its environment.
  package func resolved(_ statement: Statement) throws(ShellError) -> Statement {
    var statement = settings.expanded(statement)
    try replaceVariables(in: &statement.words, 0..<(statement.tail?.index ?? statement.words.count))
    return statement
  }

  /// A command and those that it wraps, from the outside in: `time put /a 1`, `put /a 1`.
  package func layers(of parsed: CommandTable.Parsed) throws(ShellError) -> [CommandTable.Parsed] {
    guard parsed.wraps, let words = parsed.innerWords else { return [parsed] }
    return [parsed] + (try layers(of: try parse(words)))
  }

  /// All that a command may do, with the commands that it wraps.
  package func effects(of parsed: CommandTable.Parsed) throws(ShellError) -> Effects {
    try layers(of: parsed).reduce([]) { $0.union($1.effects) }
  }

  /// Parses the words of a command inside another one.
  package func parse(_ words: [Word]) throws(ShellError) -> CommandTable.Parsed {
    try table.parse(try resolved(Statement(words: words)).words)
  }

  /// - Parameters:
  ///   - viewpoint: the position to resolve keys from, if not the session's own.
  ///   - other: receives the output in place of the session's console.
  package func run(
    _ parsed: CommandTable.Parsed, isBackground: Bool = false, from viewpoint: Viewpoint? = nil,
    on other: Console? = nil
  ) async throws {
    let command = parsed.command
    let (etcd, commandTimeout, settings, current) = position
    let viewpoint = viewpoint ?? current
    let console = other ?? console
    let effects = parsed.effects
    let ban = WriteBan(settings, viewpoint)
    try checkWrites(of: parsed, ban)
    try checkForm(of: parsed, isBackground: isBackground, isKept: console.result != nil)
    try command.check(node, mode)
    try checkNodeIsMeant(by: command)
    if skips(parsed) { return }
    if effects.contains(.runsPrograms) { try await checkLocks() }
    let isPaged = conventions.pagesOutput && settings.isPaging && console.isTerminal && !isBackground && other == nil
    let page = isPaged ? Page(on: console) : nil
    let mayWrite = effects.writes || effects.contains(.runsLines) && ban == nil && !parsed.flags[DryRun.flag]
    let isRecorded = mayWrite && conventions.keepsJournal && !effects.contains(.undoes)
    let writable = mayWrite ? fenced(etcd) : nil
    let recorder =
      isRecorded
      ? WriteRecorder(writable ?? etcd, title: command.name, isReversible: !effects.contains(.administers)) : nil
    defer { if let write = recorder?.write { journal.add(write) } }
    let invocation = Invocation(
      parsed, isBackground: isBackground, session: self, viewpoint: viewpoint,
      console: page.map { Console(sink: $0, isTerminal: true, isColored: console.isColored) } ?? console,
      divertedOutput: other, etcd: recorder ?? writable ?? ReadOnlyEtcd(etcd))
    func runWithin(_ timeout: Duration?) async throws {
      if let timeout { return try await CommandTimeout.$current.withValue(timeout) { try await runWithin(nil) } }
      if let page {
        try await page.run(on: node.executor) { try await invocation.run() }
      } else {
        try await invocation.run()
      }
    }
    let start = settings.showsTiming ? ContinuousClock.now : nil
    var failure: (any Error)?
    do {
      let isUnlimited = conventions.isUnlimited(command)
      try await runWithin(
        parsed.flags.given(GlobalFlags.commandTimeout) ?? (isUnlimited ? CommandTimeout.unlimited : commandTimeout))
    } catch {
      failure = error
    }
    let took = start?.duration(to: .now)
    if let page { await page.end() }
    // Ctrl-C is the usual end of a command that waits, such as for a lock.
    if effects.isDisjoint(with: [.keepsRunning, .runsPrograms]), recorder?.isInterrupted == true {
      console.writeErrorLine("\nthe write was under way, and may have been applied")
    }
    if let took { failure = console.showTime(took, after: failure) }
    if let failure { throw failure }
  }

  /// The checks of a command that need no node.
  ///
  /// - Parameter isKept: true if `let` keeps its output.
  package func checkForm(of parsed: CommandTable.Parsed, isBackground: Bool, isKept: Bool) throws(ShellError) {
    if isBackground, !parsed.command.runsInBackground {
      throw ShellError.badArguments(
        "\(parsed.command.name) cannot run in the background",
        remedy: "\(table.backgroundCommands) take a trailing &; quote it if it is meant literally")
    }
    try checkAtomic(parsed, isKept: isKept)
  }

  func checkWrites(of parsed: CommandTable.Parsed, _ ban: WriteBan?) throws(ShellError) {
    guard parsed.effects.writes else { return }
    if let ban { throw ban.refusal(of: parsed.command, mode) }
    try parsed.refuseEmptyVariable()
  }

  /// Throws if the session would refuse to run a command, or one inside it.
  package func checkAllowed(_ parsed: CommandTable.Parsed) throws(ShellError) {
    for layer in try layers(of: parsed) {
      try checkWrites(of: layer, WriteBan(settings, viewpoint))
      try layer.command.check(node, mode)
      try checkAtomic(layer, isKept: false)
    }
  }

  private func checkNodeIsMeant(by command: Command) throws(ShellError) {
    guard command.group != .session, command.place != .offline, let habit = script[\.unmeantNode] else { return }
    // A person who repeats the line means it.
    if !settings.isStrict || isAttended { script[\.unmeantNode] = nil }
    if node.isEmbedded { try object(to: habit) }
  }
}

extension Command {
  package func check(_ node: @autoclosure () -> Session.Node, _ mode: Session.Mode) throws(ShellError) {
    switch place {
    case .remote where node().isEmbedded:
      throw ShellError(
        "\(name) needs remote nodes; this is the embedded one", remedy: "connect ENDPOINTS",
        status: ExitStatus.badFeature)
    case .lab where node().lab == nil:
      throw ShellError(
        "\(name) needs an embedded cluster; this is \(node().isEmbedded ? "a single node" : node().name)",
        remedy: "start one with: etch --nodes 5", status: ExitStatus.badFeature)
    case .session where mode == .oneShot:
      throw ShellError(
        "\(name) works only at the prompt and in scripts", remedy: "etch -c '\(name) …' -c '…'",
        status: ExitStatus.badFeature)
    default: break
    }
  }
}
