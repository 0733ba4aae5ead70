import Foundation
import Synchronization

/// A server started with a test's own flags and ended by the test. For one with default flags, see ``RealEtcd`` with
/// ``RealEtcd/Release/etch``.
public final class ServedProcess: Sendable {
  private let folder: TemporaryFolder
  private let running: Mutex<RunningProcess?>

  public var log: String { RunningProcess.log(in: folder) }

  /// Starts the server and waits until it serves clients. Its peer port is any free one unless given in the arguments.
  ///
  /// - Parameter isServe: whether to start `etch serve`, with the flags after it.
  public static func start(
    _ arguments: [String], environment: TestEnvironment.Changes = [:], program: String = Program.etch,
    isServe: Bool = true
  ) async throws -> ServedProcess {
    let peers = arguments.contains("--listen-peer-urls") ? [] : ["--listen-peer-urls", "http://127.0.0.1:0"]
    let folder = TemporaryFolder("etch-serve-log")
    let running = try RunningProcess(
      program, (isServe ? ["serve"] : []) + arguments + peers,
      environment: environment, folder: folder)
    let process = ServedProcess(running, folder)
    try await running.waitUntilServing()
    return process
  }

  private init(_ running: RunningProcess, _ folder: TemporaryFolder) {
    self.running = Mutex(running)
    self.folder = folder
  }

  deinit { running.withLock { _ = $0?.end(with: SIGKILL) } }

  /// Sends a signal, or none if it is 0, and waits for the process to exit.
  ///
  /// - Returns: the exit status, or 128 + the signal's number if a signal ended the process.
  public func end(by signal: Int32) async -> Int32 {
    guard let running = running.withLock({ $0.take() }) else { fatalError("the server has already ended") }
    return await withCheckedContinuation { continuation in
      Thread { continuation.resume(returning: running.end(with: signal)) }.start()
    }
  }
}
