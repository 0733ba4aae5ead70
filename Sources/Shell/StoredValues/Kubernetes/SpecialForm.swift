import Essentials

/// The messages whose form in JSON doesn't follow from their fields.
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

/// A time since 1970, which JSON has in the form of RFC 3339.
struct KubernetesTime {
  /// The years 1000 to 9999, in seconds since 1970.
  private static let fourDigitYears: Range<Int64> = -30_610_224_000..<253_402_300_800

  var seconds: Int64
  var nanoseconds: Int64

  /// Nil if the year has more or fewer than four digits.
  func text(withMicroseconds: Bool) -> String? {
    guard Self.fourDigitYears.contains(seconds), (0..<1_000_000_000).contains(nanoseconds) else {
      return nil
    }
    let text = Date(timeIntervalSince1970: Double(seconds)).formatted(.iso8601)
    return withMicroseconds ? "\(text.dropLast()).\(String(1_000_000 + nanoseconds / 1000).dropFirst())Z" : text
  }
}

extension KubernetesTime {
  init?(_ text: String) {
    guard let parts = text.wholeMatch(of: /([-0-9T:]{19})(?:\.([0-9]{1,9}))?(?:Z|([-+])([01][0-9]):([0-5][0-9]))/),
      let date = try? Date("\(parts.1)Z", strategy: .iso8601),
      // The parser also takes the 30th of February.
      date.formatted(.iso8601) == "\(parts.1)Z"
    else { return nil }
    let offset = (parts.4.flatMap { Int64($0) } ?? 0) * 3600 + (parts.5.flatMap { Int64($0) } ?? 0) * 60
    self.init(
      seconds: Int64(date.timeIntervalSince1970) + (parts.3 == "-" ? offset : -offset),
      nanoseconds: Int64(((parts.2 ?? "") + "000000000").prefix(9)) ?? 0)
  }
}
