import Platform

/// Turns a text file into UTF-8 with line feeds, piece by piece, however it was saved.
///
///     ef bb bf                 a byte order mark, which some editors write: left out
///     ff fe …   fe ff …        UTF-16, from Notepad and PowerShell: converted
///     … \r … \r                the line ends of old Macs: replaced, if the file has no others
package struct TextFileReader {
  /// True for a regular file. The first piece from a pipe may be too short to detect the line endings reliably.
  let isFile: Bool
  /// The first line that is not UTF-8, counted from 1. Its bytes are left as they are.
  package private(set) var firstNonUTF8Line: Int?

  private var isFirstPiece = true
  private var utf16Reader: UTF16Reader?
  private var hasCRLineEndings = false
  /// The number of the next line to check, and the part of it that has been read.
  private var line = 1
  private var unchecked: [UInt8] = []

  private static let newline = UInt8(ascii: "\n")
  private static let carriageReturn = UInt8(ascii: "\r")

  package init(isFile: Bool) { self.isFile = isFile }

  package mutating func read(_ piece: [UInt8]) -> [UInt8] {
    var text = piece
    if isFirstPiece {
      if text.starts(with: [0xEF, 0xBB, 0xBF]) { text.removeFirst(3) }
      utf16Reader = UTF16Reader(head: text)
      if utf16Reader != nil { text.removeFirst(2) }
    }
    if let converted = utf16Reader?.read(text) { text = converted }
    if isFirstPiece { hasCRLineEndings = usesCRLineEndings(text) }
    isFirstPiece = false
    if hasCRLineEndings { text = text.map { $0 == Self.carriageReturn ? Self.newline : $0 } }
    if isFile { validateUTF8(text) }
    return text
  }

  private func usesCRLineEndings(_ text: [UInt8]) -> Bool {
    // A text that starts with `#` and has no inner LF would be a single comment. In that case, any CR counts as a line
    // end, except in the last two bytes, which may be a final CRLF.
    let isOneComment = text.first == UInt8(ascii: "#") && !text.dropLast().contains(Self.newline)
    if isOneComment { return text.dropLast(2).contains(Self.carriageReturn) }
    guard isFile, !text.contains(Self.newline) else { return false }
    // Ignore a single CR in the middle of the text, which is more likely to be part of a value.
    return text.last == Self.carriageReturn || text.count { $0 == Self.carriageReturn } > 1
  }

  /// Validates the complete lines as UTF-8. A partial line is deferred, as a character may continue in the next piece.
  private mutating func validateUTF8(_ text: [UInt8]) {
    guard firstNonUTF8Line == nil else { return }
    // Try memchr first, because it is much faster than `lastIndex` if the text has no newline.
    guard memchr(text, Int32(Self.newline), text.count) != nil, let end = text.lastIndex(of: Self.newline) else {
      unchecked += text
      return
    }
    defer { unchecked = Array(text[(end + 1)...]) }
    let (isASCII, lineCount) = text.withUnsafeBytes(Self.scan)
    if !isASCII || unchecked.contains(where: { $0 >= 0x80 }) {
      let lines = unchecked + text[...end]
      if String(validating: lines, as: UTF8.self) == nil {
        let flawed = lines.split(separator: Self.newline, omittingEmptySubsequences: false)
          .firstIndex { String(validating: $0, as: UTF8.self) == nil }
        firstNonUTF8Line = flawed.map { line + $0 }
      }
    }
    line += lineCount
  }

  /// Counts the newlines, and tests for non-ASCII bytes by combining their high bits eight bytes at a time.
  private static func scan(_ text: UnsafeRawBufferPointer) -> (isASCII: Bool, lineCount: Int) {
    let alignedEnd = text.count & ~7
    var bits = text[alignedEnd...].reduce(0) { $0 | UInt64($1) }
    for offset in stride(from: 0, to: alignedEnd, by: 8) {
      bits |= text.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
    }
    var count = 0
    var start = 0
    while start < text.count, let end = memchr(text.baseAddress! + start, Int32(newline), text.count - start) {
      count += 1
      start = UnsafeRawPointer(end) - text.baseAddress! + 1
    }
    return (bits & 0x8080_8080_8080_8080 == 0, count)
  }

  /// Checks the last line, which needs no line end.
  package mutating func finish() {
    if firstNonUTF8Line == nil, String(validating: unchecked, as: UTF8.self) == nil { firstNonUTF8Line = line }
    unchecked = []
  }
}
