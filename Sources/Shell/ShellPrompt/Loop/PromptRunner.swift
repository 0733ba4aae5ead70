import LineEditing
import Platform
import Scripting
import ShellCore
import ShellInput
import ShellLanguage
import ShellOutput
import ShellSyntax
import ShellTerminal
import Synchronization

/// Sets up a prompt, and runs it until the user leaves.
package struct PromptRunner {
  package typealias SessionFactory = (Console, any LineInput, _ historyFile: String?) -> Session

  private let environment: [String: String]
  private let makeSession: SessionFactory
  private let greet: (Session) async -> Void
  private let runStartupFile: (Session, InterruptSource) async -> Void

  package init(
    environment: [String: String], makeSession: @escaping SessionFactory, greet: @escaping (Session) async -> Void,
    runStartupFile: @escaping (Session, InterruptSource) async -> Void
  ) {
    self.environment = environment
    self.makeSession = makeSession
    self.greet = greet
    self.runStartupFile = runStartupFile
  }

  /// - Parameter script: runs before ~/.etchrc, which may connect to another cluster. If it fails, no prompt opens.
  package func run(on plainConsole: Console, after script: [ScriptReader]) async -> Int32 {
    guard LineEditor.isPossible() else { return await runWithoutEditor(on: plainConsole, after: script) }
    let interrupts = InterruptSource()
    // Set later, to break a cycle: the completer needs the session, which needs the editor, which needs the completer.
    let sharedCompleter = Mutex<Completer?>(nil)
    let currentSession: @Sendable () -> Session? = { sharedCompleter.withLock { $0 }?.session }
    var configuration = LineEditor.Configuration(programName: "etch")
    configuration.historyFile = Self.historyFile(in: environment)
    let latest = LatestEntry()
    // Treat answers such as `y` as secrets too, to keep them out of the history.
    configuration.isSecret = { line in
      guard Answer(line) == nil, let session = currentSession() else { return true }
      return latest.read(line, in: session).holdsSecret
    }
    let suggestions = SuggestionFilter()
    configuration.isSuggested = { line in currentSession().map { suggestions.allows(line, $0.translator) } ?? false }
    configuration.isIncomplete = { line in
      currentSession().map { $0.parser.isIncomplete(line, continuation: $0.continuation) } ?? false
    }
    configuration.hinter = { line in currentSession().flatMap { Hinter(translator: $0.translator).hint(line) } }
    configuration.highlighter = { line in
      guard let session = currentSession(), plainConsole.isColored, session.settings.isColored else { return [] }
      return Highlighter(translator: session.translator).highlights(line)
    }
    configuration.lastWord = { currentSession()?.parser.lastWord(of: $0) }
    configuration.usesColor = plainConsole.isColored
    configuration.completer = { line, cursor in
      guard let completer = sharedCompleter.withLock({ $0 }) else {
        return Completion(replacing: cursor..<cursor, candidates: [])
      }
      return await completer.complete(line, cursor: cursor)
    }
    let editor: LineEditor
    do throws(LineEditor.Failure) {
      editor = try LineEditor(configuration)
    } catch {
      plainConsole.writeErrorLine("note: \(error.message)")
      return await runWithoutEditor(on: plainConsole, after: script)
    }
    let sink = PromptSink(editor: editor)
    let console = Console(sink: sink, to: .terminal(isColored: plainConsole.isColored))
    let input = PromptInput(sink: sink)
    let session = makeSession(console, input, configuration.historyFile)
    let completer = Completer(session: session)
    sharedCompleter.withLock { $0 = completer }

    let scriptStatus = await Script(in: session).runBeforePrompt(script, interrupts: interrupts)
    guard scriptStatus == ExitStatus.success else {
      await editor.close()
      await session.end()
      return scriptStatus
    }
    await greet(session)
    let style = TerminalStyle(color: plainConsole.isColored)
    session.observeLab { [weak session] event in
      var notice = event.kind.notice
      if case .removed = event.kind, session?.isRestartingMembers == true { notice = nil }
      if let notice {
        sink.announce(style.paint(notice, TerminalStyle.dim), about: event.kind.subject) { [weak session] in
          session?.node.lab.map { event.kind.isStillTrue(given: $0.quorum) } ?? false
        }
      }
      sink.promptChanged()
    }
    var monitor = ClusterMonitor(session: session) { sink.announce(console.fitted($0.escapingControls)) }
    monitor.observed = completer.record
    monitor.promptChanged = sink.promptChanged
    let monitoring = await start(monitor)
    await runStartupFile(session, interrupts)
    let prompt = PromptLoop(
      session: session, input: input, interrupts: interrupts, completer: completer, suggestions: suggestions,
      latest: latest, interpreter: PromptInterpreter(session: session))
    let status = await prompt.run()
    monitoring.cancel()
    await editor.close()
    await session.end()
    return status
  }

  /// The path of the history file, or nil if the history is not saved.
  private static func historyFile(in environment: [String: String]) -> String? {
    guard let named = environment["ETCH_HISTORY"] else { return environment["HOME"].map { "\($0)/.etch_history" } }
    return named.isEmpty ? nil : named
  }

  /// Starts the monitor. First records an embedded node's revision, before the user can write to it.
  private func start(_ monitor: ClusterMonitor) async -> Task<Void, Never> {
    if monitor.session.node.isEmbedded { await monitor.recordRevision() }
    return Task { await monitor.run() }
  }

  /// Runs a prompt on a dumb terminal, where the terminal driver does the line editing.
  private func runWithoutEditor(on console: Console, after script: [ScriptReader]) async -> Int32 {
    let interrupts = InterruptSource()
    let file = InputFile(descriptor: STDIN_FILENO, name: "standard input")
    // Set later, to break a cycle: the session needs the reader, which shows the session's prompt.
    let sharedSession = Mutex<Session?>(nil)
    let showPrompt: @Sendable (String?) -> Void = { prompt in
      console.write(prompt ?? sharedSession.withLock { $0 }.map { PromptText($0, isColored: false).prompt.text } ?? "")
      console.flush()
    }
    let reader = ScriptReader(name: "stdin", isTyped: true) { prompt in
      try await file.next { showPrompt(prompt) }
    } dropTypedAhead: {
      file.dropTypedAhead()
    }
    let session = makeSession(console, reader, nil)
    sharedSession.withLock { $0 = session }
    let scriptStatus = await Script(in: session).runBeforePrompt(script, interrupts: interrupts)
    guard scriptStatus == ExitStatus.success else {
      await session.end()
      return scriptStatus
    }
    await greet(session)
    // Discard notices, which would be printed in the middle of the line being typed.
    let monitoring = await start(ClusterMonitor(session: session) { _ in })
    defer { monitoring.cancel() }
    await runStartupFile(session, interrupts)
    // Continue after errors only from now on, or the startup file could write after a line that failed or was skipped.
    session.change { $0.keepsGoing = true }
    var status = ExitStatus.success
    do throws(ExitRequest) {
      var runner = ScriptRunner(session: session, reader: reader, interrupts: interrupts)
      runner.interpreter = { try await PromptInterpreter(session: session).runWithoutEditor($0, readBy: reader) }
      runner.continuation = session.continuation
      // On Ctrl-C between commands, the terminal discards the current line. Also drop the statement's earlier lines.
      try await interrupts.handling {
        reader.dropUnfinished()
        console.write("\n")
        showPrompt(nil)
      } _: { () async throws(ExitRequest) in
        repeat {
          _ = try await runner.run()  // The user has seen every error, so leaving with Ctrl-D is a success.
          file.resume()  // Ctrl-D has ended the input. Reopen it for the question, and for further commands.
          reader.resume()
        } while await !isLeavingConfirmed(session, reader, interrupts)
      }
    } catch {
      status = error.status ?? status
    }
    await session.end()
    return status
  }

  /// A second Ctrl-D means yes, as does a terminal that has gone away. Ctrl-C means no.
  private func isLeavingConfirmed(_ session: Session, _ reader: ScriptReader, _ interrupts: InterruptSource) async
    -> Bool
  {
    guard let question = await session.questionOnLeaving() else { return true }
    let answer = Task { try await reader.nextLine(prompt: "\n" + question) }
    if let line = try? await interrupts.handling({ answer.cancel() }, { try await answer.value }) {
      return Answer(String(decoding: line, as: UTF8.self))?.isYes == true
    }
    session.console.write("\n")
    return !answer.isCancelled
  }
}
