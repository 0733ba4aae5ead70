import Platform
import ShellLanguage

/// Writes to the process's standard output and standard error.
package struct FileSink: Console.Sink {
  package init() {}

  package func write(_ bytes: [UInt8], toErrors: Bool) {
    Self.write(bytes, to: toErrors ? STDERR_FILENO : STDOUT_FILENO)
  }

  package static func write(_ bytes: [UInt8], to descriptor: Int32) {
    if !SystemCalls.write(bytes, to: descriptor) { giveUp(descriptor, errno) }
  }

  /// Exits: nothing that follows makes sense if results are lost.
  private static func giveUp(_ descriptor: Int32, _ error: Int32) -> Never {
    if error == EPIPE {
      // In `etch … | head`, die of SIGPIPE like other Unix tools. The network code has set it to be ignored.
      signal(SIGPIPE, SIG_DFL)
      raise(SIGPIPE)
    }
    if descriptor != STDERR_FILENO {
      SystemCalls.write(
        "Error: cannot write to standard output: \(SystemCalls.errorText(error))\n", to: STDERR_FILENO)
    }
    _exit(ExitStatus.io)
  }
}
