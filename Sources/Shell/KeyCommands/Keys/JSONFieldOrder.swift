/// The names of an object's fields in the order in which they are written, which decoders don't keep.
///
///     {"key":"/a","value":"1","create_revision":2}         etch: text
///     {"key":"L2E=","create_revision":2,"value":"MQ=="}    etcdctl: Base64
///     {"create_revision":2,"key":"abcd","value":"efgh"}    sorted by another program: could be either
struct JSONFieldOrder {
  enum Form { case text, base64, either }

  private let names: [String]

  /// Reads the first object with a value, in an array or on its own.
  init(in text: [UInt8]) {
    var names: [String] = []
    var (depth, level) = (0, 0)
    var position = 0
    scan: while position < text.count {
      switch text[position] {
      case UInt8(ascii: "{"):
        depth += 1
        if level == 0 { level = depth }
        if depth == level { names = [] }
      case UInt8(ascii: "["): depth += 1
      case UInt8(ascii: "}"), UInt8(ascii: "]"):
        if depth == level, names.contains("value") { break scan }
        depth -= 1
      case UInt8(ascii: "\""):
        let start = position + 1
        position = start
        while position < text.count, text[position] != UInt8(ascii: "\"") {
          position += text[position] == UInt8(ascii: "\\") ? 2 : 1
        }
        let next = text[min(position + 1, text.count)...].first { !JSONNesting.isBlank($0) }
        if depth == level, next == UInt8(ascii: ":") {
          names.append(String(decoding: text[start..<min(position, text.count)], as: UTF8.self))
        }
      default: break
      }
      position += 1
    }
    self.names = names
  }

  /// Nil if the object doesn't show it.
  var form: Form? {
    guard let key = names.firstIndex(of: "key"), let value = names.firstIndex(of: "value"),
      let revision = names.firstIndex(of: "create_revision")
    else { return nil }
    if revision < key { return .either }
    return revision < value ? .base64 : .text
  }
}
