import Foundation

/// The files that tests rewrite instead of comparing with them. ETCH_TEST_RECORD selects them.
public enum Recording: String, Sendable {
  /// Transcripts and the command reference.
  case output
  /// The commands and flags that later versions must support.
  case release

  public var isOn: Bool { ProcessInfo.processInfo.environment["ETCH_TEST_RECORD"] == rawValue }
}
