import ShellLanguage

/// Finds the parts of etch's own arguments that Bash would interpret, such as variables and expansions.
///
/// For example, `2>"$dir"/'a;b'` has the variable `dir`. Its ``unquoted`` text is `2>"""/"`, where the first three `"`
/// stand for the two double quotes and the variable, and the last one for `'a;b'`.
public struct BashText {
  /// The text outside quotes. A `"` replaces each double quote, single-quoted string, escape and expansion.
  public private(set) var unquoted: [UInt8] = []
  /// Each `$NAME` and `${NAME}`.
  public private(set) var variables: [(name: String, isQuoted: Bool)] = []
  /// The text of all other expansions, such as `$1` and `$'\n'`, except for a word's own ``Word/expansions``.
  public private(set) var expansions: [String] = []
  /// The characters that follow a backslash.
  public private(set) var escaped: Set<UInt8> = []
  /// False if the text ends within an expansion.
  public private(set) var isComplete = true

  private var rest: ArraySlice<UInt8>
  private var isQuoted: Bool

  /// Reads the words as they were typed.
  public init(_ words: ArraySlice<Word>) {
    self.init(words.typedText, isHereDocument: false, skipsOwn: words.contains { !$0.expansions.isEmpty })
  }

  public init(_ text: [UInt8], isHereDocument: Bool, skipsOwn: Bool = false) {
    rest = text[...]
    isQuoted = isHereDocument
    while let byte = rest.popFirst() {
      let start = rest.startIndex - 1
      var isExpansion = false
      switch byte {
      case UInt8(ascii: "\\"):
        if rest.starts(with: "\r\n".utf8) { rest.removeFirst() }
        guard let next = rest.popFirst() else { continue }
        escaped.insert(next)
        if next == UInt8(ascii: "\n") { continue }  // A line continuation leaves no placeholder.
      case UInt8(ascii: "'") where !isQuoted: rest = rest.drop { $0 != UInt8(ascii: "'") }.dropFirst()
      case UInt8(ascii: "\"") where !isHereDocument: isQuoted.toggle()
      case UInt8(ascii: "`"):
        skip(past: "`")
        isExpansion = true
      case UInt8(ascii: "$") where !isDollarLiteral:
        isExpansion = !readVariable()
        if skipsOwn, let end = ExpansionExtent.end(in: text[start...]) {
          rest = text[end...]
          isExpansion = false
        } else if isExpansion {
          skipExpansion()
        }
      default:
        if !isQuoted { unquoted.append(byte) }
        continue
      }
      if isExpansion { expansions.append(String(decoding: text[start..<rest.startIndex], as: UTF8.self)) }
      unquoted.append(UInt8(ascii: "\""))  // The placeholder for the quote, escape or expansion.
    }
  }

  /// True if Bash treats the `$` that was just read as an ordinary character.
  private var isDollarLiteral: Bool {
    guard let next = rest.first else { return true }
    if "'\"".utf8.contains(next) { return isQuoted }  // $'…' and $"…" are special only outside quotes.
    if rest.starts(with: "\\\n".utf8) { return false }  // A name may follow on the continued line.
    return next >= 0x80 || " \t\r\n/.,:;=+%^~)]}|&<>\\".utf8.contains(next)
  }

  private mutating func readVariable() -> Bool {
    guard let (name, end) = Word.variableName(in: rest) else { return false }
    // Reject a name that continues after a backslash and a newline, because `name` is only its first part.
    let isContinued = rest.first != UInt8(ascii: "{") && rest[end...].starts(with: "\\\n".utf8)
    if isContinued, let next = rest[end...].dropFirst(2).first, Word.isNameCharacter(next) { return false }
    variables.append((name, isQuoted))
    rest = rest[end...]
    return true
  }

  private mutating func skipExpansion() {
    switch rest.popFirst() {
    case UInt8(ascii: "("): skip(past: ")", nesting: "(")
    case UInt8(ascii: "{"): skip(past: "}", nesting: "{")
    case UInt8(ascii: "'"): skip(past: "'")
    case UInt8(ascii: "\""): skip(past: "\"")
    default: break
    }
  }

  private mutating func skip(past closing: Unicode.Scalar, nesting opening: Unicode.Scalar? = nil) {
    var depth = 1
    while depth > 0, let character = rest.popFirst().map({ Unicode.Scalar($0) }) {
      if character == "\\" { rest = rest.dropFirst() }
      if character == opening { depth += 1 }
      if character == closing { depth -= 1 }
    }
    if depth > 0 { isComplete = false }
  }

  /// True if the text has `{a,b}` or `{1..3}`. Other braces are ordinary characters.
  public var hasBraceExpansion: Bool {
    // One entry for each open brace: whether a `,` or `..` has followed it.
    var isListByDepth: [Bool] = []
    for (index, byte) in unquoted.enumerated() {
      if byte == UInt8(ascii: "{") { isListByDepth.append(false) }
      if byte == UInt8(ascii: "}"), let isList = isListByDepth.popLast(), isList { return true }
      if !isListByDepth.isEmpty, byte == UInt8(ascii: ",") || unquoted[index...].starts(with: "..".utf8) {
        isListByDepth[isListByDepth.count - 1] = true
      }
    }
    return false
  }
}
