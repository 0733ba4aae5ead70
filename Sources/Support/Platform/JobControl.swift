/// Tells whether the user's shell has put this process in the background, where it must not read from the terminal or
/// change its modes.
public enum JobControl {
  /// How often to check. Polling is needed, because a shell sends no signal when `fg` is used on a running process.
  public static let pollMilliseconds: Int32 = 50

  /// False if the descriptor is not this process's terminal, or if the terminal is gone. Safe in a signal handler.
  public static func isInBackground(of terminal: Int32) -> Bool {
    let foreground = tcgetpgrp(terminal)
    return foreground > 0 && foreground != getpgrp()
  }

  public static func waitForForeground(of terminal: Int32) {
    while isInBackground(of: terminal) { _ = poll(nil, 0, pollMilliseconds) }
  }
}
