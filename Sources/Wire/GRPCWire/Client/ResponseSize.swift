/// A caller's knowledge of a response. It decides how much the server may send in the first round trip.
public enum ResponseSize: Sendable {
  case usual
  case large
  /// About half of this is expected. A message of more bytes ends the call before it is received.
  case atMost(Int)
  /// For a stream: messages come in fragments, with no mark between one message and the next. However large they are,
  /// little more than the window is in memory.
  case unbounded(window: Int)

  /// The window to ask for. The connection's limits may raise or lower it.
  var initialWindow: Int {
    switch self {
    case .usual: 0
    case .large: 8 << 20
    case .atMost(let bytes): bytes / 2
    case .unbounded(let window): window
    }
  }
}
