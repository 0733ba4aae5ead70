import Essentials
import Connections
import EtcdAPI
import KeyCommands
import LineEditing
import Platform
import Scripting
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage
import ShellPrompt
import ShellTerminal
import StoredValues

/// The shell's entry point: parses the command line, and runs a prompt, a script or a single command.
public struct Shell: Sendable {
  let localNodes: LocalNodes

  /// - Parameter serveFlags: returns the flags of `etch serve`, for help and the completion scripts.
  package init(localNodes: LocalNodes, serveFlags: @escaping @Sendable () -> [Flag] = { [] }) {
    var localNodes = localNodes
    localNodes.serveFlags = serveFlags
    self.localNodes = localNodes
  }

  /// Runs the program.
  ///
  /// - Parameter arguments: starts with the program's name. They are bytes, because a key need not be text.
  /// - Returns: the exit status.
  public func run(arguments: [[UInt8]], environment: [String: String]) async -> Int32 {
    let program = ProgramName(path: String(decoding: arguments.first ?? [], as: UTF8.self))
    func makeConsole(for terminal: Terminal) -> Console {
      Console(
        sink: FileSink(), to: terminal.destination,
        isErrorTerminal: terminal.isErrorTerminal, passesControls: program != .etch)
    }
    let terminal = Terminal(environment: environment)
    var console = makeConsole(for: terminal)
    var command: [Word]?  // Nil until the command line has been parsed.
    do {
      var launch = try Launch(arguments: arguments, environment: environment, isInteractive: terminal.isInputTerminal)
      command = if case .oneShot(let words) = launch.mode, program == .etch { words } else { [] }
      if launch.runsProgram {
        launch.programOutput = Self.reserveStandardOutput()
        console = makeConsole(for: Terminal(environment: environment))  // Standard output has changed.
      }
      for warning in launch.warnings { try warning.issue(on: console, with: launch.settings) }
      return try await run(launch, console, environment)
    } catch {
      let mask = SecretMask(arguments.dropFirst().map { Word($0, endsBare: false) }, table: .standard)
      let masked = mask.applied(to: error)
      let status = Self.report(masked, console, program)
      return CommandTable.standard.status(ofFailure: status, in: command ?? Launch.intendedCommand(in: arguments))
    }
  }

  /// The exit status for a failure that precedes ``run(arguments:environment:)``. It depends on the command.
  public static func status(ofFailure status: Int32, arguments: [[UInt8]]) -> Int32 {
    CommandTable.standard.status(ofFailure: status, in: Launch.intendedCommand(in: arguments))
  }

  private func run(_ launch: Launch, _ console: Console, _ environment: [String: String]) async throws -> Int32 {
    switch launch.mode {
    case .usage: console.write(launch.table.usagePage(for: console))
    case .manual: console.write(launch.table.manualPage)
    default: return try await runSession(launch, console, environment)
    }
    console.flush()
    return ExitStatus.success
  }

  private func runSession(
    _ launch: Launch, _ console: Console, _ environment: [String: String]
  ) async throws -> Int32 {
    var launch = launch
    if launch.isNodeDefaultForPrograms { Self.removeConnectionVariables(in: environment) }
    launch.connection.localRoot = environment["ETCH_LOCAL_ROOT"] ?? ""
    // Open all files first, so that a missing file doesn't stop the script halfway.
    let readers =
      if case .script(let sources) = launch.mode { try sources.map { try $0.open(console) } } else { [ScriptReader]() }
    if launch.onlyChecks, !readers.isEmpty {
      return await ScriptCheck(launch.table, launch.settings, launch.variables, on: console).run(readers)
    }
    var launchArguments: [String]?
    if launch.node == .remote, launch.needsNoNode {
      // Save the connection flags before they are reset, because suggested commands must name the user's cluster.
      launchArguments = launch.nodeArguments
      launch.connection = launch.connection.forOfflineCommand
      launch.connection.useDefaultEndpoints()
    } else if launch.node == .remote {
      launch.connection = try await launch.connection.withHostAccess(reportingTo: console)
        .withPassword(isInputTaken: launch.readsStandardInput).withDiscoveredEndpoints()
      if launch.acceptsAnyMember {
        await launch.connection.fallBackToAnotherMember(
          onlyChecksHealth: launch.command?.command.effects.contains(.judgesHealth) == true,
          storedMembers: localNodes.storedMembers, reportingTo: console)
      }
      if launch.opensPrompt { launch.connection = launch.connection.forInteractiveSession() }
    }
    var node = try await open(&launch, console)
    if launch.embedded.listens, let note = noteOnServerVariables(in: environment) { node.warnings.append(note) }
    for warning in node.warnings { try warning.issue(on: console, with: launch.settings) }
    node.launchArguments = launch.node == .remote ? launchArguments : launch.nodeArguments
    node.isDefaultForPrograms = launch.isNodeDefaultForPrograms
    // Dry runs and atomic scripts can't use the lab socket, because injected faults can't be deferred like writes.
    if !node.isEmbedded, !launch.settings.writes.isHeldBack { node.labSocket = launch.labSocket }
    let status = await withTaskExecutorPreference(node.executor) { [launch, node] in
      switch launch.mode {
      case .usage, .manual: preconditionFailure("needs no node")
      case .oneShot(let words):
        await runOneShot(words, session(node, launch, console, .oneShot, Self.standardInput(console)))
      case .script where !launch.opensPrompt: await runScript(readers, node, launch, console)
      case .prompt, .script: await prompt(for: node, launch, environment).run(on: console, after: readers)
      }
    }
    return node.exitStatus(after: status)
  }

  private func prompt(for node: Session.Node, _ launch: Launch, _ environment: [String: String]) -> PromptRunner {
    PromptRunner(
      environment: environment, makeSession: { session(node, launch, $0, .prompt, $1, historyFile: $2) },
      greet: { await Banner.show($0.node, launch, on: $0.console) },
      runStartupFile: { await runStartupFile($0, $1, keepsCluster: !launch.clusterFlags.isEmpty) })
  }

  private func runScript(
    _ readers: [ScriptReader], _ node: Session.Node, _ launch: Launch, _ console: Console
  ) async -> Int32 {
    let session = session(node, launch, console, .script, readers.first ?? ScriptReader(name: "-c", text: []))
    session.recordReadOnlyContexts(among: (try? session.contexts().known) ?? [:])
    let mayHavePipedData = !launch.isInteractive && !launch.readsStandardInput
    let piped = mayHavePipedData ? Self.standardInput(console) : nil
    let followUp: Script.FollowUp?
    switch launch.followUp {
    case .program(let words): followUp = { try await runProgram(words, of: launch, in: session) }
    case .serve: followUp = { await Self.serve(session) }
    case .prompt, nil: followUp = nil
    }
    return await session.haltingAtSignals {
      let status = await Script(in: session, piped: piped).run(readers, showing: session.show, then: followUp)
      return await session.end(after: status)
    }
  }

  /// Runs the commands in ~/.etchrc. Ctrl-C ends the current one, and each error is reported.
  func runStartupFile(_ session: Session, _ interrupts: InterruptSource, keepsCluster: Bool) async {
    do {
      if let reader = try session.startupFile.map(StartupFile.init)?.reader() {
        var runner = ScriptRunner(session: session, reader: reader, interrupts: interrupts, isStartupFile: true)
        runner.keepsCluster = keepsCluster
        _ = await runToEnd(runner)
      }
    } catch {
      _ = Self.report(error, session.console, session.program)
    }
    await session.updateReadOnlyModeAtStart()
  }

  private func runToEnd(_ script: ScriptRunner) async -> Int32 {
    do throws(ExitRequest) {
      return try await script.run()
    } catch {
      return error.status ?? ExitStatus.success
    }
  }

  private func runOneShot(_ words: [Word], _ session: Session) async -> Int32 {
    session.recordReadOnlyContexts(among: (try? session.contexts().known) ?? [:])
    do {
      try await session.refuseWriteBesideV2Store(by: words)
    } catch {
      return await session.end(after: session.report(error))
    }
    let status = await session.runSingleCommand(words, showing: session.show)
    await session.noteSeparateV2Store(after: words)
    return await session.end(after: status)
  }

  func session(
    _ node: Session.Node, _ launch: Launch, _ console: Console, _ mode: Session.Mode, _ input: any LineInput,
    historyFile: String? = nil
  ) -> Session {
    let session = Session(
      node: node, console: console, input: input, mode: mode, table: launch.table, settings: launch.settings,
      program: launch.program, executablePath: launch.executablePath, isUnderSudo: launch.isUnderSudo,
      localNodes: localNodes, historyFile: historyFile, startupFile: launch.startupFile,
      credentials: launch.credentials, connection: launch.connection, findContext: Connection.findContext
    ) { connection in try connection.open(console) }
    session.changeVariables { $0 = launch.variables }
    session.script.nodeDoubt = launch.nodeDoubt
    session.script[\.isOutputCaptured] = launch.isOutputCaptured
    return session
  }

  private func open(_ launch: inout Launch, _ console: Console) async throws -> Session.Node {
    switch launch.node {
    case .remote: return try launch.connection.open(console)
    case .memory: return try await boot(.growing, "memory", &launch, console)
    case .durable(let directory): return try await boot(.directory(directory), directory, &launch, console)
    // The prompt shows the cluster's state, and a program may use its lab socket, so both need it from the start.
    case .cluster(1, nil) where !launch.opensPrompt && launch.followUp == nil:
      return try await boot(.deferredCluster, "memory", &launch, console)
    case .cluster(let count, let directory):
      return try await boot(.cluster(nodeCount: count, directory: directory), directory ?? "memory", &launch, console)
    case .copy(let snapshot, let directory):
      var source = try await BackupSource(snapshot, salvages: launch.salvages)
      source.replay = launch.replay
      if launch.replay?.lastTime != nil {
        // Replay once into a temporary node, to convert the requested time to a revision.
        let history = try await localNodes.boot(.copy(of: source, directory: nil), EmbeddedOptions()).etcd
        if let note = try await launch.replay?.resolveTime(in: history) { console.writeErrorLine(note) }
        await history.close()
        source.replay = launch.replay
      }
      let name = launch.replay.map { "replay of \($0.directory)" } ?? "copy of \(source.path)"
      let start = LocalNodes.Start.copy(of: source, directory: directory, nodeCount: launch.nodeCount)
      let node = try await boot(start, directory ?? name, &launch, console)
      // A replay that ends early may stop in the middle of a Kubernetes namespace's deletion, so point those out.
      guard launch.replay?.lastRevision != nil else { return node }
      for deletion in await PendingDeletion.ofNamespaces(in: node.etcd) {
        console.writeErrorLine("note: \(deletion.namespaceText)")
      }
      return node
    }
  }

  /// Opens standard input for data. Output is flushed before each wait, so that a driving program sees any prompt.
  static func standardInput(_ console: Console) -> OneShotInput {
    OneShotInput(file: InputFile(descriptor: STDIN_FILENO, name: "standard input")) { console.flush() }
  }

  static func report(_ error: any Error, _ console: Console, _ program: ProgramName) -> Int32 {
    let error = ShellError(any: error)
    // No session is running, so suggested commands are formatted for the system shell.
    let text = error.text(for: console, as: program) {
      SuggestedCommand.Label.run.rawValue + $0.text
    }
    console.writeErrorLine("Error: \(text)")
    return error.status
  }
}
