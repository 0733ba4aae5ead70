extension Secrets {
  /// The length from which a run of letters and digits may be a token, whatever their case.
  private static let shortestPlainToken = 20

  /// True if one pass over a text shows that it has nothing that any rule looks for, so that it needn't be parsed.
  ///
  /// A secret needs a suspicious name, the `@` of a URL, or a run that looks generated. An escape or a byte outside
  /// ASCII could hide any of them.
  static func isPlainlyHarmless(_ text: [UInt8]) -> Bool {
    var runLength = 0
    var (hasDigit, hasCapital, hasSmall) = (false, false, false)
    for byte in text {
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"): hasSmall = true
      case UInt8(ascii: "0")...UInt8(ascii: "9"): hasDigit = true
      case UInt8(ascii: "A")...UInt8(ascii: "Z"): hasCapital = true
      case UInt8(ascii: "+"), UInt8(ascii: "/"), UInt8(ascii: "_"), UInt8(ascii: "-"), UInt8(ascii: "!"),
        UInt8(ascii: "#")...UInt8(ascii: "&"), UInt8(ascii: "*"):
        break
      case UInt8(ascii: "@"), UInt8(ascii: "\\"), 0..<9, 0x7f...: return false
      default:
        runLength = 0
        (hasDigit, hasCapital, hasSmall) = (false, false, false)
        continue
      }
      runLength += 1
      let isMixed = hasDigit && hasCapital && hasSmall
      if runLength >= (isMixed ? shortestToken : shortestPlainToken) { return false }
    }
    return !text.starts(with: "k8s:".utf8) && !SecretName.maySuggestSecret(text[...])
  }
}
