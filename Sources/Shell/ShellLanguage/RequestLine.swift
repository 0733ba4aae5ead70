/// A request line in a transaction or in `watch -i`, split into words by etcdctl's rules, which differ from a shell's:
/// `"…"` has Go's escapes, `'…'` has none, and any other word ends at a space, unless it is JSON.
public struct RequestLine {
  private let bytes: [UInt8]
  private let takesVariables: Bool

  /// - Parameter takesVariables: true to mark the words in which `$NAME` is a variable.
  public init(_ line: [UInt8], takesVariables: Bool = false) {
    bytes = line
    self.takesVariables = takesVariables
  }

  public func words() throws(ShellError) -> [Word] {
    var words: [Word] = []
    var position = 0
    while true {
      while position < bytes.count, Self.isBlank(bytes[position]) { position += 1 }
      guard position < bytes.count else { return words }
      let column = position + 1
      switch bytes[position] {
      case UInt8(ascii: "\""):
        let (word, end) = try GoString.word(in: bytes, from: position, takesVariables: takesVariables)
        words.append(word)
        position = end
      case UInt8(ascii: "'"):
        guard let end = bytes[(position + 1)...].firstIndex(of: UInt8(ascii: "'")) else {
          throw ShellError("a ' is never closed", at: Word([], column: column))
        }
        words.append(Word(Array(bytes[(position + 1)..<end]), column: column, origin: .quoted))
        position = end + 1
      case let byte where JSONExtent.begins(with: byte):
        guard let end = JSONExtent.end(in: bytes, from: position) else { fallthrough }
        var word = Word(Array(bytes[position..<end]), column: column, origin: .quoted)
        if takesVariables { word.template = Word.Template(json: word.bytes) }
        words.append(word)
        position = end
      default:
        let end = bytes[position...].firstIndex(where: Self.isBlank) ?? bytes.endIndex
        var word = Word(Array(bytes[position..<end]), column: column)
        if takesVariables, word.bytes.contains(UInt8(ascii: "$")) { word.template = .text }
        words.append(word)
        position = end
      }
    }
  }

  @inlinable public static func isBlank(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: " ") || (0x09...0x0d).contains(byte)
  }
}

extension BidirectionalCollection<UInt8> {
  /// The bytes without leading and trailing spaces.
  @inlinable public var trimmed: SubSequence {
    guard let first = firstIndex(where: { !RequestLine.isBlank($0) }),
      let last = lastIndex(where: { !RequestLine.isBlank($0) })
    else { return self[endIndex...] }
    return self[first...last]
  }
}
