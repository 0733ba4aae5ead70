import Documents
import Essentials
import EtcdAPI
import ShellLanguage

/// Reads keys from a `.properties` file, as Java's `Properties.load` does.
///
///     ! a comment
///     url = jdbc\:h2\:mem       url    jdbc:h2:mem
///     name: caf\u00e9 \         name   café au lait
///           au lait
enum PropertiesFile {
  private static let backslash = UInt8(ascii: "\\")
  private static let escapes = Dictionary(uniqueKeysWithValues: zip("tnrf".utf8, "\t\n\r\u{c}".utf16))

  private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 || byte == 0x0c }
  private static func isSeparator(_ byte: UInt8) -> Bool { "=:".utf8.contains(byte) }

  static func keys(in bytes: [UInt8], _ text: inout KeyFileText) throws(ShellError) -> [KeyValue] {
    var list = KeyList()
    var lines = bytes.split(omittingEmptySubsequences: false) { $0 == 0x0a || $0 == 0x0d }[...]  // At LF or CR.
    while var part = lines.popFirst().map(TextFile.withoutMark)?.drop(while: isBlank) {
      // `popFirst` has advanced `startIndex`, which is now the one-based number of this line.
      let lineNumber = lines.startIndex
      try text.checkNoMark(in: part, line: lineNumber)
      guard let first = part.first, !"#!".utf8.contains(first) else { continue }
      // Refuse a Git conflict marker, which Java's rules would silently read as a property.
      if part.starts(with: "<<<<<<< ".utf8) {
        throw text.flaw(
          "has a git conflict marker", remedy: "resolve the merge conflict first",
          line: lineNumber)
      }
      var line: [UInt8] = []
      // An odd number of final backslashes continues the line.
      while !part.reversed().prefix(while: { $0 == backslash }).count.isMultiple(of: 2) {
        line += part.dropLast()
        part = lines.popFirst()?.drop(while: isBlank) ?? []
        try text.checkNoMark(in: part, line: lines.startIndex)
      }
      line += part
      var keyEnd = 0
      while keyEnd < line.count, !isBlank(line[keyEnd]), !isSeparator(line[keyEnd]) {
        keyEnd += line[keyEnd] == backslash ? 2 : 1
      }
      try text.checkEdges(of: line[..<keyEnd], line: lineNumber, remedy: #"write it as a \u escape"#)
      var value = line[keyEnd...].drop(while: isBlank)
      if let next = value.first, isSeparator(next) {
        value = value.dropFirst().drop(while: isBlank)
      } else {
        try text.warn("has no = or : after the key, so the key ends at the first space", kind: "=", line: lineNumber)
      }
      if value.count > 1, value.first == value.last, "\"'".utf8.contains(value.first!) {
        try text.warn(
          "has a quoted value; the quotes will be stored too, unless you pass --format env", kind: "quotes",
          line: lineNumber)
      }
      let key = try unescaped(line[..<keyEnd], line: lineNumber, &text)
      try list.add(key, try unescaped(value, line: lineNumber, &text), line: lineNumber, lastWins: true, &text)
    }
    return list.keys
  }

  private static func unescaped(_ typed: ArraySlice<UInt8>, line: Int, _ text: inout KeyFileText) throws(ShellError)
    -> Data
  {
    guard typed.contains(backslash) else { return Data(typed) }
    // Decode as UTF-16, because Java escapes a character above U+FFFF as a surrogate pair.
    var rest = ArraySlice(String(decoding: typed, as: UTF8.self).utf16)
    var units = [UInt16]()
    while let unit = rest.popFirst() {
      guard unit == backslash, let next = rest.popFirst() else {
        units.append(unit)
        continue
      }
      if next == UInt8(ascii: "u") {
        let digits = String(decoding: rest.prefix(4), as: UTF16.self)
        guard digits.count == 4, digits.allSatisfy(\.isHexDigit), let code = UInt16(digits, radix: 16) else {
          throw text.flaw(
            #"has \u without four hexadecimal digits"#, remedy: "double the backslash to store it literally", line: line
          )
        }
        units.append(code)
        rest.removeFirst(4)
        continue
      }
      let escaped = UInt8(exactly: next).flatMap { escapes[$0] }
      if escaped == nil, Unicode.Scalar(next)?.properties.isAlphabetic == true {
        throw text.flaw(
          "has a backslash that Java drops", remedy: "write two backslashes to keep it, or else remove it", line: line)
      }
      if escaped != nil {
        try text.notePossibleMistake(
          #"has \t, \n, \r or \f, which is read as a control character; write two backslashes to prevent this"#,
          kind: "escape", line: line)
      }
      units.append(escaped ?? next)
    }
    guard let result = String(validating: units, as: UTF16.self) else {
      throw text.flaw(
        #"has a \u escape that is an unpaired UTF-16 surrogate"#, line: line)
    }
    return Data(result.utf8)
  }
}
