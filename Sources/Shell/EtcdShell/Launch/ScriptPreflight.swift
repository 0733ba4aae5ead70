import KeyCommands
import ShellCore
import ShellInput
import ShellLanguage
import ShellTerminal

/// Finds the line at which a file of etcdctl commands would be refused, so that no shell script is run halfway.
///
/// Unlike `--check`, it runs unasked, so it reports only what is certain, and ends where it can't know what follows.
struct ScriptPreflight {
  private let real: Session
  /// Follows the script's aliases, settings and variables, without a cluster.
  private let session: Session
  /// False after a line that may change the connection or the members, or wait for them.
  private var isConnectionKnown = true
  /// True after a command such as `txn`, which reads some of the following lines.
  private var mayBeData = false
  /// False after `cd`, which changes the keys that the script's own lines name.
  private var isAtTopLevel: Bool
  private var isOver = false
  private var status = ExitStatus.success

  init(for real: Session) {
    self.real = real
    isAtTopLevel = real.viewpoint.directory.isEmpty
    var settings = real.settings
    // `use` may leave a read-only context.
    settings.isReadOnly = false
    settings.writes = settings.writes.isAtomic ? .atomic : .direct
    session = Session(
      node: Session.Node(
        etcd: CallRecorder(imitating: nil, limit: 1), name: real.node.name, kind: real.node.kind),
      console: Console(sink: Silence()), input: real.input, mode: .script, table: real.table, settings: settings
    ) { _ in throw CancellationError() }
    session.changeVariables { $0 = real.variables }
    session.script.exported = real.script.exported
  }

  /// Reports the first refusal, and returns its exit status.
  mutating func run(_ readers: [ScriptReader]) async -> Int32 {
    for reader in readers { await read(reader) }
    if status != ExitStatus.success {
      real.console.writeErrorLine("no line of \(readers.map(\.name).joined(separator: " or ")) was run")
    }
    return status
  }

  private mutating func read(_ original: ScriptReader) async {
    guard let reader = original.makeCopy() else { return isOver = true }
    var runbook = Runbook(in: session)
    runbook.looksLikeShellScript = await original.hasClientLines(session.table)
    reader.use(session.systemLineRule)
    session.push(session.input(of: reader))
    defer { session.pop() }
    while !isOver, !Task.isCancelled {
      runbook.connected = isConnectionKnown ? real : nil
      var first: Word?
      do {
        guard let statement = try await reader.nextStatement() else { return }
        first = statement.words.first
        try await check(statement, &runbook)
      } catch {
        if mayBeData || session.settings.keepsGoing { continue }
        report(ShellError(any: error), at: first, in: reader)
      }
    }
  }

  private mutating func check(_ statement: Statement, _ runbook: inout Runbook) async throws {
    // Most lines are a plain `put` or `del`, which means nothing for the lines after it.
    if case .success(let parsed)? = session.plainLine(statement)?.command, (try? checkOptions(of: parsed)) != nil {
      return
    }
    let (line, kind) = runbook.read(statement)
    if kind.pasted != nil { mayBeData = false }
    let usesResults = !session.wordsWithResults(in: statement).isEmpty
    if usesResults {
      isConnectionKnown = false
      runbook.connected = nil
    }
    defer { session.keepPlaceholder(for: line) }
    // The placeholder for a result of `let` may be what makes the line invalid.
    if usesResults, case .failure(let error) = line.command, !line.isCertain(error) { return isOver = true }
    guard try await runbook.admit(line, of: kind) else { return }
    do {
      let parsed = try session.review(line)
      try Guards(of: session).checkForm(of: parsed, isKept: false)
      for layer in parsed.layers { try await follow(layer, isOwn: kind.pasted == nil, usesResults: usesResults) }
      if !usesResults, kind.pasted != nil || isAtTopLevel { try checkOptions(of: parsed) }
    } catch {
      throw line.masked(error, in: session)
    }
  }

  /// Skips a command inside another, which may be meant to fail, never run, or be an alias that uses a `let`.
  private func checkOptions(of parsed: CommandTable.Parsed) throws {
    try Invocation(parsed, session: session, viewpoint: Viewpoint(), console: session.console, etcd: session.etcd)
      .checkOptions()
  }

  /// Takes account of what a command means for the lines after it.
  private mutating func follow(_ parsed: CommandTable.Parsed, isOwn: Bool, usesResults: Bool) async throws {
    let effects = parsed.effects
    let command = parsed.command
    let isHarmless = !isOwn || effects.writes || effects.contains(.configures) || command === Command.echo
    if !isHarmless || command.group == .members || effects.contains(.connects) { isConnectionKnown = false }
    if parsed.mayReadNextLines {
      mayBeData = true
      // `import -` may read all that is left.
      if effects.contains(.readsFiles) { isOver = true }
    }
    if command === Command.changeDirectory { isAtTopLevel = false }
    if command === Command.exit {
      isOver = true
    } else if effects.contains(.configures), parsed.redirection == nil {
      if usesResults { isOver = true } else { try await session.run(parsed) }
    } else if command === Command.source {
      // An earlier line may write the file.
      let skipped = session.script.leftOut
      guard !usesResults, !skipped.hasPrograms, !skipped.writes(parsed.words[0].text),
        let reader = try? session.reader(sourcing: parsed.words[0])
      else { return isOver = true }
      await read(reader)
    }
    session.script.leftOut.add(parsed, session.variables)
  }

  private mutating func report(_ error: ShellError, at first: Word?, in reader: ScriptReader) {
    let place = "\(reader.name):\(error.line ?? first?.line ?? 1):\(error.column ?? first?.column ?? 1)"
    real.console.writeErrorLine("\(place): \(real.describe(error))")
    real.script.lastFailure = error
    status = error.status
    isOver = true
  }
}

/// The run itself prints the warnings and notes.
private struct Silence: Console.Sink {
  func write(_ bytes: [UInt8], toErrors: Bool) {}
}
