import Foundation

extension Program {
  #if canImport(Darwin)
    typealias SpawnActions = posix_spawn_file_actions_t?
    private typealias SpawnAttributes = posix_spawnattr_t?
    private static let newSession = POSIX_SPAWN_SETSID
  #else
    typealias SpawnActions = posix_spawn_file_actions_t
    private typealias SpawnAttributes = posix_spawnattr_t
    /// POSIX_SPAWN_SETSID, which Glibc's module leaves out.
    private static let newSession: Int32 = 0x80
  #endif

  /// Starts a program with the given standard descriptors. It inherits no others.
  public static func spawn(
    _ program: String, _ arguments: [String], environment: TestEnvironment.Changes = [:],
    stdio: (input: Int32, output: Int32, error: Int32)
  ) throws -> pid_t {
    try spawn(program, arguments, environment: environment, inNewSession: false) { actions in
      posix_spawn_file_actions_adddup2(actions, stdio.input, 0)
      posix_spawn_file_actions_adddup2(actions, stdio.output, 1)
      posix_spawn_file_actions_adddup2(actions, stdio.error, 2)
    }
  }

  /// Every child process of a test is started here.
  ///
  /// - Parameter connect: adds the actions that give the program its standard descriptors.
  static func spawn(
    _ program: String, _ arguments: [String], environment: TestEnvironment.Changes, inNewSession: Bool,
    connect: (UnsafeMutablePointer<SpawnActions>) -> Void
  ) throws -> pid_t {
    #if canImport(Darwin)
      var (actions, attributes): (SpawnActions, SpawnAttributes) = (nil, nil)
    #else
      var (actions, attributes) = (SpawnActions(), SpawnAttributes())
    #endif
    posix_spawn_file_actions_init(&actions)
    posix_spawnattr_init(&attributes)
    var argv = ([program] + arguments).map { strdup($0) } + [nil]
    let variables = TestEnvironment.variables(forArguments: arguments, with: environment)
    var envp = variables.map { strdup("\($0.key)=\($0.value)") } + [nil]
    defer {
      posix_spawn_file_actions_destroy(&actions)
      posix_spawnattr_destroy(&attributes)
      for pointer in argv + envp { free(pointer) }
    }
    connect(&actions)

    // The default handling of signals, as in a shell. Test threads block some, which a child would inherit.
    var signals = sigset_t()
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)

    // NIO's sockets stay open across exec, so the program would keep the connections of other tests open.
    #if canImport(Darwin)
      let closesOthers = POSIX_SPAWN_CLOEXEC_DEFAULT
    #else
      let closesOthers: Int32 = 0
      _ = addCloseFrom(&actions, 3)
    #endif
    let flags = POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK | closesOthers | (inNewSession ? newSession : 0)
    posix_spawnattr_setflags(&attributes, Int16(flags))

    var pid = pid_t()
    let failure = posix_spawnp(&pid, program, &actions, &attributes, &argv, &envp)
    guard failure == 0 else { throw Failure("cannot run \(program): \(String(cString: strerror(failure)))") }
    return pid
  }

  #if !canImport(Darwin)
    /// Glibc's module leaves it out.
    private static let addCloseFrom = unsafeBitCast(
      dlsym(nil, "posix_spawn_file_actions_addclosefrom_np"),
      to: (@convention(c) (UnsafeMutablePointer<SpawnActions>, Int32) -> Int32).self)
  #endif
}
