import Platform

/// A pipe for single bytes between threads. Writing and reading never wait.
final class WakeUpPipe: Sendable {
  let readEnd: Int32
  private let writeEnd: Int32

  init() throws(LineEditor.Failure) {
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else {
      let reason = SystemCalls.errorText()
      throw LineEditor.Failure(message: "cannot create a pipe: \(reason)")
    }
    for end in ends {
      _ = fcntl(end, F_SETFD, FD_CLOEXEC)
      _ = fcntl(end, F_SETFL, O_NONBLOCK)
    }
    (readEnd, writeEnd) = (ends[0], ends[1])
  }

  deinit {
    close(readEnd)
    close(writeEnd)
  }

  func write(_ byte: UInt8) { SystemCalls.write([byte], to: writeEnd, waits: false) }

  func read() -> [UInt8] { SystemCalls.read(from: readEnd, limit: 64) ?? [] }

  /// Waits for a byte, and returns all that are there.
  @discardableResult
  func wait() -> [UInt8] {
    var waiting = pollfd(fd: readEnd, events: Int16(POLLIN), revents: 0)
    while poll(&waiting, 1, -1) < 0 {}
    return read()
  }
}
