import JSONSyntax

extension Document {
  /// The type and value of a document in YAML 1.1, as the Go programs around etcd read it.
  package enum Meaning: Equatable, Sendable {
    case null
    case bool(Bool)
    case integer(Int64)
    case real(Double)
    case text, list, map
  }

  package var meaning: Meaning {
    switch content {
    case .plain(let word): Meaning(of: word)
    case .text: .text
    case .list: .list
    case .map: .map
    }
  }
}

extension Document.Meaning {
  init(of word: String) {
    switch word {
    case "", "~", "null", "Null", "NULL": self = .null
    case "true", "True", "TRUE", "y", "Y", "yes", "Yes", "YES", "on", "On", "ON": self = .bool(true)
    case "false", "False", "FALSE", "n", "N", "no", "No", "NO", "off", "Off", "OFF": self = .bool(false)
    case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF": self = .real(.infinity)
    case "-.inf", "-.Inf", "-.INF": self = .real(-.infinity)
    case ".nan", ".NaN", ".NAN": self = .real(.nan)
    default: self = Self.number(word) ?? .text
    }
  }

  /// Quickly rules out common non-numbers that begin with a digit: UIDs, IP addresses, quantities and Base64.
  static func mayBeNumber(_ word: some Collection<UInt8>) -> Bool {
    guard let first = word.first, first.isDigit || "+-.".utf8.contains(first) else { return false }
    var isHexadecimal = false
    var dashCount = 0
    var pointCount = 0
    for byte in word {
      switch Unicode.Scalar(byte) {
      case "0"..."9", "+", "_", "b", "B", "e", "E", "o", "O": break
      case "-": dashCount += 1
      case ".": pointCount += 1
      case "x", "X": isHexadecimal = true
      default: if !isHexadecimal || byte.hexValue == nil { return false }
      }
    }
    return dashCount <= 2 && pointCount <= 1  // As in -1.5e-3.
  }

  private static func number(_ word: String) -> Self? {
    guard mayBeNumber(word.utf8) else { return nil }
    let word = word.filter { $0 != "_" }
    let sign = word.prefix(word.hasPrefix("-") || word.hasPrefix("+") ? 1 : 0)
    let digits = word.dropFirst(sign.count).lowercased()
    for (mark, radix) in [("0x", 16), ("0o", 8), ("0b", 2), ("0", 8), ("", 10)] where digits.hasPrefix(mark) {
      let rest = digits.dropFirst(mark.count)
      guard rest.utf8.first?.hexValue != nil else { continue }  // Int64 would accept the sign in `0x-1`.
      if let integer = Int64(sign + rest, radix: radix) { return .integer(integer) }
    }
    return digits.utf8.allSatisfy { $0.isDigit || ".e+-".utf8.contains($0) } ? Double(word).map(Self.real) : nil
  }
}
