import GoText

/// Writes bytes so that the shell reads them back as the same word.
public enum Quoting {
  /// The word as a user would type it: bare if nothing in it needs a quote, in single quotes if it is printable text,
  /// and as `$'…'` if it has control characters or is not UTF-8.
  ///
  /// - Parameter always: quotes the word even if it needs no quotes.
  public static func quoted(_ bytes: some Collection<UInt8>, always: Bool = false) -> String {
    guard let text = String(validating: bytes, as: UTF8.self), isPrintable(text) else {
      return "$'" + escaped(bytes) + "'"
    }
    if text.isEmpty { return "''" }
    let looksLikeSyntax =
      text == "&" || text.utf8.first == UInt8(ascii: "#") || text.hasPrefix("<<") || opensJSON(text)
      || Typography.lookalike(in: text.utf8) != nil
    if !always, !looksLikeSyntax, !text.utf8.contains(where: { special.contains($0) }) { return text }
    return text.contains("'") ? doubleQuoted(text, escaping: "\"\\$") : "'\(text)'"
  }

  /// Quotes a word, but keeps its variables outside single quotes, so that they expand when the result is parsed.
  public static func quoted(_ word: Word) -> String {
    // Other quotes would change the meaning of these words.
    if let source = word.quotedSource, word.isAssignment || !word.expansions.isEmpty {
      return String(decoding: source, as: UTF8.self)
    }
    if word.variableParts.isEmpty { return quoted(word.bytes) }
    if word.origin == .bare { return word.text }
    var result = ""
    var position = 0
    for part in word.variableParts {
      if position < part.lowerBound { result += quoted(word.bytes[position..<part.lowerBound]) }
      result += doubleQuoted(String(decoding: word.bytes[part], as: UTF8.self), escaping: "\"\\")
      position = part.upperBound
    }
    return position < word.bytes.count ? result + quoted(word.bytes[position...]) : result
  }

  private static func doubleQuoted(_ text: String, escaping special: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      if special.unicodeScalars.contains(scalar) { result.append("\\") }
      result.unicodeScalars.append(scalar)
    }
    return result + "\""
  }

  /// Quotes a positional argument for a suggested command. Puts `--` before an argument that looks like a flag.
  public static func argument(_ bytes: some Collection<UInt8>) -> String {
    (bytes.first == UInt8(ascii: "-") ? "-- " : "") + quoted(bytes)
  }

  /// The word for an error message: unprintable characters escaped, cut after 64 characters.
  public static func shown(_ bytes: [UInt8]) -> String {
    let limit = 64
    if bytes.count <= limit, bytes.allSatisfy({ (0x20..<0x7f).contains($0) }) {
      return String(decoding: bytes, as: UTF8.self)
    }
    var text = ""
    var shownCount = 0
    if String(validating: bytes, as: UTF8.self) != nil {
      let head = String(decoding: bytes.prefix(limit * 4), as: UTF8.self)  // A scalar takes up to four bytes.
      let start = String(String.UnicodeScalarView(head.unicodeScalars.prefix(limit)))
      let isPrintableAsWhole = isPrintable(start)  // Testing whole characters keeps the joiners in emoji unescaped.
      for scalar in start.unicodeScalars {
        text += isPrintableAsWhole || scalar.isPrintable ? String(scalar) : escaped(String(scalar).utf8)
      }
      shownCount = start.utf8.count
    } else {
      shownCount = min(limit, bytes.count)
      text = escaped(bytes.prefix(limit))
    }
    return shownCount < bytes.count ? text + "… (\(bytes.count) bytes)" : text
  }

  /// Bytes for a person to read and paste back: unchanged if all of them are printable, otherwise as one `$'…'` word.
  ///
  /// - Parameter keepsLines: counts newlines and tabs as printable, because a value is often a whole file.
  public static func pastable(_ bytes: some Collection<UInt8>, keepsLines: Bool = false) -> String {
    if let text = String(validating: bytes, as: UTF8.self), isPrintable(text, keepsLines: keepsLines) { return text }
    return "$'\(escaped(bytes))'"
  }

  /// True if nothing in the text is invisible, or would disturb a terminal. Emoji may be joined, as in 👩‍🚀.
  public static func isPrintable(_ text: String, keepsLines: Bool = false) -> Bool {
    func isPlain(_ scalar: Unicode.Scalar) -> Bool {
      scalar.isPrintable || (keepsLines && (scalar == "\n" || scalar == "\t"))
    }
    if text.unicodeScalars.allSatisfy(isPlain) { return true }
    return text.allSatisfy { character in
      character.unicodeScalars.allSatisfy { isPlain($0) || ($0.isJoiner && character.usesJoiners) }
    }
  }

  /// The part between the quotes of `$'…'`.
  static func escaped(_ bytes: some Sequence<UInt8>) -> String {
    var result = ""
    for piece in UTF8Pieces(bytes) {
      switch piece {
      case .invalid(let byte): result += "\\x" + byte.hexadecimal(digits: 2)
      case .scalar("\\"): result += "\\\\"
      case .scalar("'"): result += "\\'"
      case .scalar("\n"): result += "\\n"
      case .scalar("\t"): result += "\\t"
      case .scalar("\r"): result += "\\r"
      case .scalar(let scalar) where scalar.isPrintable: result.unicodeScalars.append(scalar)
      case .scalar(let scalar): for byte in String(scalar).utf8 { result += "\\x" + byte.hexadecimal(digits: 2) }
      }
    }
    return result
  }

  /// True if the text begins with a bracket that it doesn't close: what follows might be taken for the rest of JSON.
  private static func opensJSON(_ text: String) -> Bool {
    JSONExtent.begins(with: text.utf8.first) && JSONExtent.closing(in: Array(text.utf8), from: 0) == nil
  }

  /// The characters that end or change a word without quotes.
  private static let special: Set<UInt8> = Set(" '\"\\$`".utf8)
}

extension Unicode.Scalar {
  /// True for the zero-width joiner and non-joiner, and for the tags in the flags of England, Scotland and Wales.
  fileprivate var isJoiner: Bool { value == 0x200c || value == 0x200d || (0xe0020...0xe007f).contains(value) }
}

extension Character {
  /// True for emoji, and for letters of the Arabic and Indic scripts: joiners change how these look.
  fileprivate var usesJoiners: Bool {
    guard let first = unicodeScalars.first, !first.isASCII else { return false }
    return first.properties.isEmoji || (0x600...0xdff).contains(first.value)
  }
}
