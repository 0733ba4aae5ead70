/// A caller's knowledge of a response. It decides how much the server may send in a round trip.
public enum ResponseSize: Sendable {
  case usual
  case large
  /// About half of this is expected. A message of more bytes ends the call before it is received.
  case atMost(Int)
  /// For a stream: messages come in fragments, with no mark between one message and the next. However large they are,
  /// little more than the window is in memory. On a fast link, it grows to that of `large`.
  case unbounded(window: Int)
}
