import Foundation

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// A server in a child process, with its log in a folder.
///
/// A shell process guards it: the shell's input is a pipe held by this process, and when that closes, however this
/// process ends, it kills the server.
struct RunningProcess: Sendable {
  private let program: String
  private let folder: TemporaryFolder
  private let pid: pid_t
  private let guardian: pid_t
  private let guardianInput: Int32

  /// Starts a program.
  ///
  /// - Parameter folder: for the log, which replaces that of an earlier run.
  init(_ program: String, _ arguments: [String], environment: TestEnvironment.Changes = [:], folder: TemporaryFolder)
    throws
  {
    self.program = program
    self.folder = folder
    let logFile = open(folder.file("log"), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
    let nothing = open("/dev/null", O_RDONLY | O_CLOEXEC)
    defer {
      close(logFile)
      close(nothing)
    }
    pid = try Program.spawn(program, arguments, environment: environment, stdio: (nothing, logFile, logFile))
    Program.ignoreBrokenPipes
    do {
      let ends = try Program.pipe()
      guardian = try Program.spawn(
        "sh", ["-c", "read -r line || kill -9 \"$1\"", "sh", "\(pid)"], stdio: (ends.read, 1, 2))
      close(ends.read)
      guardianInput = ends.write
    } catch {
      fatalError("cannot guard a process: \(error)")
    }
  }

  /// The log of the server that runs, or last ran, with this folder.
  static func log(in folder: TemporaryFolder) -> String { (try? folder.read("log")) ?? "" }

  /// Waits until the server is ready, as Tests/Shared/Harness/README.md defines it.
  func waitUntilServing() async throws {
    try await wait {
      let log = Self.log(in: folder)
      guard log.contains("ready to serve client requests") else { return false }
      return !log.contains("to_be_decided") || log.contains("enabled capabilities for version")
    }
  }

  func wait(every interval: Duration = .milliseconds(5), until isReady: () async throws -> Bool) async throws {
    try await eventually(every: interval, orElse: "\(program) is not ready:\n\(Self.log(in: folder))") {
      if try await isReady() { return true }
      guard isRunning else { throw Program.Failure("\(program) ended while starting:\n\(Self.log(in: folder))") }
      return false
    }
  }

  func signal(_ signal: Int32) { kill(pid, signal) }

  /// Returns when the process is suspended.
  func freeze() {
    signal(SIGSTOP)
    var info = siginfo_t()
    while waitid(P_PID, id_t(pid), &info, WSTOPPED | WEXITED | WNOWAIT) == -1 && errno == EINTR {}
  }

  var isRunning: Bool {
    var info = siginfo_t()
    return waitid(P_PID, id_t(pid), &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_signo == 0
  }

  /// - Returns: the exit status, or 128 + the signal's number if a signal ended the process.
  @discardableResult
  func end(with signal: Int32) -> Int32 {
    _ = write(guardianInput, "\n", 1)
    close(guardianInput)
    self.signal(signal)
    self.signal(SIGCONT)
    let status = Program.waitForEnd(of: pid, named: program)
    Program.waitForEnd(of: guardian)
    return status
  }
}
