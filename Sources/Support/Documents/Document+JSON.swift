import GoText
import JSONSyntax

extension Document {
  /// Reads one JSON value.
  package init(json bytes: [UInt8]) throws(Flaw) {
    var scanner = JSONScanner(bytes[...])
    let value: JSONValue?
    do throws(JSONError) {
      value = try scanner.next()
    } catch {
      throw Flaw(error.message, at: Place(of: scanner.position, in: bytes))
    }
    if let more = bytes[scanner.position...].firstIndex(where: { !" \t\r\n".utf8.contains($0) }) {
      throw Flaw("more text follows the value", at: Place(of: more, in: bytes))
    }
    guard let value else { throw Flaw("there is no value") }
    try self.init(value)
  }

  private init(_ value: JSONValue) throws(Flaw) {
    switch value {
    case .null: self = .null
    case .bool(let truth): self = .plain("\(truth)")
    case .number(let digits): self = .plain(String(decoding: digits, as: UTF8.self))
    case .string(let escaped): self = .text(try Self.unescaped(escaped))
    case .array(let values): self = .list(try values.map { value throws(Flaw) in try Document(value) })
    case .object(let members):
      self = .map(try members.map { name, value throws(Flaw) in Member(try Self.unescaped(name), try Document(value)) })
    }
  }

  private static func unescaped(_ string: ArraySlice<UInt8>) throws(Flaw) -> ArraySlice<UInt8> {
    // An unpaired surrogate becomes an invalid byte, so that the validation rejects it.
    let text = string.unescaped(unpairedSurrogate: [0xff])
    guard text.allSatisfy(UTF8.isASCII) || String(validating: text, as: UTF8.self) != nil else {
      throw Flaw("a string is not valid Unicode")
    }
    return text
  }

  /// The document as JSON on one line. An unquoted YAML scalar becomes a string unless it is a valid JSON literal.
  ///
  /// - Parameter quote: encodes a string as a JSON literal.
  package func json(quote: (String) -> String = GoValue.readableJSON) throws(Flaw) -> String {
    var text: [UInt8] = []
    try appendJSON(to: &text, quote: quote)
    return String(decoding: text, as: UTF8.self)
  }

  private func appendJSON(to text: inout [UInt8], quote: (String) -> String) throws(Flaw) {
    func append(_ sign: Unicode.Scalar) { text.append(UInt8(ascii: sign)) }
    func append(string bytes: [UInt8]) throws(Flaw) {
      if bytes.allSatisfy(\.isNeverEscaped) {
        append("\"")
        text += bytes
        return append("\"")
      }
      guard let string = String(validating: bytes, as: UTF8.self) else {
        throw Flaw("JSON has no form for bytes that are not UTF-8", at: place)
      }
      text += quote(string).utf8
    }
    switch content {
    case .plain(let word):
      switch try? JSONScanner.singleValue(Array(word.utf8)[...]) {
      case .null?, .bool?, .number?: text += word.utf8
      default: text += quote(word).utf8
      }
    case .text(let bytes): try append(string: bytes)
    case .list(let items):
      append("[")
      for (index, item) in items.enumerated() {
        if index > 0 { append(",") }
        try item.appendJSON(to: &text, quote: quote)
      }
      append("]")
    case .map(let members):
      append("{")
      for (index, member) in members.enumerated() {
        if index > 0 { append(",") }
        try append(string: member.key)
        append(":")
        try member.value.appendJSON(to: &text, quote: quote)
      }
      append("}")
    }
  }
}

extension UInt8 {
  fileprivate var isNeverEscaped: Bool {
    switch Unicode.Scalar(self) {
    case "\"", "\\", "<", ">", "&": false
    case " "..."~": true
    default: false
    }
  }
}

extension Document.Place {
  /// The line and column of a byte offset in UTF-8 text.
  init(of offset: Int, in bytes: [UInt8]) {
    let before = bytes.prefix(offset)
    let newline = UInt8(ascii: "\n")
    let lineStart = before.lastIndex(of: newline).map { $0 + 1 } ?? 0
    let column = before[lineStart...].count { !UTF8.isContinuation($0) } + 1
    self.init(line: before.count { $0 == newline } + 1, column: column)
  }
}
