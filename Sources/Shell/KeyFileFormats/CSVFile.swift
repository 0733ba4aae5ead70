import Documents
import Essentials
import EtcdAPI
import ShellLanguage

/// Reads keys from a table with the columns `key` and `value` (RFC 4180). The header determines the delimiter.
///
///     Settings of 2024          a title, which is ignored
///     Key;Value;Comment         the header
///     /app/motd;"a;""b""";      /app/motd = a;"b"
struct CSVFile {
  private struct Header {
    var delimiter: UInt8
    var names: [String]
    var key: Int  // The index of the key's column.
    var value: Int  // The index of the value's column.
    /// True if the header has spaces around its delimiters. Such spaces are then trimmed from the rows too.
    var isPadded: Bool

    init?(_ line: ArraySlice<UInt8>) {
      for delimiter in ",;\t|".utf8 {
        var file = CSVFile(rest: line, delimiter: delimiter)
        guard let cells = file.row() else { continue }
        names = cells.map { String(decoding: $0.bytes.trimmed, as: UTF8.self).lowercased() }
        guard let key = names.firstIndex(of: "key"), let value = names.firstIndex(of: "value") else { continue }
        self.delimiter = delimiter
        self.key = key
        self.value = value
        isPadded = cells.contains { !$0.isQuoted && $0.bytes.trimmed.count < $0.bytes.count }
        return
      }
      return nil
    }

    /// True if the line has text in the columns of the key and the value, as after sorting a whole file.
    func fits(_ line: ArraySlice<UInt8>) -> Bool {
      var file = CSVFile(rest: line, delimiter: delimiter)
      guard line.first != UInt8(ascii: "#"), let cells = file.row(), cells.count > max(key, value) else { return false }
      return !cells[key].bytes.trimmed.isEmpty && !cells[value].bytes.trimmed.isEmpty
    }
  }

  private var rest: ArraySlice<UInt8>
  private let delimiter: UInt8
  private var line = 1
  /// Where a line break in a quoted cell differs from the file's line ends, and so is part of the value as it is.
  private var linesWithOwnCRLF: Set<Int> = []

  private static let space = UInt8(ascii: " ")
  private static let newline = UInt8(ascii: "\n")
  private static let quote = UInt8(ascii: "\"")

  /// The header must be within this many lines of the top.
  private static let headerSearchLines = 20

  static func isHeader(_ line: String) -> Bool { Header(Array(line.utf8)[...]) != nil }

  static func keys(in bytes: [UInt8], _ text: inout KeyFileText) throws(ShellError) -> [KeyValue] {
    let lines = bytes.split(separator: newline, maxSplits: headerSearchLines, omittingEmptySubsequences: false)
      .dropLast()  // The last piece is the unsplit rest of the file.
    guard let start = lines.firstIndex(where: { Header($0) != nil }), let header = Header(lines[start]) else {
      throw text.error(
        "\(text.name) has no header row that names the columns `key` and `value`",
        cause: "a header row is required to identify the columns",
        remedy: "add the line `key,value` at the top, using the same delimiter as the other lines")
    }
    func isTitle(_ line: ArraySlice<UInt8>) -> Bool {
      let hasText = line.contains { $0 > Self.space && $0 != header.delimiter }
      // Excel's `sep=;` line and PowerShell's `#TYPE` line are not titles, and need no warning.
      return hasText && !line.starts(with: "sep=".utf8) && !line.starts(with: "#TYPE ".utf8)
    }
    if let row = lines[..<start].firstIndex(where: { isTitle($0) && header.fits($0) }) {
      throw text.flaw(
        "has a key and a value above the header",
        remedy: "move the header to the top; if this line is a title, remove it",
        line: row + 1)
    }
    if let title = lines[..<start].firstIndex(where: isTitle) {
      try text.warn("is above the header and is ignored", kind: "title", line: title + 1)
    }
    for (index, name) in header.names.enumerated() where index != header.key && index != header.value && !name.isEmpty {
      if name == "key" || name == "value" { throw text.flaw("has two columns named \(name)", line: start + 1) }
      // Ignoring a TTL or a lease loses data, since the keys would never expire. Other columns count as comments.
      if name == "ttl" || name == "lease" {
        try text.reportGap(
          "has the column \(name), which cannot be imported, so its keys would never expire", line: start + 1)
      } else {
        text.note(
          "has the unknown column \(Quoting.shown(Array(name.utf8))), which is ignored", kind: name, line: start + 1)
      }
    }
    var file = CSVFile(rest: bytes[(lines[start].endIndex + 1)...], delimiter: header.delimiter, line: start + 2)
    file.linesWithOwnCRLF = text.linesWithOwnCRLF
    var list = KeyList()
    while !file.rest.isEmpty {
      let line = file.line
      guard let row = file.row() else {
        throw text.flaw(
          "has an unclosed quote, or text after a closing quote",
          remedy: "double each quote character inside a quoted cell",
          line: line)
      }
      for cell in row where !cell.isQuoted { try text.checkNoMark(in: cell.bytes[...], line: line) }
      let cells = row.map { header.isPadded && !$0.isQuoted ? Array($0.bytes.trimmed) : $0.bytes }
      if let (key, value) = try pair(in: cells, below: header, line: line, &text) {
        if !row[header.key].isQuoted { try text.checkEdges(of: key, line: line) }
        try list.add(Data(key), Data(value), line: line, &text)
      }
    }
    return list.keys
  }

  /// The key and value of a row. Nil for an empty row, a Markdown table's `|---|` line, or a repeated header.
  private static func pair(
    in cells: [[UInt8]], below header: Header, line: Int, _ text: inout KeyFileText
  ) throws(ShellError) -> ([UInt8], [UInt8])? {
    if cells.allSatisfy(\.trimmed.isEmpty) { return nil }
    let isMarkdownRule = { (cell: [UInt8]) in cell.contains(UInt8(ascii: "-")) && cell.allSatisfy(" -:".utf8.contains) }
    if header.delimiter == UInt8(ascii: "|"), isMarkdownRule(cells.first { !$0.isEmpty } ?? []),
      cells.allSatisfy({ $0.isEmpty || isMarkdownRule($0) })
    {
      return nil
    }
    let lastNamedColumn = header.names.lastIndex { !$0.isEmpty } ?? 0
    let hasExtraCells = cells.dropFirst(lastNamedColumn + 1).contains { !$0.isEmpty }
    guard cells.count > max(header.key, header.value), !hasExtraCells else {
      throw text.flaw(
        "has \(hasExtraCells ? "more" : "fewer") cells than the header",
        remedy: hasExtraCells
          ? "put quotes around values that contain the delimiter" : "include the delimiter even if the value is empty",
        line: line)
    }
    let key = cells[header.key]
    let value = cells[header.value]
    if [key, value].map({ String(decoding: $0, as: UTF8.self).lowercased() }) == ["key", "value"] {
      try text.warn("repeats the header and is ignored", kind: "header", line: line)
      return nil
    }
    let name = String(decoding: key, as: UTF8.self)
    if name.first?.isWhitespace == true || name.last?.isWhitespace == true {
      throw text.flaw(
        "has spaces around the key \(Quoting.shown(key))",
        remedy: "remove the spaces", line: line)
    }
    if value.first == Self.space || value.last == Self.space {
      try text.warn("has spaces around a value; they are stored as part of the value", kind: " ", line: line)
    }
    return (key, value)
  }

  /// Reads a row and its line end; nil if its quotes are wrong.
  private mutating func row() -> [(bytes: [UInt8], isQuoted: Bool)]? {
    var cells: [(bytes: [UInt8], isQuoted: Bool)] = []
    rest = TextFile.withoutMark(rest)
    repeat {
      let start = rest.drop { $0 == Self.space }
      if start.first == Self.quote {
        rest = start.dropFirst()
        guard let cell = readQuotedCell() else { return nil }
        cells.append((cell, true))
      } else {
        let cell = rest.prefix { [delimiter] in $0 != delimiter && $0 != Self.newline }
        rest = rest.dropFirst(cell.count)
        cells.append((Array(cell), false))
      }
    } while rest.popFirst() == delimiter
    line += 1
    return cells
  }

  private mutating func readQuotedCell() -> [UInt8]? {
    var cell: [UInt8] = []
    while let byte = rest.popFirst() {
      if byte == Self.quote {
        guard rest.first == Self.quote else {
          rest = rest.drop { $0 == Self.space }
          return [nil, delimiter, Self.newline].contains(rest.first) ? cell : nil
        }
        rest.removeFirst()  // A doubled quote stands for one quote.
      }
      if byte == Self.newline {
        if linesWithOwnCRLF.contains(line) { cell.append(UInt8(ascii: "\r")) }
        line += 1
      }
      cell.append(byte)
    }
    return nil
  }
}
