import KeyCommands
import ShellCore
import ShellInput
import ShellLanguage
import ShellTerminal

/// Finds the line at which a file of etcdctl commands would be refused, so that no shell script is run halfway.
///
/// Unlike `--check`, it runs automatically. So it reports only errors that are certain to occur, and stops checking at
/// the first line whose effect it can't predict.
struct ScriptPreflight {
  private let real: Session  // The session in which the script will run.
  /// Follows the script's aliases, settings and variables, without a cluster.
  private let session: Session
  /// False after a line that may change the connection or the members, or wait for them.
  private var isConnectionKnown = true
  /// True after a command such as `txn`, which reads some of the following lines.
  private var mayBeInInputLines = false
  /// False after `cd`, which makes key names relative to a directory.
  private var isAtTopLevel: Bool
  private var isInEtcdctlLine = false
  private var isOver = false
  private var status = ExitStatus.success

  init(for real: Session) {
    self.real = real
    isAtTopLevel = real.viewpoint.directory.isEmpty
    var settings = real.settings
    // Don't enforce read-only mode, because the script may switch to a writable context.
    settings.isReadOnly = false
    settings.writes = settings.writes.isAtomic ? .atomic : .direct
    session = Session(
      node: Session.Node(
        etcd: CallRecorder(imitating: nil, limit: 1), name: real.node.name, kind: real.node.kind),
      console: Console(sink: DiscardingSink()), input: real.input, mode: .script, table: real.table, settings: settings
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

  private mutating func stop() { isOver = true }

  private mutating func read(_ original: ScriptReader) async {
    guard let reader = original.makeCopy() else { return stop() }
    var runbook = Runbook(in: session, for: original)  // Checks lines that were pasted from a shell script.
    await original.lookForClientLines(session.table)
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
        if mayBeInInputLines || session.settings.keepsGoing { continue }  // The real run might get past this line.
        report(ShellError(any: error), at: first, in: reader)
      }
    }
  }

  private mutating func check(_ statement: Statement, _ runbook: inout Runbook) async throws {
    // Fast path: most lines are a plain `put` or `del`, which doesn't affect how later lines are checked.
    if case .success(let parsed)? = session.plainLine(statement)?.command, (try? checkOptions(of: parsed)) != nil {
      return
    }
    let (line, kind) = runbook.read(statement)
    isInEtcdctlLine = kind.isForEtcdctl
    let isPastedClientLine = kind.pasted != nil  // Such as `etcdctl put a b`, whose keys `cd` doesn't affect.
    if isPastedClientLine { mayBeInInputLines = false }
    let usesResults = !session.wordsUsingLetResults(in: statement).isEmpty
    if usesResults {
      isConnectionKnown = false
      runbook.connected = nil
    }
    defer { session.assignPlaceholder(for: line) }
    // Stop without an error if the placeholder for a `let` result may be what makes the line invalid.
    if usesResults, case .failure(let error) = line.command, !line.failsForAnyValues(with: error) { return stop() }
    guard try await runbook.admit(line, of: kind) else { return }
    do {
      let parsed = try session.review(line)
      try Guards(of: session).checkForm(of: parsed, isCaptured: false)
      for layer in parsed.layers { try await track(layer, isPasted: isPastedClientLine, usesResults: usesResults) }
      if !usesResults, isPastedClientLine || isAtTopLevel { try checkOptions(of: parsed) }
    } catch {
      throw line.masked(error, in: session)
    }
  }

  /// Validates only the outermost command's options. An inner command may be expected to fail, or may never run.
  private func checkOptions(of parsed: CommandTable.Parsed) throws {
    try Invocation(parsed, session: session, viewpoint: Viewpoint(), console: session.console, etcd: session.etcd)
      .checkOptions()
  }

  /// Updates the simulated state with the command's effects on later lines.
  private mutating func track(_ parsed: CommandTable.Parsed, isPasted: Bool, usesResults: Bool) async throws {
    let effects = parsed.effects
    let command = parsed.command
    let keepsConnection = isPasted || effects.writes || effects.contains(.configures) || command === Command.echo
    if !keepsConnection || command.group == .members || effects.contains(.connects) { isConnectionKnown = false }
    if parsed.mayReadNextLines {
      mayBeInInputLines = true
      // `import -` may read all that is left.
      if effects.contains(.readsFiles) { stop() }
    }
    if command === Command.changeDirectory { isAtTopLevel = false }
    if command === Command.exit {
      stop()
    } else if effects.contains(.configures), parsed.redirection == nil {
      if usesResults { stop() } else { try await session.run(parsed) }
    } else if command === Command.source {
      // Stop if the file's contents are unpredictable, as when an earlier line may write it.
      let skipped = session.script.skippedSteps
      let file = parsed.words[0]
      guard !usesResults, !skipped.hasPrograms, !skipped.writes(file.text),
        let reader = try? session.reader(sourcing: file)
      else { return stop() }
      await read(reader)
    }
    session.script.skippedSteps.add(parsed, session.variables)
  }

  private mutating func report(_ error: ShellError, at first: Word?, in reader: ScriptReader) {
    let place = "\(reader.name):\(error.line ?? first?.line ?? 1):\(error.column ?? first?.column ?? 1)"
    real.console.writeErrorLine("\(place): \(real.describe(error, isEtcdctlLine: isInEtcdctlLine))")
    real.script.lastFailure = error
    status = error.status
    stop()
  }
}

/// Discards all output, because the real run will print the same warnings and notes.
private struct DiscardingSink: Console.Sink {
  func write(_ bytes: [UInt8], toErrors: Bool) {}
}
