import GoText

/// Parses a sequence of JSON values as strictly as Go's `json.Decoder`, with the same error messages.
///
///     {"key":"Zm9v"} {"key":tru}
///     ^ next()      ^ next(): invalid character '}' in literal true (expecting 'e')
package struct JSONScanner {
  private let bytes: ArraySlice<UInt8>
  /// The index of the next byte; after an error, the index of the invalid byte.
  package private(set) var position: Int
  private let endOfInput: JSONError
  /// See ``resemblesJSON(_:)``.
  private var isLenient = false
  /// The maximum nesting depth. Go allows 10,000, but this is enough for the most deeply nested valid transaction.
  private static let maxDepth = 1000

  /// Creates a scanner for a stream of values.
  package init(_ bytes: ArraySlice<UInt8>) {
    self.init(bytes, endOfInput: JSONError("unexpected EOF"))
  }

  private init(_ bytes: ArraySlice<UInt8>, endOfInput: JSONError) {
    self.bytes = bytes
    self.position = bytes.startIndex
    self.endOfInput = endOfInput
  }

  /// Parses bytes that contain exactly one value.
  package static func singleValue(_ bytes: ArraySlice<UInt8>) throws(JSONError) -> JSONValue {
    var scanner = JSONScanner(bytes, endOfInput: JSONError("unexpected end of JSON input"))
    let value = try scanner.value(depth: 0)
    if let byte = scanner.peekPastSpace() { throw Self.unexpected(byte, "after top-level value") }
    return value
  }

  /// Whether the bytes are a single JSON value, allowing for minor mistakes: a trailing comma, a number such as
  /// `10.0.0.1`, or a string with a tab or an unknown escape.
  package static func resemblesJSON(_ bytes: ArraySlice<UInt8>) -> Bool {
    var scanner = JSONScanner(bytes)
    scanner.isLenient = true
    return (try? scanner.value(depth: 0)) != nil && scanner.peekPastSpace() == nil
  }

  /// The next value; nil at the end.
  package mutating func next() throws(JSONError) -> JSONValue? {
    if peekPastSpace() == nil { return nil }
    return try value(depth: 0)
  }

  private mutating func value(depth: Int) throws(JSONError) -> JSONValue {
    if depth > Self.maxDepth { throw JSONError("exceeded max depth") }
    guard let byte = peekPastSpace() else { throw endOfInput }
    switch byte {
    case UInt8(ascii: "{"): return try object(depth: depth)
    case UInt8(ascii: "["): return try array(depth: depth)
    case UInt8(ascii: "\""): return .string(try string())
    case UInt8(ascii: "t"): return try literal("true", .bool(true))
    case UInt8(ascii: "f"): return try literal("false", .bool(false))
    case UInt8(ascii: "n"): return try literal("null", .null)
    case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"): return .number(try number())
    default: throw Self.unexpected(byte, "looking for beginning of value")
    }
  }

  private mutating func object(depth: Int) throws(JSONError) -> JSONValue {
    position += 1
    var members: [JSONValue.Member] = []
    while true {
      guard let byte = peekPastSpace() else { throw endOfInput }
      if byte == UInt8(ascii: "}") && (members.isEmpty || isLenient) { break }
      if byte != UInt8(ascii: "\"") { throw Self.unexpected(byte, "looking for beginning of object key string") }
      let name = try string()
      try expect(":", "after object key")
      members.append((name, try value(depth: depth + 1)))
      guard let byte = peekPastSpace() else { throw endOfInput }
      if byte == UInt8(ascii: "}") { break }
      try expect(",", "after object key:value pair")
    }
    position += 1
    return .object(members)
  }

  private mutating func array(depth: Int) throws(JSONError) -> JSONValue {
    position += 1
    var elements: [JSONValue] = []
    while true {
      guard let byte = peekPastSpace() else { throw endOfInput }
      if byte == UInt8(ascii: "]") && (elements.isEmpty || isLenient) { break }
      elements.append(try value(depth: depth + 1))
      guard let byte = peekPastSpace() else { throw endOfInput }
      if byte == UInt8(ascii: "]") { break }
      try expect(",", "after array element")
    }
    position += 1
    return .array(elements)
  }

  private mutating func string() throws(JSONError) -> ArraySlice<UInt8> {
    position += 1
    let begin = position
    while let byte = peek() {
      switch byte {
      case UInt8(ascii: "\""):
        position += 1
        return bytes[begin..<position - 1]
      case UInt8(ascii: "\\"):
        position += 1
        try escape()
      case ..<0x20 where !isLenient: throw Self.unexpected(byte, "in string literal")
      default: position += 1
      }
    }
    throw endOfInput
  }

  private mutating func escape() throws(JSONError) {
    guard let byte = peek() else { throw endOfInput }
    guard isLenient || "\"\\/bfnrtu".utf8.contains(byte) else { throw Self.unexpected(byte, "in string escape code") }
    position += 1
    if isLenient || byte != UInt8(ascii: "u") { return }
    for _ in 0..<4 {
      guard let digit = peek() else { throw endOfInput }
      guard digit.hexValue != nil else { throw Self.unexpected(digit, "in \\u hexadecimal character escape") }
      position += 1
    }
  }

  private mutating func number() throws(JSONError) -> ArraySlice<UInt8> {
    let begin = position
    if isLenient {
      while let byte = peek(), byte.isDigit || "+-.eE".utf8.contains(byte) { position += 1 }
      return bytes[begin..<position]
    }
    if peek() == UInt8(ascii: "-") { position += 1 }
    if peek() == UInt8(ascii: "0") {
      position += 1
    } else {
      try digits("in numeric literal")
    }
    if peek() == UInt8(ascii: ".") {
      position += 1
      try digits("after decimal point in numeric literal")
    }
    if peek() == UInt8(ascii: "e") || peek() == UInt8(ascii: "E") {
      position += 1
      if peek() == UInt8(ascii: "+") || peek() == UInt8(ascii: "-") { position += 1 }
      try digits("in exponent of numeric literal")
    }
    return bytes[begin..<position]
  }

  private mutating func digits(_ context: String) throws(JSONError) {
    guard let byte = peek() else { throw endOfInput }
    guard byte.isDigit else { throw Self.unexpected(byte, context) }
    while let byte = peek(), byte.isDigit { position += 1 }
  }

  private mutating func literal(_ word: String, _ value: JSONValue) throws(JSONError) -> JSONValue {
    for expected in word.utf8 {
      guard let byte = peek() else { throw endOfInput }
      if byte != expected {
        throw Self.unexpected(byte, "in literal \(word) (expecting '\(Character(Unicode.Scalar(expected)))')")
      }
      position += 1
    }
    return value
  }

  private mutating func expect(_ wanted: Unicode.Scalar, _ context: String) throws(JSONError) {
    guard let byte = peekPastSpace() else { throw endOfInput }
    if byte != UInt8(ascii: wanted) { throw Self.unexpected(byte, context) }
    position += 1
  }

  private func peek() -> UInt8? {
    position < bytes.endIndex ? bytes[position] : nil
  }

  private mutating func peekPastSpace() -> UInt8? {
    while let byte = peek() {
      guard byte == 0x20 || byte == 0x0a || byte == 0x0d || byte == 0x09 else { return byte }
      position += 1
    }
    return nil
  }

  private static func unexpected(_ byte: UInt8, _ context: String) -> JSONError {
    JSONError("invalid character \(GoValue.quoted(Unicode.Scalar(byte))) \(context)")
  }
}

extension UInt8 {
  package var isDigit: Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self) }

  package var hexValue: UInt32? {
    switch self {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): UInt32(self - UInt8(ascii: "0"))
    case UInt8(ascii: "a")...UInt8(ascii: "f"): UInt32(self - UInt8(ascii: "a") + 10)
    case UInt8(ascii: "A")...UInt8(ascii: "F"): UInt32(self - UInt8(ascii: "A") + 10)
    default: nil
    }
  }
}
