import Essentials
import GoText

extension Document {
  /// The document as YAML in kubectl's style, with a newline at its end. Long lines aren't folded, so that they can be
  /// searched and compared. Bytes that aren't UTF-8 are written as `!!binary`.
  package var yaml: [UInt8] { YAMLWriter(self, sortsMembers: false).output.bytes }

  /// The same as `sorted.yaml`, without a copy of the document.
  package var sortedYAML: [UInt8] { YAMLWriter(self, sortsMembers: true).output.bytes }
}

/// Writes the same text as libyaml's emitter, but several times faster.
private struct YAMLWriter: ~Copyable {
  /// What precedes a value on its line. An indicator is `-`, or the `?` or `:` of a long key.
  private enum Prefix { case nothing, key, indicator }

  private static let escapes: [Unicode.Scalar: String] = [
    "\0": "0", "\u{7}": "a", "\u{8}": "b", "\t": "t", "\n": "n", "\u{b}": "v", "\u{c}": "f", "\r": "r", "\u{1b}": "e",
    "\"": "\"", "\\": "\\", "\u{85}": "N", "\u{2028}": "L", "\u{2029}": "P",
  ]

  private let sortsMembers: Bool
  private(set) var output = OutputBuffer()

  init(_ document: Document, sortsMembers: Bool) {
    self.sortsMembers = sortsMembers
    write(document, after: .nothing, indent: 0)
    startLine(indent: 0)
  }

  /// - Parameter indent: the indentation of the enclosing list or map.
  private mutating func write(_ document: Document, after prefix: Prefix, indent: Int) {
    switch document.content {
    case .plain(var word): word.withUTF8 { write(YAMLScalar(word: $0), after: prefix, indent: indent) }
    case .text(let bytes): bytes.withUnsafeBufferPointer { write(YAMLScalar(text: $0), after: prefix, indent: indent) }
    case .list(let items):
      if items.isEmpty { output.append(prefix == .nothing ? "[]" : " []") }
      let indent = prefix == .indicator ? indent + 2 : indent  // Indent after an indicator, but not below a key.
      for index in items.indices {
        startEntry(index, after: prefix, indent: indent)
        put("-")
        write(items[index], after: .indicator, indent: indent)
      }
    case .map(let members):
      if members.isEmpty { output.append(prefix == .nothing ? "{}" : " {}") }
      members.withUnsafeBufferPointer { write($0, after: prefix, indent: prefix == .nothing ? 0 : indent + 2) }
    }
  }

  private mutating func write(_ members: UnsafeBufferPointer<Document.Member>, after prefix: Prefix, indent: Int) {
    withUnsafeTemporaryAllocation(of: Int.self, capacity: members.count) { space in
      var order = space.extracting(..<members.count)
      for index in members.indices { order[index] = index }
      if sortsMembers { order.sort { members[$0].key.lexicographicallyPrecedes(members[$1].key) } }
      for (position, index) in order.enumerated() {
        startEntry(position, after: prefix, indent: indent)
        let prefix = members[index].key.withUnsafeBufferPointer { write(key: YAMLScalar(key: $0), indent: indent) }
        write(members[index].value, after: prefix, indent: indent)
      }
    }
  }

  /// - Returns: what now precedes the key's value.
  private mutating func write(key: YAMLScalar, indent: Int) -> Prefix {
    if key.isSimpleKey {
      write(key, after: .nothing, indent: indent)
    } else {
      put("?")
      write(key, after: .indicator, indent: indent)
      startLine(indent: indent)
    }
    put(":")
    return key.isSimpleKey ? .key : .indicator
  }

  private mutating func write(_ scalar: YAMLScalar, after prefix: Prefix, indent: Int) {
    if scalar.style == .plain, scalar.bytes.isEmpty { return }
    if prefix != .nothing { put(" ") }
    switch scalar.style {
    case .plain: output.append(scalar.bytes)
    case .binary: output.append("!!binary " + Data(scalar.bytes).base64EncodedString())
    case .singleQuoted: writeSingleQuoted(scalar.bytes, indent: indent + 2)
    case .doubleQuoted: writeDoubleQuoted(scalar.bytes)
    case .literal:
      // The block header: `2` states the indentation explicitly, and `-` strips the final newline.
      put("|")
      if scalar.bytes.first == UInt8(ascii: " ") { put("2") }
      if scalar.bytes.last != UInt8(ascii: "\n") { put("-") }
      for line in scalar.bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) {
        put("\n")
        if !line.isEmpty { pad(indent + 2) }
        output.append(UnsafeBufferPointer(rebasing: line))
      }
    }
  }

  private mutating func writeSingleQuoted(_ bytes: UnsafeBufferPointer<UInt8>, indent: Int) {
    put("'")
    var followsBreak = false
    for scalar in String(decoding: bytes, as: UTF8.self).unicodeScalars {
      // YAML folds a single newline into a space, so the first newline of a run is doubled.
      if scalar == "\n", !followsBreak { put("\n") }
      if followsBreak, !scalar.isYAMLBreak { pad(indent) }
      if scalar == "'" { put("'") }
      put(scalar)
      followsBreak = scalar.isYAMLBreak
    }
    if followsBreak { pad(indent) }
    put("'")
  }

  private mutating func writeDoubleQuoted(_ bytes: UnsafeBufferPointer<UInt8>) {
    put("\"")
    let simple = bytes.prefix { (0x20..<0x7f).contains($0) && $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "\\") }
    output.append(UnsafeBufferPointer(rebasing: simple))
    for scalar in String(decoding: bytes[simple.endIndex...], as: UTF8.self).unicodeScalars {
      if scalar.isYAMLPrintable, !scalar.isYAMLBreak, scalar != "\"", scalar != "\\" {
        put(scalar)
      } else {
        put("\\")
        output.append(Self.escapes[scalar] ?? Self.hexEscape(scalar))
      }
    }
    put("\"")
  }

  private static func hexEscape(_ scalar: Unicode.Scalar) -> String {
    switch scalar.value {
    case ...0xff: "x" + scalar.value.hexadecimal(digits: 2, uppercase: true)
    case ...0xffff: "u" + scalar.value.hexadecimal(digits: 4, uppercase: true)
    default: "U" + scalar.value.hexadecimal(digits: 8, uppercase: true)
    }
  }

  private mutating func startEntry(_ position: Int, after prefix: Prefix, indent: Int) {
    if position > 0 || prefix == .key {
      startLine(indent: indent)
    } else if prefix == .indicator {
      put(" ")
    }
  }

  private mutating func startLine(indent: Int) {
    // A literal block may have ended its own line.
    if output.last != UInt8(ascii: "\n") { put("\n") }
    pad(indent)
  }

  private mutating func pad(_ count: Int) { output.append(UInt8(ascii: " "), count: count) }

  @inline(__always)
  private mutating func put(_ scalar: Unicode.Scalar) {
    if scalar.isASCII { output.append(UInt8(ascii: scalar)) } else { output.append(String(scalar)) }
  }
}
