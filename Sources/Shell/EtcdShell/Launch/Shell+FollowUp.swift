import Platform
import ShellCore
import ShellLanguage
import ShellTerminal
import Synchronization

// What etch does after its script: run the program of `-- PROGRAM`, or keep serving for `--stay`.
extension Shell {
  /// Unsets ETCDCTL_ENDPOINTS and similar variables, so that child processes can't reach another cluster by accident.
  /// Call this before the node starts, because changing the environment is not thread-safe.
  static func removeConnectionVariables(in environment: [String: String]) {
    for name in environment.keys where Launch.isConnectionVariable(name) { unsetenv(name) }
  }

  /// Redirects standard output to standard error, so that only the program of `-- PROGRAM` writes to the original.
  ///
  /// - Returns: the original standard output; nil if it is closed.
  static func reserveStandardOutput() -> Int32? {
    let original = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
    guard original >= 0 else { return nil }
    dup2(STDERR_FILENO, STDOUT_FILENO)
    return original
  }

  /// Runs the program of `etch -- PROGRAM`, and returns its exit status.
  func runProgram(_ words: [String], of launch: Launch, in session: Session) async throws(ShellError) -> Int32 {
    let socket = session.node.lab == nil ? nil : try LabSocket(serving: labSession(beside: session))
    defer { socket?.remove() }
    var variables = session.endpointVariables
    if let socket { variables.append((LabSocket.variable, socket.path)) }
    let warnings = ProgramWarnings(in: session, isStrict: launch.settings.isStrict)
    try warnings.programWillStart()
    session.console.flush()
    let wasSignalled = Atomic(false)
    let status: Int32
    do {
      status = try await ChildProcess.runForwardingSignals(
        words, adding: variables, for: session.programOwner, output: launch.programOutput
      ) {
        wasSignalled.store(true, ordering: .relaxed)
      }
    } catch {
      throw Self.startFailure(error, of: words[0], session.table)
    }
    try warnings.programDidExit(with: status, afterSignal: wasSignalled.load(ordering: .relaxed))
    return status
  }

  /// Serves other clients until the task is cancelled.
  static func serve(_ session: Session) async -> Int32 {
    let urls = session.node.urls
    session.console.writeErrorLine("serving at \(urls.joined(separator: ","))")
    while !Task.isCancelled { try? await Task.sleep(for: .seconds(3600)) }
    return ExitStatus.interrupted
  }

  /// Creates the session that runs the program's `lab` commands, with default settings and each request's own timeout.
  private func labSession(beside session: Session) -> Session {
    var node = session.node
    node.commandTimeout = nil
    return Session(
      node: node, console: session.console, input: session.input, mode: .oneShot, table: session.table
    ) { connection in try connection.open(session.console) }
  }

  /// Adds a remedy, and the Unix shell's exit status: 126 if the program can't be executed, 127 if it isn't found.
  private static func startFailure(_ error: ShellError, of program: String, _ table: CommandTable) -> ShellError {
    var error = error
    let exists = program.contains("/") && access(program, F_OK) == 0
    error.status = exists ? 126 : 127
    if exists {
      error.remedy = "check that the file is executable and, if it is a script, that it begins with a valid #! line"
    } else if table.beginsCommand(program) {
      error.remedy = "to run etch's own \(program) command, omit --"
    } else if program.contains(where: " =".contains) {
      error.remedy = "to run a shell command line, use `etch -- sh -c 'LINE'`"
    } else {
      error.remedy = "check that the program's name is correct and that its directory is in PATH"
    }
    return error
  }
}
