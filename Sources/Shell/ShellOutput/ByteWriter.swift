import Essentials

/// Collects output. Keys and values are bytes, so output is bytes, too.
public struct ByteWriter: Sendable {
  public private(set) var bytes: [UInt8] = []

  public init() {}

  var isEmpty: Bool { bytes.isEmpty }

  mutating func removeAll() { bytes.removeAll(keepingCapacity: true) }

  mutating func byte(_ byte: UInt8) { bytes.append(byte) }
  mutating func raw(_ data: Data) { data.withUnsafeBytes { bytes.append(contentsOf: $0) } }
  mutating func raw(_ more: [UInt8]) { bytes.append(contentsOf: more) }
  public mutating func text(_ text: String) {
    var text = text
    text.withUTF8 { bytes.append(contentsOf: $0) }
  }
  /// Like ``TerminalStyle/paint(_:_:)``, but without building a string.
  mutating func text(_ piece: Substring, painted sgr: String) {
    let isPainted = !piece.isEmpty && !sgr.isEmpty
    if isPainted { text(TerminalStyle.start(sgr)) }
    var piece = piece
    piece.withUTF8 { bytes.append(contentsOf: $0) }
    if isPainted { text(TerminalStyle.reset) }
  }
  public mutating func newline() { bytes.append(UInt8(ascii: "\n")) }
  mutating func line(_ text: String) {
    self.text(text)
    newline()
  }
  mutating func line(_ data: Data) {
    raw(data)
    newline()
  }

  mutating func number(_ number: Int64) {
    if number < 0 { return text(String(number)) }
    let start = bytes.count
    var rest = UInt64(number)
    repeat {
      bytes.append(UInt8(ascii: "0") + UInt8(rest % 10))
      rest /= 10
    } while rest > 0
    bytes.withUnsafeMutableBufferPointer { $0[start...].reverse() }
  }

  /// Writes a quoted string. Returns false and writes nothing if the quoting style cannot represent the bytes.
  @discardableResult
  public mutating func text(_ data: Data, in quotes: Quotes) -> Bool {
    data.withUnsafeBytes { quotes.write($0, to: &bytes) }
  }

  mutating func truncate(to count: Int) { bytes.removeLast(bytes.count - count) }
}

private let hexDigits = Array("0123456789abcdef".utf8)

extension ByteWriter {
  /// Writes every byte as `\x61` (etcdctl's `--hex`).
  public mutating func hexEscaped(_ data: Data) {
    for byte in data {
      self.byte(UInt8(ascii: "\\"))
      self.byte(UInt8(ascii: "x"))
      self.byte(hexDigits[Int(byte >> 4)])
      self.byte(hexDigits[Int(byte & 15)])
    }
  }

  /// Writes bytes as JSON: a base64 string.
  mutating func jsonBytes(_ data: Data) {
    byte(UInt8(ascii: "\""))
    text(data.base64EncodedString())
    byte(UInt8(ascii: "\""))
  }
}
