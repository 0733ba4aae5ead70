import Platform
import Synchronization

/// Restores the terminal's modes, even if `exit`, a fatal signal or a crash ends the process while a line is edited.
///
/// The guard is active from `take` to `release`. It handles only signals that have no other handler.
package enum TerminalGuard {
  /// A signal handler reads this state without a lock, so `modes` and `descriptor` are written before `isArmed`.
  private struct Saved: ~Copyable {
    var modes = termios()
    var descriptor: Int32 = 0
    let isArmed = Atomic(false)
    let isInLine = Atomic(false)
    let isInFullScreen = Atomic(false)
  }

  private nonisolated(unsafe) static let saved = {
    let saved = UnsafeMutablePointer<Saved>.allocate(capacity: 1)
    saved.initialize(to: Saved())
    return saved
  }()

  private static let installHandlersOnce: Void = {
    atexit { TerminalGuard.restore() }
    for number in [SIGHUP, SIGTERM, SIGQUIT, SIGABRT, SIGILL, SIGTRAP, SIGBUS, SIGFPE, SIGSEGV] {
      var current = sigaction()
      sigaction(number, nil, &current)
      guard unsafeBitCast(handler(of: current), to: Int.self) == 0 else { continue }  // 0 is SIG_DFL
      signal(number) { number in
        TerminalGuard.restore()
        signal(number, SIG_DFL)
        raise(number)
      }
    }
  }()

  private static func handler(of action: sigaction) -> (@convention(c) (Int32) -> Void)? {
    #if canImport(Darwin)
      action.__sigaction_u.__sa_handler
    #else
      action.__sigaction_handler.sa_handler
    #endif
  }

  /// Saves the terminal's current modes, to be restored by `release` or when the process ends.
  ///
  /// Also disables Ctrl-S, which stops the terminal's output, even between lines. Otherwise, if it is pressed just
  /// before a line is read, the editor would wait for a Ctrl-Q that the user doesn't know about.
  static func take(_ descriptor: Int32) {
    _ = installHandlersOnce
    guard tcgetattr(descriptor, &saved.pointee.modes) == 0 else { return }
    saved.pointee.descriptor = descriptor
    saved.pointee.isArmed.store(true, ordering: .releasing)
    stopFlowControl(descriptor)
  }

  /// Disables Ctrl-S and Ctrl-Q. Call it again after the process was stopped, because the modes may have been reset.
  static func stopFlowControl(_ descriptor: Int32) {
    var modes = termios()
    guard tcgetattr(descriptor, &modes) == 0 else { return }
    modes.c_iflag &= ~tcflag_t(IXON)
    tcsetattr(descriptor, TCSANOW, &modes)
  }

  static var isTaken: Bool { saved.pointee.isArmed.load(ordering: .acquiring) }

  static func beginFullScreen() { saved.pointee.isInFullScreen.store(true, ordering: .releasing) }
  static func endFullScreen() { saved.pointee.isInFullScreen.store(false, ordering: .releasing) }

  static func beginLine() { saved.pointee.isInLine.store(true, ordering: .releasing) }
  static func endLine() { saved.pointee.isInLine.store(false, ordering: .releasing) }

  static func release() {
    saved.pointee.isInLine.store(false, ordering: .releasing)
    restore()
  }

  /// Restores the saved modes and the normal screen. It is safe to call from a signal handler.
  package static func restore() {
    guard saved.pointee.isArmed.exchange(false, ordering: .acquiringAndReleasing) else { return }
    let errorNumber = errno
    defer { errno = errorNumber }
    if JobControl.isInBackground(of: saved.pointee.descriptor) { return }  // Another job owns the terminal.
    tcsetattr(saved.pointee.descriptor, TCSANOW, &saved.pointee.modes)
    let resetSequence: StaticString
    if saved.pointee.isInFullScreen.load(ordering: .acquiring) {
      resetSequence = FullScreen.leaving
    } else if saved.pointee.isInLine.load(ordering: .acquiring) {
      resetSequence = "\u{1b}[?2004l\u{1b}[0m\r\n"  // Turns off bracketed paste and colours.
    } else {
      return
    }
    SystemCalls.write(
      UnsafeRawBufferPointer(start: resetSequence.utf8Start, count: resetSequence.utf8CodeUnitCount),
      to: saved.pointee.descriptor)
  }
}
