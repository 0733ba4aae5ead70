import Documents
import Essentials
import EtcdAPI
import Platform
import ShellLanguage

/// A fast parser for a line exactly as `export` writes it. ``KeyRecords`` parses all other lines, and reports errors.
///
///     {"key":"/a","value":"1","create_revision":2,"mod_revision":7,"version":3,"lease":"694d77aa9e38260f"}
struct ExportedLine {
  /// The bytes of a JSON string. A `plain` string points into the line's buffer, and must not outlive it.
  enum Text {
    case plain(UnsafeRawBufferPointer)
    case decoded([UInt8])

    func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
      switch self {
      case .plain(let bytes): body(bytes)
      case .decoded(let bytes): bytes.withUnsafeBytes(body)
      }
    }

    fileprivate var decodedBase64: Text? { withBytes { Data(base64Encoded: Data($0)) }.map { .decoded(Array($0)) } }
  }

  let key: Text
  private let value: Text
  private(set) var lease: Int64 = 0

  /// - Parameter needsRevisions: true to reject a line without revision fields, whose strings might be Base64.
  init?(_ bytes: UnsafeRawBufferPointer, needsRevisions: Bool) {
    var line = Scanner(line: bytes)
    guard line.skip("{\"key\":"), let key = line.string(), key.withBytes({ !$0.isEmpty }) else { return nil }
    let isBinary = line.skip(",\"value_base64\":")
    guard isBinary || line.skip(",\"value\":"), let text = line.string(),
      let value = isBinary ? text.decodedBase64 : text
    else { return nil }
    self.key = key
    self.value = value
    if line.skip("}") {
      // A line without revisions may come from a tool that writes Base64. If in doubt, leave it to `KeyRecords`.
      let isUnambiguous = isBinary || (!needsRevisions && key.decodedBase64 == nil)
      guard isUnambiguous, line.position == bytes.count else { return nil }
      return
    }
    guard line.skipNumber(after: ",\"create_revision\":"), line.skipNumber(after: ",\"mod_revision\":"),
      line.skipNumber(after: ",\"version\":")
    else { return nil }
    if line.skip(",\"lease\":") {
      guard let id = line.string()?.withBytes({ Numbers.hexID(String(decoding: $0, as: UTF8.self)) }) else {
        return nil
      }
      lease = id
    }
    guard line.skip("}"), line.position == bytes.count else { return nil }
  }

  var pair: KeyValue {
    var kv = KeyValue()
    kv.key = key.withBytes { Data($0) }
    kv.value = value.withBytes { Data($0) }
    kv.lease = lease
    return kv
  }
}

private struct Scanner {
  let line: UnsafeRawBufferPointer
  var position = 0

  mutating func skip(_ text: StaticString) -> Bool {
    let count = text.utf8CodeUnitCount
    guard line.count - position >= count, memcmp(line.baseAddress! + position, text.utf8Start, count) == 0 else {
      return false
    }
    position += count
    return true
  }

  mutating func skipNumber(after name: StaticString) -> Bool {
    guard skip(name) else { return false }
    let start = position
    while position < line.count, line[position] &- UInt8(ascii: "0") < 10 { position += 1 }  // Digits.
    return position > start && line[start] != UInt8(ascii: "0")  // JSON forbids leading zeros.
  }

  mutating func string() -> ExportedLine.Text? {
    guard skip("\"") else { return nil }
    let start = position
    var end = start
    var isPlain = true
    while end + 8 <= line.count, Self.isPlain(line.loadUnaligned(fromByteOffset: end, as: UInt64.self)) { end += 8 }
    while end < line.count, line[end] != UInt8(ascii: "\"") {
      let isEscape = line[end] == UInt8(ascii: "\\")
      // Read as signed, non-ASCII bytes are negative, so this finds them as well as control characters.
      if isEscape || Int8(bitPattern: line[end]) < 0x20 { isPlain = false }
      end &+= isEscape ? 2 : 1
    }
    guard end < line.count else { return nil }
    position = end + 1
    if isPlain { return .plain(UnsafeRawBufferPointer(rebasing: line[start..<end])) }
    let quoted = Array(UnsafeRawBufferPointer(rebasing: line[start - 1...end]))
    return (try? Document(json: quoted))?.bytes.map { .decoded($0) }
  }

  /// True if all eight bytes are ASCII, and none is below 0x20, a quote or a backslash. XOR turns quotes and
  /// backslashes into zeros. Each subtraction then underflows for an unwanted byte, which sets its top bit.
  private static func isPlain(_ bytes: UInt64) -> Bool {
    let ones: UInt64 = 0x0101_0101_0101_0101
    let quotes = bytes ^ (ones * 0x22)
    let backslashes = bytes ^ (ones * 0x5c)
    return (bytes | (bytes &- ones * 0x20) | (quotes &- ones) | (backslashes &- ones)) & (ones * 0x80) == 0
  }
}
