import Documents

extension Secrets {
  /// The length from which a run of letters and digits may be a token, whatever their case.
  private static let shortestPlainToken = 20

  /// The kinds of characters in a run of those that a token may consist of.
  private struct Run {
    var length = 0
    var hasDigit = false
    var hasCapital = false
    var hasSmall = false

    var mayBeToken: Bool { length >= (hasDigit && hasCapital && hasSmall ? shortestToken : shortestPlainToken) }
  }

  /// True if all names and scalars in a document are plainly harmless.
  static func isPlainlyHarmless(_ document: Document) -> Bool {
    switch document.content {
    case .plain(let word): isPlainlyHarmless(Array(word.utf8))
    case .text(let bytes): isPlainlyHarmless(bytes)
    case .list(let items): items.allSatisfy(isPlainlyHarmless)
    case .map(let members): members.allSatisfy { isPlainlyHarmless($0.key) && isPlainlyHarmless($0.value) }
    }
  }

  /// True if one pass over a text shows that it has nothing that any rule looks for, so that it needn't be parsed.
  ///
  /// A secret needs a suspicious name, the `@` of a URL, or a run that looks generated. An escape or a byte outside
  /// ASCII could hide any of them.
  static func isPlainlyHarmless(_ text: [UInt8]) -> Bool {
    var run = Run()
    for byte in text {
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"): run.hasSmall = true
      case UInt8(ascii: "0")...UInt8(ascii: "9"): run.hasDigit = true
      case UInt8(ascii: "A")...UInt8(ascii: "Z"): run.hasCapital = true
      case UInt8(ascii: "+"), UInt8(ascii: "/"), UInt8(ascii: "_"), UInt8(ascii: "-"), UInt8(ascii: "!"),
        UInt8(ascii: "#")...UInt8(ascii: "&"), UInt8(ascii: "*"):
        break
      case UInt8(ascii: "@"), UInt8(ascii: "\\"), 0..<9, 0x7f...: return false
      default:
        run = Run()
        continue
      }
      run.length += 1
      if run.mayBeToken { return false }
    }
    return !text.starts(with: "k8s:".utf8) && !SecretName.maySuggestSecret(text[...])
  }
}
