/// Formats durations for display.
public enum Timing {
  /// `812 µs`, `4.31 ms`, `2.07 s`
  public static func text(_ duration: Duration) -> String {
    let nanoseconds = duration.components.seconds * 1_000_000_000 + duration.components.attoseconds / 1_000_000_000
    switch nanoseconds {
    case ..<1_000_000: return "\(nanoseconds / 1_000) µs"
    case ..<1_000_000_000: return hundredths(nanoseconds / 10_000) + " ms"
    default: return hundredths(nanoseconds / 10_000_000) + " s"
    }
  }

  /// `12.204`
  public static func seconds(_ duration: Duration) -> String {
    let (seconds, attoseconds) = duration.components
    let milliseconds = attoseconds / 1_000_000_000_000_000
    // Adding 1000 and dropping the leading 1 pads the number to three digits.
    return "\(seconds)." + String(1000 + milliseconds).dropFirst()
  }

  private static func hundredths(_ value: Int64) -> String {
    let rest = String(value % 100)
    return "\(value / 100).\(rest.count == 1 ? "0" + rest : rest)"
  }
}
