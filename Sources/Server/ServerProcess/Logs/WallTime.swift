import Platform

/// A time of the system clock, in milliseconds.
struct WallTime {
  /// Milliseconds since 1970.
  var milliseconds: Int64

  static var now: WallTime {
    var time = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return WallTime(milliseconds: Int64(time.tv_sec) * 1000 + Int64(time.tv_nsec) / 1_000_000)
  }

  /// The time in the local time zone, such as `2021-11-24T16:07:19.123Z` or `2021-11-24T17:07:19.123+0100`.
  var text: String {
    let parts = parts(isLocal: true)
    let minutes = Int32(parts.tm_gmtoff / 60)
    let sign = minutes < 0 ? "-" : "+"
    let zone = minutes == 0 ? "Z" : sign + twoDigits(abs(minutes) / 60) + twoDigits(abs(minutes) % 60)
    return text(parts, separator: ":") + zone
  }

  /// The time in the name of a rotated log: `2021-11-24T16-07-19.123`.
  func inFileName(isLocal: Bool) -> String { text(parts(isLocal: isLocal), separator: "-") }

  private func parts(isLocal: Bool) -> tm {
    var seconds = time_t(milliseconds / 1000)
    var parts = tm()
    if isLocal { localtime_r(&seconds, &parts) } else { gmtime_r(&seconds, &parts) }
    return parts
  }

  private func text(_ parts: tm, separator: String) -> String {
    let date = "\(parts.tm_year + 1900)-\(twoDigits(parts.tm_mon + 1))-\(twoDigits(parts.tm_mday))"
    let clock = [parts.tm_hour, parts.tm_min, parts.tm_sec].map(twoDigits).joined(separator: separator)
    let zeroPaddedMilliseconds = String(1000 + milliseconds % 1000).dropFirst()
    return "\(date)T\(clock).\(zeroPaddedMilliseconds)"
  }

  private func twoDigits(_ number: Int32) -> String { number < 10 ? "0\(number)" : "\(number)" }
}
