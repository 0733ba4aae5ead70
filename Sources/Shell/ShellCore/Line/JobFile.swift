import Platform
import ShellLanguage
import ShellTerminal

/// The output file of a job, as in `watch /app/ > FILE &`. etch writes it itself, as Ctrl-C would kill an `sh`.
final class JobFile: Console.Sink {
  private let path: String
  private let descriptor: Int32
  private let session: Session
  private let jobNumber: Int

  /// Opens the file for the next job.
  init(_ path: String, appends: Bool, in session: Session) throws(ShellError) {
    // Require three free descriptors: for the file, for Dispatch's timer, and for Dispatch's thread monitor, which
    // crashes on Linux if it gets none.
    do { try requireDescriptors(3) } catch { throw Self.failure(writing: path, error.code) }
    // Without O_NONBLOCK, this would wait for the reader of a named pipe.
    let flags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK
    let descriptor = open(path, appends ? flags : flags | O_TRUNC, 0o666)
    guard descriptor >= 0 else { throw Self.failure(writing: path) }
    self.path = path
    self.descriptor = descriptor
    self.session = session
    jobNumber = session.jobs.nextNumber
  }

  deinit { close(descriptor) }

  func write(_ bytes: [UInt8], toErrors: Bool) {
    if toErrors { return session.console.writeError(String(decoding: bytes, as: UTF8.self)) }
    if !SystemCalls.write(bytes, to: descriptor) { session.jobs.fail(jobNumber, with: Self.failure(writing: path)) }
  }

  private static func failure(writing path: String, _ code: Int32 = errno) -> ShellError {
    ShellError("cannot write to \(path): \(SystemCalls.errorText(code))", status: ExitStatus.io)
  }
}
