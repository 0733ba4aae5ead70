import Platform
import Synchronization

/// Takes over the whole terminal for a view that draws lines and receives single keys.
///
/// ``begin()`` switches to an empty screen with raw input and no cursor. ``end()`` restores the earlier screen and
/// modes, and so does a fatal signal or a crash. Ctrl-Z suspends the process as usual.
public final class FullScreen: Sendable {
  public enum Event: Sendable, Equatable {
    /// Keys that arrived together, so that no screen was drawn between them.
    case keys([Key])
    /// The size may have changed, and the screen is empty.
    case cleared
    /// The terminal is gone.
    case closed
  }

  private struct State {
    /// The lines on the screen.
    var shown: [String] = []
    var originalModes = termios()
    /// False while another program has the terminal.
    var isActive = false
  }

  /// Messages to the thread that reads the keys: SIGWINCH, SIGCONT, and a call of ``end()``.
  private enum Message: UInt8 {
    case resized, continued, end
  }

  // Entering turns on the alternate screen (1049) and bracketed paste (2004), and turns off the cursor (25) and line
  // wrapping (7). Leaving reverses that.
  private static let entering = "\u{1b}[?1049h\u{1b}[?2004h\u{1b}[?25l\u{1b}[?7l\u{1b}[H\u{1b}[2J"
  static let leaving: StaticString = "\u{1b}[0m\u{1b}[?7h\u{1b}[?25h\u{1b}[?2004l\u{1b}[?1049l"

  private let input = STDIN_FILENO
  private let output = STDOUT_FILENO
  private let report: @Sendable (Event) -> Void
  private let state = Mutex(State())
  private let messages: WakeUpPipe
  private let threadExit: WakeUpPipe
  private let thread: ThreadPool
  private let signals: [SignalWatch]

  /// - Parameter report: called on a thread of its own, one event at a time.
  public init(report: @escaping @Sendable (Event) -> Void) throws(LineEditor.Failure) {
    let messages = try WakeUpPipe()
    threadExit = try WakeUpPipe()
    thread = try LineEditor.reserveThread()
    self.messages = messages
    self.report = report
    CharacterSet.prepare()
    signals = [(SIGWINCH, Message.resized), (SIGCONT, .continued)].map { number, message in
      SignalWatch(number) { messages.write(message.rawValue) }
    }
  }

  public var size: (columns: Int, rows: Int) {
    var size = winsize()
    guard ioctl(output, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0, size.ws_row > 0 else { return (80, 24) }
    return (Int(size.ws_col), Int(size.ws_row))
  }

  /// Takes the terminal. Other programs must not read from it until ``end()``.
  public func begin() {
    let ownsGuard = !TerminalGuard.isTaken  // A line editor may have saved the terminal's modes already.
    if ownsGuard { TerminalGuard.take(input) }
    enter()
    // Discard messages from signals that arrived while another program had the terminal.
    _ = messages.read()
    thread.submit { [self] in
      readKeys()
      leave()
      if ownsGuard { TerminalGuard.release() }
      threadExit.write(0)
    }
  }

  /// Gives the terminal back, and returns when no more keys are read from it.
  public func end() {
    messages.write(Message.end.rawValue)
    threadExit.wait()
    _ = threadExit.read()
  }

  /// Shows these lines, which must fit on the screen. Writes only those that have changed.
  public func draw(_ lines: [String]) {
    state.withLock { state in
      guard state.isActive else { return }
      var changes = ""
      for (row, line) in lines.enumerated() where row >= state.shown.count || state.shown[row] != line {
        changes += "\u{1b}[\(row + 1);1H\u{1b}[K\(line)"
      }
      if lines.count < state.shown.count { changes += "\u{1b}[\(lines.count + 1);1H\u{1b}[J" }
      state.shown = lines
      if !changes.isEmpty { SystemCalls.write(changes, to: output) }
    }
  }

  // MARK: - The thread

  private func readKeys() {
    var decoder = KeyDecoder()
    while true {
      if JobControl.isInBackground(of: input) {
        _ = poll(nil, 0, JobControl.pollMilliseconds)  // Sleeps.
        if messages.read().contains(Message.end.rawValue) { return }
        continue
      }
      if !state.withLock({ $0.isActive }) {
        enter()
        report(.cleared)
      }
      var descriptors = [
        pollfd(fd: messages.readEnd, events: Int16(POLLIN), revents: 0),
        pollfd(fd: input, events: Int16(POLLIN), revents: 0),
      ]
      let count = SystemCalls.pollInput(&descriptors, milliseconds: decoder.timeout ?? -1)
      if count == 0 { decoder.expire() }
      if descriptors[0].revents != 0 {
        for message in messages.read().compactMap(Message.init) {
          switch message {
          case .end: return
          // Set the modes again, because another program may have changed them while this process was stopped.
          case .continued: enter()
          case .resized: clear()
          }
          report(.cleared)
        }
      }
      if descriptors[1].revents != 0, !JobControl.isInBackground(of: input), let bytes = SystemCalls.read(from: input) {
        if bytes.isEmpty {
          report(.closed)
          // Wait only for the `end` message. A closed terminal is always readable, so polling it would spin.
          while !messages.wait().contains(Message.end.rawValue) {}
          return
        }
        decoder.feed(bytes)
      }
      var keys: [Key] = []
      while let key = decoder.next() {
        switch key {
        case .scalar(.control("Z")): suspend()
        case .scalar(.control("L")):
          clear()
          report(.cleared)
        default: keys.append(key)
        }
      }
      if !keys.isEmpty { report(.keys(keys)) }
    }
  }

  private func suspend() {
    leave()
    kill(0, SIGTSTP)
    // Give the signal time to stop the process, as another thread may receive it.
    var pause = timespec(tv_sec: 0, tv_nsec: 50_000_000)
    nanosleep(&pause, nil)
  }

  private func enter() {
    state.withLock { state in
      if JobControl.isInBackground(of: input) {
        state.isActive = false
        return
      }
      if !state.isActive { tcgetattr(input, &state.originalModes) }
      var modes = state.originalModes
      modes.c_lflag &= ~tcflag_t(ECHO | ICANON | ISIG | IEXTEN)
      modes.c_iflag &= ~tcflag_t(IXON | ICRNL | INLCR)
      withUnsafeMutableBytes(of: &modes.c_cc) { keys in
        keys[Int(VMIN)] = 1
        keys[Int(VTIME)] = 0
      }
      TerminalGuard.beginFullScreen()
      tcsetattr(input, TCSANOW, &modes)
      SystemCalls.write(Self.entering, to: output)
      state.shown = []
      state.isActive = true
    }
  }

  private func clear() {
    state.withLock { state in
      state.shown = []
      SystemCalls.write(ANSI.clearScreen, to: output)
    }
  }

  private func leave() {
    state.withLock { state in
      guard state.isActive else { return }
      state.isActive = false
      SystemCalls.write("\(Self.leaving)", to: output)
      tcsetattr(input, TCSANOW, &state.originalModes)
      TerminalGuard.endFullScreen()
    }
  }
}
