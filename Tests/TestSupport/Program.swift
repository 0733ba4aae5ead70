import Foundation
import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Runs other programs and captures their output, or starts them in the background.
public enum Program {
  public struct Output: Sendable, CustomStringConvertible {
    /// The exit status, or 128 + the signal's number if a signal ended the program.
    public var status: Int32
    public var stdout: [UInt8]
    public var stderr: [UInt8]

    public var text: String { String(decoding: stdout, as: UTF8.self) }
    public var errorText: String { String(decoding: stderr, as: UTF8.self) }
    public var description: String { "status \(status)\nstdout: \(text)\nstderr: \(errorText)" }
  }

  public struct Failure: Error, CustomStringConvertible {
    public var description: String
    public init(_ description: String) { self.description = description }
  }

  /// This process's variables, without the personal settings that would change what a program under test does.
  /// `swift test` itself sets NO_COLOR when its output isn't a terminal.
  public static var environment: [String: String] {
    let personal: Set = ["NO_COLOR", "PAGER", "LESS", "VISUAL", "EDITOR", "EDITRC", "TMUX", "NOTIFY_SOCKET"]
    return ProcessInfo.processInfo.environment.filter { name, _ in
      !personal.contains(name) && !name.hasPrefix("ETCD") && !name.uppercased().hasSuffix("_PROXY")
    }
  }

  /// Runs a program to its end, without blocking the cooperative thread pool.
  ///
  /// - Parameters:
  ///   - program: a path, or a name looked up in PATH.
  ///   - environment: ``environment`` if nil.
  ///   - timeout: the program is then killed, and the error contains its output.
  public static func run(
    _ program: String, _ arguments: [String], environment: [String: String]? = nil, input: [UInt8] = [],
    timeout: Duration = .seconds(60)
  ) async throws -> Output {
    try await withCheckedThrowingContinuation { continuation in
      let thread = Thread {
        continuation.resume(
          with: Result {
            try runBlocking(program, arguments, environment: environment, input: input, timeout: timeout)
          })
      }
      thread.start()
    }
  }

  /// ``run(_:_:environment:input:timeout:)`` on the calling thread.
  public static func runBlocking(
    _ program: String, _ arguments: [String], environment: [String: String]? = nil, input: [UInt8] = [],
    timeout: Duration = .seconds(60)
  ) throws -> Output {
    let conversation = try Conversation(program, arguments, environment: environment, timeout: timeout)
    try conversation.write(input)
    return try conversation.end()
  }

  /// Starts a program with the given standard descriptors. It inherits no others.
  public static func spawn(
    _ program: String, _ arguments: [String], environment: [String: String]? = nil,
    stdio: (input: Int32, output: Int32, error: Int32)
  ) throws -> pid_t {
    #if canImport(Darwin)
      var actions: posix_spawn_file_actions_t?
    #else
      var actions = posix_spawn_file_actions_t()
    #endif
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_adddup2(&actions, stdio.input, 0)
    posix_spawn_file_actions_adddup2(&actions, stdio.output, 1)
    posix_spawn_file_actions_adddup2(&actions, stdio.error, 2)
    let variables = environment ?? Self.environment
    var argv = ([program] + arguments).map { strdup($0) } + [nil]
    var envp = variables.map { strdup("\($0.key)=\($0.value)") } + [nil]
    defer { for pointer in argv + envp { free(pointer) } }
    var pid = pid_t()
    let failure = withFreshSignals { attributes in
      spawning.withLock { _ in posix_spawnp(&pid, program, &actions, attributes, &argv, &envp) }
    }
    guard failure == 0 else { throw Failure("cannot run \(program): \(String(cString: strerror(failure)))") }
    return pid
  }

  #if canImport(Darwin)
    typealias SpawnAttributes = posix_spawnattr_t?
  #else
    typealias SpawnAttributes = posix_spawnattr_t
  #endif

  /// Attributes that give a program the default signal handling, as in a shell. Test threads block some signals, which
  /// a child would inherit.
  static func withFreshSignals<Result>(
    flags: Int32 = 0, _ body: (UnsafePointer<SpawnAttributes>) throws -> Result
  ) rethrows -> Result {
    #if canImport(Darwin)
      var attributes: SpawnAttributes = nil
    #else
      var attributes = SpawnAttributes()
    #endif
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    var signals = sigset_t()
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    posix_spawnattr_setflags(
      &attributes, Int16(flags) | Int16(POSIX_SPAWN_SETSIGDEF) | Int16(POSIX_SPAWN_SETSIGMASK))
    return try withUnsafePointer(to: &attributes) { try body($0) }
  }

  /// Waits for a child and returns its exit status, or 128 + the signal's number if a signal ended it.
  @discardableResult
  public static func waitForEnd(of pid: pid_t) -> Int32 {
    var status: Int32 = 0
    while waitpid(pid, &status, 0) == -1 && errno == EINTR {}
    return status & 0x7f == 0 ? (status >> 8) & 0xff : 128 + (status & 0x7f)
  }

  /// The directories in PATH with an executable of this name, in order.
  public static func directories(holding name: String) -> [String] {
    (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").map(String.init)
      .filter { FileManager.default.isExecutableFile(atPath: "\($0)/\(name)") }
  }

  public static func isInstalled(_ name: String) -> Bool { !directories(holding: name).isEmpty }

  /// Creates a pipe whose ends close on exec, so that no other child keeps it open.
  static func pipe() throws -> (read: Int32, write: Int32) {
    var ends: [Int32] = [0, 0]
    // A child started between these two calls would inherit the ends, so spawn() takes the same lock.
    try spawning.withLock { _ in
      guard systemPipe(&ends) == 0 else {
        throw Failure("cannot make a pipe: \(String(cString: strerror(errno)))")
      }
      for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    }
    return (ends[0], ends[1])
  }

  static let spawning = Mutex(())

  static let ignoreBrokenPipes: Void = { _ = signal(SIGPIPE, SIG_IGN) }()
}

private func systemPipe(_ ends: UnsafeMutablePointer<Int32>) -> Int32 { pipe(ends) }
