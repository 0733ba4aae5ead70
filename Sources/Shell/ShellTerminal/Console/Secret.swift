import Platform
import ShellLanguage

/// Reads a password where there is no line editor: before the prompt starts, or when etch runs a single command.
package enum Secret {
  /// Reads the next line of standard input if that's a pipe or a file, as etcdctl does. At a terminal, or when the
  /// input has ended, asks the user.
  package static func read(_ prompt: String) throws(ShellError) -> String? {
    if isatty(STDIN_FILENO) == 0, let line = try nextLine(of: STDIN_FILENO) { return line }
    return try ask(prompt)
  }

  /// Reads a line byte by byte, because what follows it is for the command, or for the next program.
  private static func nextLine(of descriptor: Int32) throws(ShellError) -> String? {
    var bytes: [UInt8] = []
    var byte: UInt8 = 0
    while readByte(descriptor, &byte) {
      if byte == UInt8(ascii: "\n") { return decodeLine(bytes) }
      guard bytes.count < SizeLimit.small.bytes else {
        throw ShellError(
          "the password on standard input is longer than \(SizeLimit.small)",
          remedy: "put the password on the first line, or set ETCDCTL_PASSWORD", status: ExitStatus.invalidInput)
      }
      bytes.append(byte)
    }
    return bytes.isEmpty ? nil : decodeLine(bytes)
  }

  /// A line without the carriage return that Windows puts at its end.
  private static func decodeLine(_ line: [UInt8]) -> String {
    String(decoding: line.last == UInt8(ascii: "\r") ? line.dropLast() : line[...], as: UTF8.self)
  }

  /// Asks at the terminal, and doesn't show what is typed. Returns nil if there is no terminal.
  package static func ask(_ prompt: String) throws(ShellError) -> String? {
    let terminal = open("/dev/tty", O_RDWR | O_CLOEXEC)
    guard terminal >= 0 else { return nil }
    defer { close(terminal) }
    var originalMode = termios()
    guard tcgetattr(terminal, &originalMode) == 0 else { return nil }
    var noEchoMode = originalMode
    // Read Ctrl-C as a key, because the terminal has to be restored before the process ends.
    noEchoMode.c_lflag &= ~tcflag_t(ECHO | ISIG)
    // Let it end the line too, or the terminal would hold it back until Enter.
    withUnsafeMutableBytes(of: &noEchoMode.c_cc) { $0[Int(VEOL)] = originalMode.controlC }
    tcsetattr(terminal, TCSAFLUSH, &noEchoMode)
    FileSink.write(Array(prompt.utf8), to: terminal)
    defer {
      tcsetattr(terminal, TCSAFLUSH, &originalMode)
      FileSink.write([UInt8(ascii: "\n")], to: terminal)
    }
    var bytes: [UInt8] = []
    var byte: UInt8 = 0
    while readByte(terminal, &byte), byte != UInt8(ascii: "\n") {
      if byte == originalMode.controlC {
        tcsetattr(terminal, TCSAFLUSH, &originalMode)
        kill(getpid(), SIGINT)  // `raise` would signal only this thread, which may block signals.
        throw ShellError("interrupted", status: ExitStatus.interrupted)
      }
      bytes.append(byte)
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}

extension termios {
  /// The key that interrupts a program.
  fileprivate var controlC: UInt8 { withUnsafeBytes(of: c_cc) { $0[Int(VINTR)] } }
}

private func readByte(_ descriptor: Int32, _ byte: inout UInt8) -> Bool { read(descriptor, &byte, 1) == 1 }
