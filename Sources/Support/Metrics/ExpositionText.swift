/// Writes metrics in the Prometheus text format, version 0.0.4:
///
///     # HELP etcd_server_has_leader Whether or not a leader exists. 1 is existence, 0 is not.
///     # TYPE etcd_server_has_leader gauge
///     etcd_server_has_leader 1
struct ExpositionText {
  private(set) var bytes: [UInt8] = []

  /// Writes the two comment lines of a metric, followed by its samples; nothing if there are no samples.
  mutating func family(_ name: String, help: String, kind: MetricKind, samples: (inout ExpositionText) -> Void) {
    let headerStart = bytes.count
    append("# HELP \(name) \(Self.escape(help, quotes: false))\n# TYPE \(name) \(kind.rawValue)\n")
    let headerEnd = bytes.count
    samples(&self)
    if bytes.count == headerEnd { bytes.removeSubrange(headerStart...) }
  }

  mutating func sample(_ name: String, _ labels: [Label], _ value: Double) {
    append(name)
    if !labels.isEmpty {
      append("{")
      for (index, label) in labels.enumerated() {
        if index > 0 { append(",") }
        append("\(label.name)=\"\(Self.escape(label.value, quotes: true))\"")
      }
      append("}")
    }
    append(" \(Self.number(value))\n")
  }

  mutating func histogram(_ name: String, _ labels: [Label], _ histogram: Histogram) {
    let counts = histogram.cumulativeCounts
    for (bound, count) in zip(histogram.bounds + [.infinity], counts) {
      sample(name + "_bucket", labels + [Label("le", Self.number(bound))], Double(count))
    }
    sample(name + "_sum", labels, histogram.sum)
    sample(name + "_count", labels, Double(counts.last!))
  }

  private mutating func append(_ text: String) {
    bytes.append(contentsOf: text.utf8)
  }

  private static func escape(_ text: String, quotes: Bool) -> String {
    var escaped = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\\": escaped += "\\\\"
      case "\n": escaped += "\\n"
      case "\"" where quotes: escaped += "\\\""
      default: escaped.unicodeScalars.append(scalar)
      }
    }
    return escaped
  }

  /// Formats a number like Go, so that buckets have the same names as etcd's: the shortest exact digits, with an
  /// exponent below 10⁻⁴ and from 10⁶ on.
  ///
  ///     0.001   1   819200   1.048576e+06   2.147483648e+09   5.7815e-05   +Inf
  static func number(_ value: Double) -> String {
    if value.isNaN { return "NaN" }
    if value.isInfinite { return value < 0 ? "-Inf" : "+Inf" }
    if value == 0 { return "0" }
    let (digits, exponent) = shortestDigits(value.magnitude)
    let sign = value < 0 ? "-" : ""
    if exponent < -4 || exponent >= 6 {
      let fraction = digits.count > 1 ? "." + digits.dropFirst() : ""
      let exponentSign = exponent < 0 ? "-" : "+"
      let padding = exponent.magnitude < 10 ? "0" : ""
      return "\(sign)\(digits.prefix(1))\(fraction)e\(exponentSign)\(padding)\(exponent.magnitude)"
    }
    if exponent < 0 {
      return "\(sign)0." + String(repeating: "0", count: -exponent - 1) + digits
    }
    let whole = digits.prefix(exponent + 1) + String(repeating: "0", count: max(0, exponent + 1 - digits.count))
    let fraction = digits.dropFirst(exponent + 1)
    return sign + whole + (fraction.isEmpty ? "" : "." + fraction)
  }

  /// The digits of a positive number without leading and trailing zeros, and the power of ten of the first one: "12"
  /// and -3 for 0.0012.
  private static func shortestDigits(_ value: Double) -> (digits: String, exponent: Int) {
    let parts = value.description.split(separator: "e")  // "1.5e-05", "1048576.0"
    let mantissa = parts[0]
    let exponent = parts.count > 1 ? Int(parts[1])! : 0
    let integerDigitCount = mantissa.prefix { $0 != "." }.count
    let allDigits = mantissa.filter { $0 != "." }
    let leadingZeroCount = allDigits.prefix { $0 == "0" }.count
    var digits = String(allDigits.dropFirst(leadingZeroCount))
    while digits.last == "0" { digits.removeLast() }
    return (digits, exponent + integerDigitCount - 1 - leadingZeroCount)
  }
}
