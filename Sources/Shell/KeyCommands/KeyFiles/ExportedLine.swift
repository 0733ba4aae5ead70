import Documents
import Essentials
import EtcdAPI
import Platform
import ShellLanguage

/// Recognises a line exactly as `export` writes it, without building a tree of it. Most large files are exports.
/// ``KeyRecords`` reads every other line, and reports all mistakes.
///
///     {"key":"/a","value":"1","create_revision":2,"mod_revision":7,"version":3,"lease":"694d77aa9e38260f"}
struct ExportedLine {
  private let line: UnsafeRawBufferPointer
  private var position = 0

  static func pair(in line: UnsafeRawBufferPointer) -> KeyValue? {
    var line = ExportedLine(line: line)
    guard line.skip("{\"key\":"), let key = line.string(), !key.isEmpty, line.skip(",\"value\":"),
      let value = line.string(), line.skipNumber(after: ",\"create_revision\":"),
      line.skipNumber(after: ",\"mod_revision\":"), line.skipNumber(after: ",\"version\":")
    else { return nil }
    var lease: Int64 = 0
    if line.skip(",\"lease\":") {
      guard let text = line.string(), let id = Numbers.lease(String(decoding: text, as: UTF8.self)) else { return nil }
      lease = id
    }
    return line.skip("}") && line.position == line.line.count ? KeyValue(key, value, lease: lease) : nil
  }

  private mutating func skip(_ text: StaticString) -> Bool {
    let count = text.utf8CodeUnitCount
    guard line.count - position >= count, memcmp(line.baseAddress! + position, text.utf8Start, count) == 0 else {
      return false
    }
    position += count
    return true
  }

  private mutating func skipNumber(after name: StaticString) -> Bool {
    guard skip(name) else { return false }
    let start = position
    while position < line.count, line[position] &- UInt8(ascii: "0") < 10 { position += 1 }
    return position > start && line[start] != UInt8(ascii: "0")
  }

  private mutating func string() -> Data? {
    guard skip("\"") else { return nil }
    let start = position
    var (end, isPlain) = (start, true)
    while end < line.count, line[end] != UInt8(ascii: "\"") {
      let isEscape = line[end] == UInt8(ascii: "\\")
      if isEscape || Int8(bitPattern: line[end]) < 0x20 { isPlain = false }
      end &+= isEscape ? 2 : 1
    }
    guard end < line.count else { return nil }
    position = end + 1
    if isPlain { return Data(bytes: line.baseAddress! + start, count: end - start) }
    return (try? Document(json: Array(line[start - 1...end])))?.bytes.map { Data($0) }
  }
}
