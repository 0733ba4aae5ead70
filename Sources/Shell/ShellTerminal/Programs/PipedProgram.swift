import Dispatch
import Platform
import ShellLanguage
import Synchronization

/// Runs a pager or the rest of a pipeline, and feeds text to its standard input.
package final class PipedProgram: Sendable {
  /// Why the program could not be started; nil if it was.
  package let startFailure: String?
  private let child: ChildProcess?
  private let exitStatus: Task<Int32, Never>
  /// The writing end of the pipe to the program; nil if the pipe could not be created.
  private let input: Int32?
  /// Writes block until the program reads, so they run on a separate queue.
  private let queue = DispatchQueue(label: "etch.pipe")
  private let queuedByteCount = Atomic(0)

  /// Makes `less` exit on Ctrl-C (-K) and say how to quit (-Ps, whose text ends at `$`). The user's own options come
  /// last, so they take precedence. Without any, git's -FRX shows colours and leaves the text on the screen.
  private static var lessOptions: String {
    let userOptions = getenv("LESS").map { String(cString: $0) } ?? "-FRX"
    return "-K -Psq quits, space scrolls down, / searches?e (end).$ \(userOptions)"
  }

  /// - Parameters:
  ///   - variables: additions to the program's environment.
  ///   - output: receives what the program prints; nil for the terminal.
  ///   - onExit: called when the program has ended.
  package init(
    _ program: [String], adding variables: [(String, String)] = [], for owner: ChildProcess.Owner,
    output: Console? = nil, onExit: @escaping @Sendable () -> Void = {}
  ) {
    // A program that exits early must not end this process.
    signal(SIGPIPE, SIG_IGN)
    var input: Int32?
    var child: ChildProcess?
    do throws(ShellError) {
      let pipe = try ChildProcess.Pipe(for: program[0])
      input = pipe.write
      child = try ChildProcess.start(
        program, adding: [("LESS", Self.lessOptions)] + variables, for: owner, printingOn: output, withErrors: false,
        input: .pipe(pipe.read))
      startFailure = nil
    } catch {
      startFailure = error.message
    }
    self.input = input
    self.child = child
    exitStatus = Task { [child] in
      let status = await child?.wait()
      onExit()
      return status ?? ExitStatus.commandNotFound
    }
  }

  package func write(_ bytes: [UInt8]) {
    guard let input else { return }
    // The caller's buffer may have a much larger capacity, which would stay allocated.
    let bytes = bytes.withUnsafeBytes { [UInt8]($0) }
    // The rest is lost if the program has exited.
    queuedByteCount.add(bytes.count, ordering: .relaxed)
    queue.async { [self] in
      SystemCalls.write(bytes, to: input)
      queuedByteCount.subtract(bytes.count, ordering: .relaxed)
    }
  }

  /// Returns when more text fits in memory, or the task is cancelled. Until then a command runs ahead of a slow program,
  /// because a long read may fail when its revision is compacted.
  package func waitForRoom() async {
    while queuedByteCount.load(ordering: .relaxed) > SizeLimit.capturedOutput.bytes, !Task.isCancelled {
      try? await Task.sleep(for: .milliseconds(5))
    }
  }

  /// Returns when all text so far is in the program's pipe, or the program has ended.
  func waitUntilWritten() async {
    await withCheckedContinuation { continuation in queue.async { continuation.resume() } }
  }

  /// Writes the rest of an open file, and returns when the file is no longer needed.
  package func write(contentsOf file: Int32) async {
    guard let input else { return }
    await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
      queue.async {
        while let chunk = SystemCalls.read(from: file), !chunk.isEmpty {
          guard SystemCalls.write(chunk, to: input) else { break }
        }
        continuation.resume()
      }
    }
  }

  /// The program's exit status. Waits until the program ends.
  package var status: Int32 { get async { await exitStatus.value } }

  /// Stops the program if it is still running after this time.
  package func stop(after delay: Duration) {
    Task { [child] in
      try? await Task.sleep(for: delay)
      child?.stop()
    }
  }

  /// Ends the text, and returns when the program has exited.
  package func end() async {
    if let input { queue.async { close(input) } }
    _ = await status
  }
}
