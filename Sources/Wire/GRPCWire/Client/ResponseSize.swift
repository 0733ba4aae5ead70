/// The response size that a caller expects. It determines the stream's initial flow-control window.
public enum ResponseSize: Sendable {
  case usual
  case large
  /// A limit in bytes: a larger message fails the call. Typical responses are expected to be about half as large.
  case atMost(Int)
  /// Streamed messages of any size. They are delivered in fragments, so memory use stays close to `window` bytes.
  case unbounded(window: Int)

  /// The size of a fragment. A message's last fragment is shorter, and may be empty.
  public static let fragmentSize = 128 << 10

  /// The window to ask for. The connection's limits may raise or lower it.
  var initialWindow: Int {
    switch self {
    case .usual: 0  // Raised to the connection's minimum.
    case .large: 8 << 20
    case .atMost(let bytes): bytes / 2
    case .unbounded(let window): window
    }
  }
}
