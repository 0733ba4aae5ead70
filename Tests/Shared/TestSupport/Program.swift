import Foundation
import Testing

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
    public var description: String {
      "status \(status)\nstdout: \(text.shortened(toBytes: 8000))\nstderr: \(errorText.shortened(toBytes: 8000))"
    }
  }

  public struct Failure: Error, CustomStringConvertible {
    public var description: String
    public init(_ description: String) { self.description = description.shortened() }
  }

  /// Runs a program to its end, without blocking the cooperative thread pool.
  ///
  /// - Parameters:
  ///   - program: a path, or a name looked up in PATH.
  ///   - environment: changes to the ``TestEnvironment``.
  ///   - timeout: the program is then killed, and the error contains its output.
  public static func run(
    _ program: String, _ arguments: [String], environment: TestEnvironment.Changes = [:], input: [UInt8] = [],
    timeout: Duration = testTimeout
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
    _ program: String, _ arguments: [String], environment: TestEnvironment.Changes = [:], input: [UInt8] = [],
    timeout: Duration = testTimeout
  ) throws -> Output {
    let conversation = try Conversation(program, arguments, environment: environment, timeout: timeout)
    try conversation.write(input)
    return try conversation.end()
  }

  /// Waits for a child and returns its exit status, or 128 + the signal's number if a signal ended it.
  /// A child that doesn't exit in time is killed, and the test fails.
  @discardableResult
  public static func waitForEnd(of pid: pid_t, named name: String = "a child process") -> Int32 {
    if let status = exitStatus(of: pid, within: testTimeout) { return status }
    Issue.record("\(name) did not exit within \(testTimeout)")
    kill(pid, SIGKILL)
    return exitStatus(of: pid, within: testTimeout) ?? 128 + SIGKILL
  }

  /// Returns nil if the child still runs after the timeout.
  static func exitStatus(of pid: pid_t, within timeout: Duration) -> Int32? {
    let deadline = ContinuousClock.now + timeout
    var status: Int32 = 0
    while waitpid(pid, &status, WNOHANG) == 0 {
      guard ContinuousClock.now < deadline else { return nil }
      usleep(500)
    }
    return status & 0x7f == 0 ? (status >> 8) & 0xff : 128 + (status & 0x7f)
  }

  /// The directories in PATH with an executable of this name, in order.
  public static func directories(holding name: String) -> [String] {
    TestEnvironment.searchPath.split(separator: ":").map(String.init)
      .filter { FileManager.default.isExecutableFile(atPath: "\($0)/\(name)") }
  }

  public static func isInstalled(_ name: String) -> Bool { !directories(holding: name).isEmpty }

  static func pipe() throws -> (read: Int32, write: Int32) {
    var ends: [Int32] = [0, 0]
    guard systemPipe(&ends) == 0 else { throw Failure("cannot make a pipe: \(String(cString: strerror(errno)))") }
    return (ends[0], ends[1])
  }

  static let ignoreBrokenPipes: Void = { _ = signal(SIGPIPE, SIG_IGN) }()
}

private func systemPipe(_ ends: UnsafeMutablePointer<Int32>) -> Int32 { pipe(ends) }
