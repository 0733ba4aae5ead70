import Platform

/// A time in the user's time zone, to the second.
package struct ClockTime: Sendable, Comparable {
  /// Seconds since 1970.
  package let seconds: Int

  package init(seconds: Int) { self.seconds = seconds }

  package static var now: ClockTime { ClockTime(seconds: time(nil)) }

  package static func < (one: ClockTime, other: ClockTime) -> Bool { one.seconds < other.seconds }
  package static func - (time: ClockTime, seconds: Int) -> ClockTime { ClockTime(seconds: time.seconds - seconds) }
  package static func - (later: ClockTime, earlier: ClockTime) -> Int { later.seconds - earlier.seconds }

  /// The most recent occurrence of a time of day: today if it has passed, otherwise yesterday.
  package static func last(hour: Int, minute: Int, second: Int, before now: ClockTime = .now) -> ClockTime {
    var parts = now.parts
    parts.tm_hour = Int32(hour)
    parts.tm_min = Int32(minute)
    parts.tm_sec = Int32(second)
    parts.tm_isdst = -1  // Let mktime determine whether daylight saving time applies.
    let today = ClockTime(seconds: mktime(&parts))
    if today <= now { return today }
    parts.tm_mday = now.parts.tm_mday - 1
    parts.tm_hour = Int32(hour)  // mktime may have shifted the hour for daylight saving time.
    parts.tm_isdst = -1
    return ClockTime(seconds: mktime(&parts))
  }

  private var parts: tm {
    var seconds = seconds
    var parts = tm()
    localtime_r(&seconds, &parts)
    return parts
  }
}

extension ClockTime: CustomStringConvertible {
  /// `15:24:07`, or `12-21 15:24:07` if it was on another day.
  package var description: String {
    let parts = parts
    let today = Self.now.parts
    func twoDigits(_ number: Int32) -> String { number < 10 ? "0\(number)" : "\(number)" }
    let time = [parts.tm_hour, parts.tm_min, parts.tm_sec].map(twoDigits).joined(separator: ":")
    if (parts.tm_year, parts.tm_yday) == (today.tm_year, today.tm_yday) { return time }
    return "\(twoDigits(parts.tm_mon + 1))-\(twoDigits(parts.tm_mday)) \(time)"
  }
}
