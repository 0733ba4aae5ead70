import JSONSyntax

/// A scalar, with the simplest style of YAML that can hold it.
struct YAMLScalar {
  enum Style { case plain, singleQuoted, doubleQuoted, literal, binary }

  /// The scalar's bytes. They are borrowed, because reference counting would slow down the writer noticeably.
  let bytes: UnsafeBufferPointer<UInt8>
  private(set) var style = Style.plain
  private var hasLineBreak = false

  /// Whether the scalar can be a key without the `?` indicator: a single line of at most 128 bytes.
  var isSimpleKey: Bool {
    let base64Length = (bytes.count + 2) / 3 * 4
    let length = style == .binary ? "!!binary".utf8.count + base64Length : bytes.count
    return !hasLineBreak && length <= 128
  }

  /// Creates a scalar that a parser may read as any type. For example, `8080` stays unquoted and is read as a number.
  init(word: UnsafeBufferPointer<UInt8>) {
    bytes = word
    chooseStyle(isText: false)
  }

  /// Creates a scalar that a parser must read as a string.
  init(text: UnsafeBufferPointer<UInt8>) {
    bytes = text
    chooseStyle(isText: true)
    if style != .binary, looksLikeOtherType { style = .doubleQuoted }
  }

  /// Creates the key of a map. An invisible character at its edge gets quotes, which show that it is intended.
  init(key: UnsafeBufferPointer<UInt8>) {
    self.init(text: key)
    if style == .plain || style == .singleQuoted, TextFile.invisibleEdge(of: key) != nil { style = .doubleQuoted }
  }

  private mutating func chooseStyle(isText: Bool) {
    if hasIndicatorAtEdge { style = .singleQuoted }
    // Fast path if all bytes are in 0x21..<0x7f. Unlike `allSatisfy`, this form can be vectorised by the compiler.
    let isVisibleASCII = bytes.reduce(0, { max($0, $1 &- 0x21) }) < 0x7f - 0x21
    if isVisibleASCII { return }
    guard let text = String(validating: bytes, as: UTF8.self) else {
      style = .binary
      return
    }
    var needsEscapes = false
    var previous: Unicode.Scalar = "\0"
    for scalar in text.unicodeScalars {
      if !scalar.isYAMLPrintable { needsEscapes = true }
      if scalar.isYAMLBreak {
        hasLineBreak = true
        // Escape a space before a break, and in strings any break but LF. Editors and parsers disagree on both.
        if previous == " " || (isText && scalar != "\n") { needsEscapes = true }
      }
      if !isText, previous.isYAMLBreak, scalar == " " { needsEscapes = true }  // Single quotes would lose the space.
      let looksLikeKeyOrComment = (previous == ":" && scalar == " ") || (previous == " " && scalar == "#")
      if looksLikeKeyOrComment { style = .singleQuoted }
      previous = scalar
    }
    if hasLineBreak { style = isText ? .literal : .singleQuoted }
    // A literal block may lose leading or trailing blank lines, or a final space, so use escapes for those too.
    let newline = UInt8(ascii: "\n")
    let endsWithSpace = previous == " "
    if style == .literal, bytes.first == newline || bytes.suffix(2) == [newline, newline] || endsWithSpace {
      needsEscapes = true
    }
    if needsEscapes { style = .doubleQuoted }
  }

  /// Whether the scalar begins or ends with a space or with YAML syntax, so that it needs quotes.
  private var hasIndicatorAtEdge: Bool {
    guard let first = bytes.first else { return false }
    if bytes.last == UInt8(ascii: " ") || bytes.last == UInt8(ascii: ":") { return true }
    switch Unicode.Scalar(first) {
    case " ", "#", ",", "[", "]", "{", "}", "&", "*", "!", "|", ">", "'", "\"", "%", "@", "`": return true
    case "-", "?": return bytes.count == 1 || bytes[1] == UInt8(ascii: " ") || bytes.starts(with: "---".utf8)
    case ".": return bytes.starts(with: "...".utf8)
    default: return false
    }
  }

  /// Whether a YAML parser might read the unquoted text as something other than a string. This includes types that
  /// only other parsers support: dates (2024-01-02), base-60 numbers (12:30) and big integers.
  private var looksLikeOtherType: Bool {
    guard let first = bytes.first.map(Unicode.Scalar.init) else { return true }
    switch first {
    case "0"..."9", "+", "-", ".", ":", "_":
      let rest = bytes.dropFirst(first == "-" || first == "+" ? 1 : 0)
      let isDate = rest.prefix(4).allSatisfy(\.isDigit) && rest.dropFirst(4).first == UInt8(ascii: "-")
      let isBase60 = rest.allSatisfy { $0.isDigit || ":._".utf8.contains($0) } && rest.contains(UInt8(ascii: ":"))
      if isDate || isBase60 || bytes.allSatisfy(\.isDigit) || rest.starts(with: "0x".utf8) { return true }
      let mayBeInfinityOrNaN = rest.count == ".inf".utf8.count && rest.first == UInt8(ascii: ".")
      if !mayBeInfinityOrNaN, !Document.Meaning.mayBeNumber(bytes) { return false }
    case "<", "=": return bytes.elementsEqual("<<".utf8) || bytes.elementsEqual("=".utf8)
    // These letters can start null or a Boolean. Testing for m and p quickly excludes the common `name` and `type`.
    case "~", "n", "N", "t", "T", "f", "F", "y", "Y", "o", "O":
      if bytes.count > "false".utf8.count || bytes.contains(UInt8(ascii: "m")) || bytes.contains(UInt8(ascii: "p")) {
        return false
      }
    default: return false
    }
    return Document.Meaning(of: String(decoding: bytes, as: UTF8.self)) != .text
  }
}

extension Unicode.Scalar {
  var isYAMLBreak: Bool { self == "\n" || self == "\r" || value == 0x85 || value == 0x2028 || value == 0x2029 }

  var isYAMLPrintable: Bool {
    switch value {
    case 0x0a, 0x20...0x7e, 0xa0..<0xfeff, 0xff00...0xfffd: true
    default: false
    }
  }
}
