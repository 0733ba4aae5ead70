/// Control sequences that are written to the terminal.
enum ANSI {
  static var bell: String { "\u{7}" }
  static var clearScreen: String { "\u{1b}[H\u{1b}[2J" }
  static var enableBracketedPaste: String { "\u{1b}[?2004h" }
  static var disableBracketedPaste: String { "\u{1b}[?2004l" }
}

/// Control characters that are read from the terminal.
extension Unicode.Scalar {
  static var escape: Self { "\u{1b}" }
  static var backspace: Self { "\u{8}" }
  /// ASCII DEL, which most terminals send for the Backspace key.
  static var del: Self { "\u{7f}" }

  /// The character that a terminal sends when a letter is pressed together with Ctrl.
  static func control(_ letter: Self) -> Self { Self(UInt8(ascii: letter) & 0x1f) }
}
