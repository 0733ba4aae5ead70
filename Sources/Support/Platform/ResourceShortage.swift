/// The system has refused a thread or a file descriptor, usually because of a limit that `ulimit` shows.
public struct ResourceShortage: Error, CustomStringConvertible {
  /// The value of `errno`.
  public let code: Int32
  public let description: String

  init(_ failure: String, code: Int32) {
    self.code = code
    description = "\(failure): \(SystemCalls.errorText(code))"
  }

  /// Ends the process with this error. Use it only at startup, when there is no data to lose.
  public func endProcess(status: Int32 = 1) -> Never {
    let remedy = code == EMFILE ? "  remedy: raise the limit on open files (ulimit -n)\n" : ""
    SystemCalls.write("Error: \(self)\n\(remedy)", to: STDERR_FILENO)
    exit(status)
  }
}
