import Platform

/// The Kubernetes protobuf messages that have a custom JSON representation.
enum SpecialForm {
  case time, microTime, quantity, intOrString
  /// A list of texts.
  case strings
  /// JSON within a field of bytes.
  case embedded

  init?(_ type: String) {
    switch type {
    case "meta.v1.Time": self = .time
    case "meta.v1.MicroTime": self = .microTime
    case "resource.Quantity": self = .quantity
    case "intstr.IntOrString": self = .intOrString
    case "meta.v1.FieldsV1", "runtime.RawExtension": self = .embedded
    case _ where type.hasSuffix(".ExtraValue"): self = .strings
    default: return nil
    }
  }
}

/// A Unix timestamp, which Kubernetes writes in JSON as RFC 3339.
struct KubernetesTime {
  /// The years 1000 to 9999, in seconds since 1970.
  private static let fourDigitYears: Range<Int64> = -30_610_224_000..<253_402_300_800

  var seconds: Int64
  var nanoseconds: Int64

  /// Formats the time as RFC 3339. Returns nil if the year doesn't have four digits.
  func text(withMicroseconds: Bool) -> [UInt8]? {
    guard Self.fourDigitYears.contains(seconds), (0..<1_000_000_000).contains(nanoseconds) else { return nil }
    // Foundation's calendar is not used: it is several times slower, and differs from Go's for dates before 1582.
    var time = time_t(seconds)
    var parts = tm()
    gmtime_r(&time, &parts)
    var text = Array((withMicroseconds ? "0000-00-00T00:00:00.000000Z" : "0000-00-00T00:00:00Z").utf8)
    func write(_ number: Int32, at digits: Range<Int>) {
      var rest = number
      for position in digits.reversed() {
        text[position] += UInt8(rest % 10)  // Adds the digit to the template's "0".
        rest /= 10
      }
    }
    write(parts.tm_year + 1900, at: 0..<4)
    write(parts.tm_mon + 1, at: 5..<7)
    write(parts.tm_mday, at: 8..<10)
    write(parts.tm_hour, at: 11..<13)
    write(parts.tm_min, at: 14..<16)
    write(parts.tm_sec, at: 17..<19)
    if withMicroseconds { write(Int32(nanoseconds / 1000), at: 20..<26) }
    return text
  }
}

extension KubernetesTime {
  init?(_ text: String) {
    let format = /([-0-9T:]{19})(?:\.([0-9]{1,9}))?(?:Z|([-+])([01][0-9]):([0-5][0-9]))/
    guard let match = text.wholeMatch(of: format) else { return nil }
    let (_, dateAndTime, fraction, offsetSign, offsetHours, offsetMinutes) = match.output
    let numbers = dateAndTime.split { !$0.isNumber }.compactMap { Int16($0) }.map(Int32.init)
    guard numbers.count == 6 else { return nil }
    var date = tm()
    date.tm_year = numbers[0] - 1900
    date.tm_mon = numbers[1] - 1
    date.tm_mday = numbers[2]
    date.tm_hour = numbers[3]
    date.tm_min = numbers[4]
    date.tm_sec = numbers[5]
    let local = KubernetesTime(seconds: Int64(timegm(&date)), nanoseconds: 0)
    // Check by formatting the date again, because `timegm` accepts invalid dates such as the 30th of February.
    guard local.text(withMicroseconds: false) == Array("\(dateAndTime)Z".utf8) else { return nil }
    let offset = (offsetHours.flatMap { Int64($0) } ?? 0) * 3600 + (offsetMinutes.flatMap { Int64($0) } ?? 0) * 60
    self.init(
      seconds: local.seconds + (offsetSign == "-" ? offset : -offset),
      nanoseconds: Int64(((fraction ?? "") + "000000000").prefix(9)) ?? 0)
  }
}
