import Essentials
import Platform

/// How far a server's clock is ahead of this machine's, according to the `Date` header of an HTTP response.
struct ServerClock: Sendable {
  private static let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]

  /// The possible offsets in seconds. The header has only whole seconds, and is written at any time during the request.
  var offset: ClosedRange<Double>

  /// - Parameter header: such as `Tue, 29 Dec 2026 01:10:35 GMT`.
  init?(header: String, sent: Date, received: Date) {
    let fields = header.split { $0 == " " || $0 == ":" }.map(String.init)
    let numbers = fields.compactMap { UInt16($0) }.map { Int32($0) }
    guard sent <= received, fields.count == 8, numbers.count == 5, let month = Self.months.firstIndex(of: fields[2])
    else { return nil }
    var parts = tm()
    parts.tm_mday = numbers[0]
    parts.tm_mon = Int32(month)
    parts.tm_year = numbers[1] - 1900
    parts.tm_hour = numbers[2]
    parts.tm_min = numbers[3]
    parts.tm_sec = numbers[4]
    let seconds = Double(timegm(&parts))
    offset = (seconds - received.timeIntervalSince1970)...(seconds + 1 - sent.timeIntervalSince1970)
  }
}
