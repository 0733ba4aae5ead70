import ShellCore
import ShellLanguage

/// Recognises a `put KEY VALUE` that can have no mistake, by its bytes. Most lines of a large file need no other check.
///
///     put /app/$env/port 8080
///     put /app/motd "hello ${name}"
///     put /app/limits '{"cpu": 2}'
struct SimplePut {
  private typealias Text = Slice<UnsafeRawBufferPointer>

  let variables: Variables
  /// True after an `etcdctl` line, whose check has recorded all that another one would.
  let mayHaveEtcdctl: Bool

  func matches(_ line: UnsafeRawBufferPointer) -> Bool {
    // In a line for Bash, a variable has further rules.
    let isPasted = mayHaveEtcdctl && line.starts(with: "etcdctl ".utf8) && !line.contains(UInt8(ascii: "$"))
    let command = line.dropFirst(isPasted ? "etcdctl ".utf8.count : 0)
    guard command.starts(with: "put ".utf8) else { return false }
    let arguments = command.dropFirst("put ".utf8.count)
    guard let space = arguments.firstIndex(of: UInt8(ascii: " ")) else { return false }
    return isWord(arguments[..<space]) && isWord(arguments[(space + 1)...])
  }

  private func isWord(_ word: Text) -> Bool {
    guard word.count > 2, word.first == word.last else { return isPlain(word) }
    let inner = word.dropFirst().dropLast()
    switch word.first {
    case UInt8(ascii: "\""): return isPlain(inner, isQuoted: true)
    case UInt8(ascii: "'"):
      return inner.first != UInt8(ascii: "-") && inner.allSatisfy { (0x20..<0x7f).contains($0) && $0 != word.first }
    default: return isPlain(word)
    }
  }

  /// True for a text of ordinary characters and variables that is no flag.
  private func isPlain(_ text: Text, isQuoted: Bool = false) -> Bool {
    if text.isEmpty || text.first == UInt8(ascii: "-") { return false }
    var rest = text
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "$") {
        guard takeVariable(from: &rest) else { return false }
      } else if !Self.isOrdinary(byte), !isQuoted || byte != UInt8(ascii: " ") {
        return false
      }
    }
    return true
  }

  /// Takes `NAME` or `{NAME}`. Returns false if the variable may make the line invalid.
  private func takeVariable(from rest: inout Text) -> Bool {
    let hasBraces = rest.first == UInt8(ascii: "{")
    let bytes = rest.dropFirst(hasBraces ? 1 : 0).prefix(while: Word.isNameCharacter)
    rest = rest[bytes.endIndex...]
    if hasBraces, rest.popFirst() != UInt8(ascii: "}") { return false }
    let name = String(decoding: bytes, as: UTF8.self)
    guard let value = variables.values[name] else { return false }
    // The check knows the value of a parameter, and of no other variable.
    guard variables.parameters.contains(name) else { return true }
    return value.first.map { $0 != UInt8(ascii: "-") } == true && value.allSatisfy(Self.isOrdinary)
  }

  private static func isOrdinary(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case "a"..."z", "A"..."Z", "0"..."9", "/", ".", "_", ":", "-": true
    default: false
    }
  }
}
