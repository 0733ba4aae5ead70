/// A caller's knowledge of a response. It decides how much the server may send in the first round trip.
public enum ResponseSize: Sendable {
  case usual
  case large
  /// About half of this is expected. A message of more bytes ends the call before it is received.
  case atMost(Int)
  /// For a stream: messages come in fragments. However large they are, little more than the window is in memory.
  case unbounded(window: Int)

  /// The size of every fragment but the last of a message, which is shorter and may be empty.
  public static let fragmentSize = 128 << 10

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
