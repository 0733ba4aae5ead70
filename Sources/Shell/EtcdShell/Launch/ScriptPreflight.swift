import KeyCommands
import ShellCore
import ShellInput
import ShellLanguage
import ShellSyntax
import ShellTerminal

/// Finds the line at which a file would be refused, so that the script is not run halfway.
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
  private var kind = LineKind.own  // Of the line that is being checked.
  /// False while the script's first statement is checked, which no line precedes.
  private var hasEarlierLines = false
  private var isOver = false
  private var status = ExitStatus.success

  init(for real: Session) {
    self.real = real
    isAtTopLevel = real.viewpoint.directory.isEmpty
    var settings = real.settings
    settings.isReadOnly = false  // See `track`.
    settings.writes = settings.writes.isAtomic ? .atomic : .direct
    session = Session(
      node: Session.Node(
        etcd: CallRecorder(imitating: nil, limit: 1), name: real.node.name, kind: real.node.kind),
      console: Console(sink: DiscardingSink()), input: real.input, mode: .script, table: real.table, settings: settings
    ) { _ in throw CancellationError() }
    session.changeVariables { $0 = real.variables }
    session.script.exported = real.script.exported
    session.changeDirectory(to: real.viewpoint.directory)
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
    // An earlier line may write the file.
    let skipped = session.script.skippedSteps
    let mayChange = original.size != nil && (skipped.hasPrograms || skipped.writes(original.name))
    guard !mayChange, let reader = original.makeCopy() else { return stop() }
    var runbook = Runbook(in: session, for: original)  // Checks lines that were pasted from a shell script.
    reader.use(session.systemLineRule)
    session.push(session.input(of: reader))
    defer { session.pop() }
    // With `keep-going`, the script gets past any error.
    while !isOver, !Task.isCancelled, !session.settings.keepsGoing {
      runbook.connected = isConnectionKnown ? real : nil
      var statement: Statement?
      kind = .own
      do {
        statement = try await reader.nextStatement()
        guard let statement else { return }
        try await check(statement, &runbook, reader)
        hasEarlierLines = true
        reader.takeBufferedLines(Self.isSimplePut)
      } catch {
        if mayBeInInputLines { continue }  // The real run might get past this line.
        report(ShellError(any: error), in: statement, of: reader)
      }
    }
  }

  /// True for `put KEY VALUE` without a flag or any special character. Most lines of a large file need no other check.
  private static func isSimplePut(_ line: UnsafeRawBufferPointer) -> Bool {
    let space = UInt8(ascii: " ")
    guard line.starts(with: "put ".utf8), line.last != space else { return false }
    var wordCount = 0
    for index in 4..<line.count {
      let byte = line[index]
      let beginsWord = line[index - 1] == space
      if beginsWord { wordCount += 1 }
      switch Unicode.Scalar(byte) {
      case "a"..."z", "A"..."Z", "0"..."9", "/", ".", "_", ":": break
      case "-", " ": if beginsWord { return false }
      default: return false
      }
    }
    return wordCount == 2
  }

  private mutating func check(_ statement: Statement, _ runbook: inout Runbook, _ reader: ScriptReader) async throws {
    // Fast path: most lines are a plain `put` or `del`, which doesn't affect how later lines are checked.
    if case .success(let parsed)? = session.plainLine(statement)?.command, (try? checkOptions(of: parsed)) != nil {
      return
    }
    let (line, kind) = runbook.read(statement)
    self.kind = kind
    let isPastedClientLine = kind.pasted != nil  // Such as `etcdctl put a b`, whose keys `cd` doesn't affect.
    if isPastedClientLine { mayBeInInputLines = false }
    let usesResults = !session.wordsUsingLetResults(in: statement).isEmpty
    if usesResults {
      isConnectionKnown = false
      runbook.connected = nil
    }
    defer { session.imitate(line) }
    // Stop without an error if the placeholder for a `let` result may be what makes the line invalid.
    if usesResults, case .failure(let error) = line.command, !line.failsForAnyValues(with: error) { return stop() }
    do {
      guard try await runbook.admit(line, of: kind) else { return }
      let parsed = try line.validCommand()
      try Guards(of: session).checkForm(of: parsed, isCaptured: false)
      if !usesResults, isPastedClientLine || isAtTopLevel { try checkOptions(of: parsed) }
      if !usesResults, isAtTopLevel, parsed.effects.writes {
        try Guards(of: session).checkKeys(of: parsed, mayWrite: true)
      }
      if parsed.command === Command.txn, !mayBeInInputLines {
        if parsed.mayReadNextLines { return try await checkTransaction(in: reader) }
        if let document = parsed.words.first, document.origin == .hereDocument, document.template != nil {
          try await checkTransaction(in: ScriptReader(name: "", text: document.bytes, line: document.line + 1))
        }
      }
      // A command inside another one may be expected to fail, or may never run.
      if parsed.layers.dropFirst().contains(where: changesHowLinesAreRead) { return stop() }
      for layer in parsed.layers { try await track(layer, isPasted: isPastedClientLine, usesResults: usesResults) }
    } catch {
      throw line.masked(error, in: session)
    }
  }

  /// Validates only the outermost command's options. An inner command may be expected to fail, or may never run.
  private func checkOptions(of parsed: CommandTable.Parsed) throws {
    try Invocation(parsed, session: session, viewpoint: Viewpoint(), console: session.console, etcd: session.etcd)
      .checkOptions()
  }

  /// Reads the three parts of a transaction, each of which ends with an empty line. Throws for an unset variable.
  private func checkTransaction(in reader: ScriptReader) async throws {
    for _ in 1...3 {
      while let line = try await reader.nextLine(prompt: ""), let first = line.trimmed.first {
        guard first != UInt8(ascii: "#"), var words = try? RequestLine(line, takesVariables: true).words() else {
          continue
        }
        // A comparison splits into other words than a request, so treat its value as a password.
        let command = ["put", "get", "del"].contains(words[0].text) ? [] : [Word("put"), Word("password")]
        for index in words.indices {
          words[index].line = reader.lineNumber
          var word = words[index]
          word.enableTemplateVariables()
          guard word.references.contains(where: { session.variables.values[$0.name] == nil }) else { continue }
          do throws(ShellError) {
            _ = try session.expandingVariables(
              in: words[index], after: command.isEmpty ? Array(words[..<index]) : command)
          } catch var error {
            error.status = ExitStatus.invalidInput  // As for every mistake in a transaction's lines.
            throw error
          }
        }
      }
    }
  }

  private func changesHowLinesAreRead(_ parsed: CommandTable.Parsed) -> Bool {
    parsed.effects.contains(.configures) || parsed.command === Command.source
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
    } else if effects.contains(.configures) {
      guard !usesResults, parsed.redirection == nil, !mayBeInInputLines else { return stop() }
      try await session.run(parsed)
      // Don't enforce read-only mode, because a dry run or a writable context may lift it.
      session.change { $0.isReadOnly = false }
    } else if command === Command.source {
      // Stop if the file's contents are unpredictable, as when an earlier line may write it.
      let skipped = session.script.skippedSteps
      let file = parsed.words[0]
      guard !usesResults, !skipped.hasPrograms, !skipped.writes(file.text),
        let reader = try? session.reader(sourcing: file)
      else { return stop() }
      await reader.lookForClientLines(session.table)
      await read(reader)
    }
    session.script.skippedSteps.add(parsed, session.variables)
  }

  private mutating func report(_ error: ShellError, in statement: Statement?, of reader: ScriptReader) {
    // The real run stops at its first statement before anything has happened, and reports the error itself.
    guard hasEarlierLines else { return stop() }
    let first = statement?.words.first
    let place = "\(reader.name):\(error.line ?? first?.line ?? 1):\(error.column ?? first?.column ?? 1)"
    real.console.writeErrorLine("\(place): \(real.describe(error, isEtcdctlLine: kind.isForEtcdctl))")
    real.script.lastFailure = error
    status = error.status
    stop()
  }
}

/// Discards all output, because the real run will print the same warnings and notes.
private struct DiscardingSink: Console.Sink {
  func write(_ bytes: [UInt8], toErrors: Bool) {}
}
