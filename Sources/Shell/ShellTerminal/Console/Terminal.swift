import Platform

/// The terminal on which the process was started, if any.
package struct Terminal {
  package let isInputTerminal: Bool
  package let isOutputTerminal: Bool
  package let isErrorTerminal: Bool
  /// True if the terminal supports colours, and NO_COLOR isn't set.
  package let isColored: Bool

  package init(environment: [String: String]) {
    let terminalType = environment["TERM"] ?? ""
    let isDumb = terminalType.isEmpty || terminalType == "dumb"
    isInputTerminal = isatty(STDIN_FILENO) == 1
    isOutputTerminal = isatty(STDOUT_FILENO) == 1
    isErrorTerminal = isatty(STDERR_FILENO) == 1
    isColored = isOutputTerminal && !isDumb && environment["NO_COLOR", default: ""].isEmpty
  }

  /// Where standard output goes.
  package var destination: Console.Destination {
    if isOutputTerminal { return .terminal(isColored: isColored) }
    var status = stat()
    let isRegularFile = fstat(STDOUT_FILENO, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    return isRegularFile ? .file : .stream
  }

  /// The current size of the terminal; nil if the output isn't one.
  package static var size: (columns: Int, rows: Int)? {
    var size = winsize()
    guard ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0, size.ws_row > 1 else { return nil }
    return (Int(size.ws_col), Int(size.ws_row))
  }
}
