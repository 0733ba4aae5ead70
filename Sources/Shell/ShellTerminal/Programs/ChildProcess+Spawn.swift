import CPlatform
import Platform
import ShellLanguage

extension ChildProcess {
  package enum Input {
    /// This process's own input.
    case own
    /// No input. Used if this process reads a script, whose further lines are not for the program.
    case nothing
    /// The reading end of a pipe, which is closed here.
    case pipe(Int32)
  }

  /// True if the program exists, in PATH or at this path.
  package static func isInstalled(_ program: String) -> Bool {
    if program.contains("/") { return access(program, X_OK) == 0 }
    let directories = getenv("PATH").map { String(cString: $0) } ?? ""
    return directories.split(separator: ":").contains { access("\($0)/\(program)", X_OK) == 0 }
  }

  struct Pipe {
    let read: Int32
    let write: Int32

    init() {
      var ends: [Int32] = [0, 0]
      precondition(pipe(&ends) == 0, "no pipe for a program's output: \(String(cString: strerror(errno)))")
      for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
      read = ends[0]
      write = ends[1]
    }
  }

  /// - Parameters:
  ///   - output: receives the program's output; closed here.
  ///   - withErrors: whether it receives standard error, too.
  static func spawn(
    _ words: [String], environment: [String], output: Int32?, withErrors: Bool, input: Input
  ) throws(ShellError) -> pid_t {
    var arguments = words.map { strdup($0) } + [nil]
    var variables = environment.map { strdup($0) } + [nil]
    defer {
      for pointer in arguments + variables { free(pointer) }
      if let output { close(output) }
      if case .pipe(let end) = input { close(end) }
    }
    // The prompt ignores SIGINT and pool threads block signals, and a program would inherit both. Ctrl-C must end it.
    #if canImport(Darwin)
      var attributes: posix_spawnattr_t?
      var actions: posix_spawn_file_actions_t?
    #else
      var attributes = posix_spawnattr_t()
      var actions = posix_spawn_file_actions_t()
    #endif
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    switch input {
    case .own: break
    case .nothing: posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
    case .pipe(let end): posix_spawn_file_actions_adddup2(&actions, end, STDIN_FILENO)
    }
    if let output {
      for stream in withErrors ? [STDOUT_FILENO, STDERR_FILENO] : [STDOUT_FILENO] {
        posix_spawn_file_actions_adddup2(&actions, output, stream)
      }
    }
    // NIO's sockets stay open across exec. A program would keep a node's port taken, and could use the connections.
    let inherited = InheritedDescriptors.all
    #if canImport(Darwin)
      let closesOthers = POSIX_SPAWN_CLOEXEC_DEFAULT
      for descriptor in inherited { posix_spawn_file_actions_addinherit_np(&actions, descriptor) }
    #else
      let closesOthers: Int32 = 0
      let end = (inherited.max() ?? STDERR_FILENO) + 1
      for own in 0..<end where !inherited.contains(own) { posix_spawn_file_actions_addclose(&actions, own) }
      posix_spawn_file_actions_addclosefrom_np(&actions, end)
    #endif
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    var signals = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    // Ignored in this process, but programs expect SIGPIPE to end them when their reader has gone.
    sigaddset(&signals, SIGPIPE)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | closesOthers))
    var pid: pid_t = 0
    let code = posix_spawnp(&pid, words[0], &actions, &attributes, &arguments, &variables)
    guard code == 0 else { throw ShellError("cannot run \(words[0]): \(String(cString: strerror(code)))") }
    return pid
  }

  /// This process's environment with the added variables, which replace those of the same name.
  static func environment(adding variables: [(String, String)]) -> [String] {
    var result = variables.map { "\($0)=\($1)" }
    var pointer = environ
    while let entry = pointer.pointee {
      let text = String(cString: entry)
      if !variables.contains(where: { text.hasPrefix("\($0.0)=") }) { result.append(text) }
      pointer += 1
    }
    return result
  }
}
