import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage
import ShellSyntax
import ShellTerminal

extension Session {
  private static let openEndedEffects: Effects = [.keepsRunning, .runsPrograms]
  static let waitingEffects: Effects = [.keepsRunning, .waits]

  /// Reads a statement with the session's aliases and variables.
  package func line(_ statement: Statement) -> Line {
    plainLine(statement) ?? Line(statement, table, settings, expander)
  }

  package func line(_ step: Block.Step) -> Line {
    plainLine(step.statement) ?? line(step.statement, parsedAs: step.call(parsedBy: parser))
  }

  /// Binds a statement's tree to the session's variables.
  package func line(_ statement: Statement, parsedAs call: Call) -> Line {
    Line(statement, parsedAs: call, table, expander)
  }

  /// A fast path for a `put` or `del` without variables or operators. Nil for any other statement, or if aliases exist.
  package func plainLine(_ statement: Statement) -> Line? { hasAliases ? nil : Line(plain: statement, table) }

  package func run(_ statement: Statement, on output: Console? = nil) async throws {
    try await run(line(statement), on: output)
  }

  /// - Parameter isInLoop: true for a command in a typed loop, which counts as a single line.
  package func run(_ line: Line, on output: Console?, isInLoop: Bool = false) async throws {
    if isTypedAtPrompt, !isInLoop {
      let text = maskedText(of: line.call, isBackground: line.statement.isBackground)
      beginTypedLine((try? line.command.get().command.name) ?? "", text: text)
    }
    do {
      try await run(try line.validCommand(), on: output)
    } catch {
      throw line.masked(error, in: self)
    }
  }

  /// Checks and runs a command with its redirection. `viewpoint` and `output` default to the session's own.
  package func run(_ parsed: CommandTable.Parsed, from viewpoint: Viewpoint? = nil, on output: Console? = nil)
    async throws
  {
    if let pending = parsed.pending { return try await run(parsed, after: pending, from: viewpoint, on: output) }
    var position = position
    if let viewpoint { position.viewpoint = viewpoint }
    if let stagedOverlay { position.etcd = stagedOverlay }
    let guards = Guards(self, position.settings, position.viewpoint)
    let effects = parsed.effects
    let isCaptured = output?.result != nil  // `let` stores the output.
    try guards.admit(parsed, effects, isCaptured: isCaptured)
    if parsed.usesNode {
      if let size = parsed.command.neededClusterSize, node.growsOnDemand { try await growIntoCluster(toBecome: size) }
      try guards.checkIsIntendedNode(for: parsed)
      let mayBeBackup = effects.contains(.readsKeys) && parsed.redirection != nil  // `get --prefix / > FILE`
      if !effects.isDisjoint(with: .needsExistingData) || mayBeBackup {
        try await guards.checkNodeHasData(for: parsed)
      }
    }
    if position.settings.writes.isDryRun, try HeldWrites(session: self).skips(parsed, isCaptured: isCaptured) { return }
    if effects.contains(.runsPrograms) { try await jobs.checkLocks(on: position.etcd) }
    if parsed.redirection == nil, parsed.context.streams.isEmpty {
      return try await invoke(parsed, effects, at: position, on: output)
    }
    try await runRedirected(parsed, effects, at: position, on: output)
  }

  private func runRedirected(
    _ parsed: CommandTable.Parsed, _ effects: Effects, at position: Position, on output: Console?
  ) async throws {
    var command = parsed
    // Before a pipe, the command behaves as it always does, and the program gives the answer.
    if parsed.redirection?.output?.kind == .pipe { command.context.wantsAnswer = false }
    let streams = parsed.context.streams
    let run: @Sendable (Console?) async throws -> Void = { [self, command] output in
      let sink: (any Console.Sink)? =
        switch streams.output {
        case .unchanged: nil
        case .discarded: DiscardedOutput(errors: console)
        case .toErrors: ErrorOutput(errors: console)
        }
      let diverted = sink.map { Console(sink: $0, to: .redirection()) }
      defer { diverted?.flush() }
      // A person needs the facts that come with a question.
      let hidesErrors = streams.discardsErrors && !isTypedAtPrompt
      do {
        try await Console.hidingErrors(if: hidesErrors) {
          try await invoke(command, effects, at: position, on: diverted ?? output)
        }
      } catch let failure as ExitAfterReport where hidesErrors {
        var error = failure.summary
        error.status = failure.status
        throw error
      }
    }
    guard let redirection = parsed.redirection else { return try await run(output) }
    try await redirection.run(parsed, in: self, on: output, invoke: run)
  }

  /// Runs a command that has passed the guards, with its pager and timeout, and records its writes for `undo`.
  private func invoke(
    _ parsed: CommandTable.Parsed, _ effects: Effects, at position: Position, on output: Console?
  ) async throws {
    let settings = position.settings
    // Assume that a command such as `txn` writes, unless writes are ruled out, because it hasn't read its requests yet.
    let mayRunWrites =
      effects.contains(.runsLines) && WriteBan(settings, position.viewpoint) == nil && !parsed.flags[DryRun.flag]
    let mayWrite = effects.writes || mayRunWrites
    if settings.treatsWarningsAsErrors { try checkLateWarning() }
    try await checkCluster(before: parsed, mayWrite: mayWrite, settings)

    // A script that is piped to a program must not run far ahead of it.
    if let output, output.isRedirected { await output.waitForReader() }
    let console = output ?? console
    let page = output == nil && isPaged(parsed, settings) ? Page(on: console) : nil
    // Make writes conditional on the script's locks, if it has any. Other commands get a client that can't write.
    var etcd: any Etcd = mayWrite ? (jobs.fence(position.etcd) ?? position.etcd) : ReadOnlyEtcd(position.etcd)
    if mayWrite, let loop = RunningLoop.current { etcd = loop.guarding(etcd) }
    var recorder: WriteRecorder?
    if mayWrite, conventions.keepsJournal, !effects.contains(.undoes), stagedOverlay == nil {
      recorder = WriteRecorder(
        etcd, title: parsed.command.name, isReversible: !effects.contains(.administers), keepsValues: isTypedAtPrompt)
    }
    if let recorder { etcd = recorder }
    let invocation = Invocation(
      parsed, session: self, viewpoint: position.viewpoint,
      console: page.map { Console(sink: $0, to: .terminal(isColored: console.isColored)) } ?? console,
      divertedOutput: output, etcd: etcd)

    let start = settings.showsTiming ? ContinuousClock.now : nil
    var failure: (any Error)?
    let defaultTimeout = conventions.isUnlimited(parsed.command) ? CommandTimeout.unlimited : position.commandTimeout
    do {
      let timeout = parsed.flags.given(GlobalFlags.commandTimeout) ?? defaultTimeout
      if parsed.command.effects.isDisjoint(with: Self.waitingEffects) {
        try await run(invocation, on: page, within: timeout)
      } else {
        // A command that keeps running or waits also shows the status reports of its watches.
        try await WatchStream.$observer.withValue(Observer { invocation.show($0) }) {
          try await run(invocation, on: page, within: timeout)
        }
      }
    } catch {
      failure = await invocation.loginFailure() ?? parsed.marking(error)
    }
    let elapsed = start?.duration(to: .now)

    if let write = recorder?.write { recordForUndo(write, of: parsed.command, effects) }
    // Save the values for `undo` before waiting for the pager, which may stay open beyond the next compaction.
    let undoWarning = isTypedAtPrompt ? await savePreviousValues() : nil
    if let page { await page.end() }
    noteHiddenValues()
    if let undoWarning { console.writeErrorLine(undoWarning) }
    // Report an interrupted write, except for commands such as `lock`, which normally end with Ctrl-C.
    if effects.isDisjoint(with: Self.openEndedEffects), recorder?.isInterrupted == true {
      console.writeErrorLine("\nthe write was already in progress and may have been applied")
    }
    if let elapsed { failure = console.showTime(elapsed, after: failure) }
    if let failure { throw failure }
    if settings.treatsWarningsAsErrors { try checkLateWarning() }
  }

  /// Warns if a command, alone or in a batch, may be about to use the wrong cluster.
  package func checkCluster(before parsed: CommandTable.Parsed, mayWrite: Bool, _ settings: Settings) async throws {
    guard parsed.usesNode else { return }
    if mayWrite, !settings.writes.isDryRun, script.mayBypassReadOnlyContext { try await warnOfBypass() }
    // Health commands are exempt, because users need them to find the wrong endpoint.
    if settings.treatsWarningsAsErrors, parsed.command.group != .health { try await warnOfMixedEndpoints() }
  }

  private func isPaged(_ parsed: CommandTable.Parsed, _ settings: Settings) -> Bool {
    console.isTerminal && conventions.pagesOutput(of: parsed.command) && settings.isPaging && !parsed.isBackground
      && !script[\.isBeforePrompt]
  }

  private func run(_ invocation: Invocation, on page: Page?, within timeout: Duration?) async throws {
    if let timeout {
      return try await CommandTimeout.$current.withValue(timeout) { try await run(invocation, on: page, within: nil) }
    }
    guard console.showsProgress else { return try await invocation.run() }
    // Draw the bar on the session's console, so that it never goes into a pager.
    let bar = ProgressBar(on: console, total: nil)
    defer { bar.end() }
    let observer = Observer<KeyScan.Progress> { bar.show($0.done, of: $0.total) }
    try await KeyScan.$observer.withValue(invocation.showsScanProgress ? observer : nil) {
      guard let page else { return try await invocation.run() }
      try await page.run(on: node.executor) { try await invocation.run() }
    }
  }

  private func recordForUndo(_ write: consuming RecordedWrite, of command: Command, _ effects: Effects) {
    // Let `undo` skip a lock command, because the lock's key is deleted with its lease.
    if command.group == .locks { write.mayHaveChangedKeys = false }
    // `recordWrite` tells the checks for an empty node that there is data to back up. Locks, leases and maintenance
    // leave no such data, so only changes of keys and authentication count.
    let wroteKeys = !write.commits.isEmpty && effects.isDisjoint(with: Self.openEndedEffects)
    record(write)
    if wroteKeys || command.group == .auth { recordWrite() }
  }
}

extension Invocation {
  /// Whether a long read shows a progress bar. Only etch shows it, and for diverted output only with `> FILE`. Writes
  /// are excluded because they have their own bar, and commands that wait because they may own the screen.
  fileprivate var showsScanProgress: Bool {
    audience != .etcdctl && (divertedOutput == nil || console.replacedFile != nil) && !command.effects.writes
      && command.effects.isDisjoint(with: Session.waitingEffects)
  }

  /// Runs the command inside a wrapper.
  ///
  /// - Parameter output: receives the output in place of the wrapper's pipe, file or console.
  package func runInner(on output: Console? = nil) async throws {
    guard var inner else { preconditionFailure("\(command.name) has no command inside it") }
    if let (statement, call) = inner.source {
      let (redirection, context) = (inner.redirection, inner.context)
      inner = try session.line(statement, parsedAs: call).validCommand()
      (inner.redirection, inner.context) = (redirection, context)
      inner.isBackground = false  // The & belongs to the wrapper.
    }
    inner.context.syntax = context.syntax
    inner.context.decidesBranch = context.decidesBranch
    inner.context.wantsAnswer = context.wantsAnswer && (command.syntax == .assignment || command.name == "time")
    try await session.run(inner, on: output ?? divertedOutput)
  }
}
