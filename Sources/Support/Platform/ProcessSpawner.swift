import CPlatform

/// Starts a program without the signal settings and the file descriptors that belong to this process.
public struct ProcessSpawner {
  public struct Failure: Error {
    public let reason: String
  }

  public enum Source {
    case descriptor(Int32)
    case emptyInput
  }

  /// The program's standard streams that differ from this process's.
  public var redirections: [(stream: Int32, source: Source)] = []
  /// The descriptors that the program inherits. All others are closed, because NIO's sockets stay open across exec, so
  /// the program would keep a node's port in use and could access its connections.
  public var keptDescriptors: Set<Int32> = [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO]
  /// The signals that get their default action even if this process ignores them. Programs expect SIGPIPE to end them
  /// when their reader has gone.
  public var restoredSignals = [SIGPIPE]
  /// The signals that the program doesn't receive, unless it unblocks them.
  public var blockedSignals: [Int32] = []
  /// The program's variables as `NAME=VALUE`; nil for this process's environment.
  public var environment: [String]?
  public var startsSession = false

  public init() {}

  /// On Linux, makes descendants that lose their parents children of this process instead of init.
  public static func adoptOrphans() {
    #if os(Linux)
      etch_become_subreaper()
    #endif
  }

  /// - Parameter words: the program, which is looked up in PATH, and its arguments.
  public func spawn(_ words: [String]) throws(Failure) -> pid_t {
    let arguments = words.map { strdup($0) } + [nil]
    let variables = (environment ?? []).map { strdup($0) } + [nil]
    #if canImport(Darwin)
      var attributes: posix_spawnattr_t?
      var actions: posix_spawn_file_actions_t?
    #else
      var attributes = posix_spawnattr_t()
      var actions = posix_spawn_file_actions_t()
    #endif
    posix_spawnattr_init(&attributes)
    posix_spawn_file_actions_init(&actions)
    defer {
      posix_spawnattr_destroy(&attributes)
      posix_spawn_file_actions_destroy(&actions)
      for pointer in arguments + variables { free(pointer) }
    }

    for (stream, source) in redirections {
      switch source {
      case .descriptor(let descriptor): posix_spawn_file_actions_adddup2(&actions, descriptor, stream)
      case .emptyInput: posix_spawn_file_actions_addopen(&actions, stream, "/dev/null", O_RDONLY, 0)
      }
    }
    var flags = POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF
    #if canImport(Darwin)
      let sessionFlag = POSIX_SPAWN_SETSID
      flags |= POSIX_SPAWN_CLOEXEC_DEFAULT
      for descriptor in keptDescriptors { posix_spawn_file_actions_addinherit_np(&actions, descriptor) }
    #else
      // POSIX_SPAWN_SETSID, which glibc defines only with _GNU_SOURCE.
      let sessionFlag: Int32 = 0x80
      let highestKept = keptDescriptors.max() ?? STDERR_FILENO
      for descriptor in 0...highestKept where !keptDescriptors.contains(descriptor) {
        posix_spawn_file_actions_addclose(&actions, descriptor)
      }
      posix_spawn_file_actions_addclosefrom_np(&actions, highestKept + 1)
    #endif
    if startsSession { flags |= sessionFlag }
    posix_spawnattr_setflags(&attributes, Int16(flags))

    // Always set the signal mask. The program would otherwise inherit the blocked signals of the calling pool thread.
    var signals = sigset_t()
    sigemptyset(&signals)
    for number in blockedSignals { sigaddset(&signals, number) }
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigemptyset(&signals)
    for number in restoredSignals { sigaddset(&signals, number) }
    posix_spawnattr_setsigdefault(&attributes, &signals)

    var pid: pid_t = 0
    let code =
      environment == nil
      ? posix_spawnp(&pid, words[0], &actions, &attributes, arguments, environ)
      : posix_spawnp(&pid, words[0], &actions, &attributes, arguments, variables)
    guard code == 0 else { throw Failure(reason: SystemCalls.errorText(code)) }
    return pid
  }
}
