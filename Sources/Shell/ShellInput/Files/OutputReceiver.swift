import Platform
import ShellLanguage
import ShellTerminal
import Synchronization

/// The program or the file that gets a command's output.
package protocol OutputReceiver: Sendable {
  /// The exit status. Waits until the receiver has ended.
  var status: Int32 { get async }
  /// The reason for a failure that the receiver has not printed itself.
  var unreportedFailure: String? { get }
  func write(_ bytes: [UInt8])
  /// Writes the rest of an open file, and returns when the file is no longer needed.
  func write(contentsOf file: Int32) async
  /// Ends the output, and returns when the receiver is done with it.
  func end() async
  func stop(after delay: Duration)
}

extension PipedProgram: OutputReceiver {
  package var unreportedFailure: String? { startFailure }
}

/// The file of `> FILE` or `>> FILE`, written in place as the system shell would, but without starting a program.
package final class RedirectedFile: OutputReceiver {
  private let path: String
  private let descriptor: Int32
  private let onFailure: @Sendable () -> Void
  private let writeError = Mutex<Int32?>(nil)

  /// Nil if the file is left to the system shell: a pipe or a device, whose writes may block or depend on the process,
  /// or a file that can't be opened, for which that shell's error and status apply.
  package init?(_ path: String, appends: Bool, onFailure: @escaping @Sendable () -> Void) {
    var info = stat()
    let isOrdinary = stat(path, &info) != 0 || info.st_mode & S_IFMT == S_IFREG
    guard path == "/dev/null" || (isOrdinary && !path.hasPrefix("/dev/") && !path.hasPrefix("/proc/")) else {
      return nil
    }
    let descriptor = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | (appends ? O_APPEND : O_TRUNC), 0o666)
    guard descriptor >= 0 else { return nil }
    self.path = path
    self.descriptor = descriptor
    self.onFailure = onFailure
  }

  package var status: Int32 { unreportedFailure == nil ? ExitStatus.success : ExitStatus.error }

  package var unreportedFailure: String? {
    writeError.withLock { $0 }.map { "cannot write to \(path): \(SystemCalls.errorText($0))" }
  }

  package func write(_ bytes: [UInt8]) {
    guard unreportedFailure == nil, !SystemCalls.write(bytes, to: descriptor) else { return }
    recordFailure()
    onFailure()
  }

  package func write(contentsOf file: Int32) {
    while unreportedFailure == nil, let chunk = SystemCalls.read(from: file), !chunk.isEmpty { write(chunk) }
  }

  /// A network file system may report a full disk only now.
  package func end() { if close(descriptor) != 0 { recordFailure() } }

  package func stop(after delay: Duration) {}  // Nothing runs between the writes.

  private func recordFailure() {
    let code = errno
    writeError.withLock { $0 = $0 ?? code }
  }
}
