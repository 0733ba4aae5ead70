import Platform

/// The processes of one `ssh`, in a session with a pseudo-terminal of its own.
///
/// The separate session keeps Ctrl-C at the user's terminal from reaching ssh and its helpers for jump hosts. When etch
/// ends, even by SIGKILL, the system hangs up the pseudo-terminal, and the session leader then cleans up.
struct SSHSession {
  struct Output {
    var exitStatus: Int?
    /// What ssh has written to its terminal.
    var questions: [UInt8]
    /// What ssh has written to standard error.
    var messages: [UInt8]
  }

  private final class PseudoTerminal {
    private(set) var master: Int32 = -1
    /// Kept open, because `poll` would otherwise report a hangup until the session has opened it.
    private var slave: Int32 = -1
    private(set) var path = ""

    init() throws(SSHFailure) {
      var name = [CChar](repeating: 0, count: Int(PATH_MAX))
      guard openpty(&master, &slave, &name, nil, nil) == 0 else { throw .notStarted(reason: SystemCalls.errorText()) }
      for end in [master, slave] { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
      _ = fcntl(master, F_SETFL, O_NONBLOCK)
      path = name.withUnsafeBufferPointer { String(cString: $0.baseAddress!) }
    }

    deinit {
      close(master)
      close(slave)
    }
  }

  /// The session leader's script. It opens the controlling terminal, runs ssh, and prints ssh's exit status.
  ///
  /// Its arguments are the private directory, the terminal, the terminal for errors, and ssh's command line.
  /// It disables core files, because ssh can crash if etch ends during a transfer (see ``SSHControlConnections``).
  /// It tests the option that keeps ssh in the foreground with `-V` first, because releases before 8.7 reject it.
  private static let script = """
    directory=$1
    finish() { trap '' HUP TERM PIPE; kill 0; kill -CONT 0; command -p rm -rf "$directory"; wait; exit; }
    trap finish HUP TERM PIPE EXIT
    exec <>"$2" 2>"$3"
    ssh=$4
    shift 4
    ulimit -c 0
    foreground=-oForkAfterAuthentication=no
    $ssh $foreground -V >/dev/null 2>&1 || foreground=
    $ssh -N $foreground "$@" >/dev/null &
    wait $!
    echo $?
    """

  /// These override the user's configuration, which may be meant for interactive logins.
  private static let options = [
    "ControlMaster=yes", "ControlPersist=no", "ClearAllForwardings=yes", "ForwardAgent=no", "ForwardX11=no",
    "PermitLocalCommand=no", "RemoteCommand=none", "RequestTTY=no", "ServerAliveInterval=5",
  ]

  let leader: pid_t
  let socketPath: String
  private let directory: String
  private let terminal: PseudoTerminal
  /// ssh's standard error. It must be a terminal, or ssh won't ask there for a security key to be touched.
  private let errors: PseudoTerminal
  private let statusPipe: Int32

  init(to destination: String) throws(SSHFailure) {
    terminal = try PseudoTerminal()
    errors = try PseudoTerminal()
    directory = try Self.makePrivateDirectory()
    socketPath = directory + "/control"
    let ssh = ["ssh", "-S", socketPath] + Self.options.map { "-o\($0)" } + ["--", destination]
    let words = ["/bin/sh", "-c", Self.script, "etch", directory, terminal.path, errors.path] + ssh
    do {
      (leader, statusPipe) = try Self.startSession(words)
    } catch {
      rmdir(directory)
      throw error
    }
  }

  /// - Parameter limit: -1 for no limit.
  func read(waitingMilliseconds limit: Int32) -> Output {
    var sources = [statusPipe, terminal.master, errors.master].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    _ = poll(&sources, nfds_t(sources.count), limit)
    // Read the status first, so that it comes with all of ssh's messages. A killed leader prints none, which gives 255.
    let status = SystemCalls.read(from: statusPipe).map { Int(SSHFailure.text($0)) ?? 255 }
    return Output(
      exitStatus: status, questions: SystemCalls.read(from: terminal.master) ?? [],
      messages: SystemCalls.read(from: errors.master) ?? [])
  }

  func type(_ keys: [UInt8]) { SystemCalls.write(keys, to: terminal.master, waits: false) }

  func waitForEnd() {
    while read(waitingMilliseconds: -1).exitStatus == nil {}
  }

  /// Stops all processes of the session. Must be called exactly once.
  func end() {
    kill(-leader, SIGTERM)
    while waitpid(leader, nil, 0) < 0, errno == EINTR {}
    close(statusPipe)
    unlink(socketPath)
    rmdir(directory)
  }

  private static func makePrivateDirectory() throws(SSHFailure) -> String {
    guard let path = UnixSocket.makePrivateDirectory(prefix: "etch-ssh") else {
      throw .notStarted(reason: "\(UnixSocket.temporaryDirectory): \(SystemCalls.errorText())")
    }
    return path
  }

  /// - Returns: the new session's leader, and a non-blocking pipe from its standard output.
  private static func startSession(_ words: [String]) throws(SSHFailure) -> (leader: pid_t, output: Int32) {
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else { throw .notStarted(reason: SystemCalls.errorText()) }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    _ = fcntl(ends[0], F_SETFL, O_NONBLOCK)
    defer { close(ends[1]) }
    var spawner = ProcessSpawner()
    spawner.startsSession = true
    spawner.redirections = [(STDOUT_FILENO, .descriptor(ends[1]))]
    // Reset the signals, because the script can't trap one that it inherits as ignored, as under nohup.
    spawner.restoredSignals += [SIGHUP, SIGTERM]
    do {
      return (try spawner.spawn(words), ends[0])
    } catch {
      close(ends[0])
      throw .notStarted(reason: error.reason)
    }
  }
}
