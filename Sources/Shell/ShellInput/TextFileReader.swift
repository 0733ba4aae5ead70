import Documents
import Platform
import ShellLanguage

/// Turns a file or a pipe into UTF-8 with line feeds, piece by piece. The sizes of the pieces don't affect the result.
///
///     ef bb bf                 a byte order mark, which some editors write: left out
///     ff fe …   fe ff …        UTF-16: read to its end, and converted
///     … \r … \r                the line ends of old Macs: replaced, if the file has no others
package struct TextFileReader {
  private static let newline = UInt8(ascii: "\n")
  private static let carriageReturn = UInt8(ascii: "\r")
  /// If a file has no line feed within this many bytes, these bytes decide what its line ends are.
  private static let headSizeMax = 256 << 10

  /// The first line that is not UTF-8, counted from 1. Its bytes are left as they are.
  private(set) var firstNonUTF8Line: Int?

  private let name: String
  /// The start of the file, which is held back until it shows how to read the rest. Nil from then on.
  private var head: [UInt8]? = []
  private var hasCRLineEndings = false
  /// The number of the next line to check, and the part of it that has been read.
  private var line = 1
  private var unchecked: [UInt8] = []

  init(name: String) { self.name = name }

  package static func text(of bytes: [UInt8], name: String) throws(ShellError) -> [UInt8] {
    var reader = TextFileReader(name: name)
    var text: [UInt8] = []
    text.reserveCapacity(bytes.count)
    // Each piece is copied several times, so a large one would take several times its size.
    for start in stride(from: 0, to: bytes.count, by: headSizeMax) {
      text += try reader.read(Array(bytes[start...].prefix(headSizeMax)))
    }
    text += try reader.read(nil)
    return text
  }

  /// - Parameter piece: nil at the end of the file.
  mutating func read(_ piece: [UInt8]?) throws(ShellError) -> [UInt8] {
    var text = piece ?? []
    if var start = head.take() {
      start += text
      if piece != nil, try needsMore(after: start, endingWith: text) {
        head = start
        return []
      }
      guard let decoded = TextFile.decoded(start) else {
        throw ShellError(
          "\(name) begins as UTF-16, but has an incomplete character",
          remedy: "check that the file is complete, and save it as UTF-8", status: ExitStatus.invalidInput)
      }
      text = decoded
      hasCRLineEndings = Self.usesCRLineEndings(text)
    }
    if hasCRLineEndings { text = text.map { $0 == Self.carriageReturn ? Self.newline : $0 } }
    validateUTF8(text, isLast: piece == nil)
    return text
  }

  private func needsMore(after start: [UInt8], endingWith piece: [UInt8]) throws(ShellError) -> Bool {
    guard TextFile.isUTF16(start) else { return start.count < Self.headSizeMax && !piece.contains(Self.newline) }
    var meter = InputMeter(name, remedy: "save the file as UTF-8")
    try meter.add(text: start.count)
    return true
  }

  private static func usesCRLineEndings(_ text: [UInt8]) -> Bool {
    let head = text.prefix(headSizeMax)
    let firstLine = head.prefix { $0 != newline }
    // A comment would hide all text up to the first line feed.
    if head.first == UInt8(ascii: "#") { return firstLine.split(separator: carriageReturn).count > 1 }
    guard firstLine.count == head.count else { return false }
    // Ignore a single CR in the middle of the text, which is more likely to be part of a value.
    return head.last == carriageReturn || head.count { $0 == carriageReturn } > 1
  }

  /// Validates the complete lines as UTF-8. A partial line is deferred, as a character may continue in the next piece.
  private mutating func validateUTF8(_ text: [UInt8], isLast: Bool) {
    guard firstNonUTF8Line == nil else { return }
    unchecked += text
    let (lineCount, partialSize) = text.withUnsafeBytes(Self.countLines)
    guard lineCount > 0 || isLast else { return }
    let lines = unchecked.dropLast(isLast ? 0 : partialSize)
    if String(validating: lines, as: UTF8.self) == nil {
      let flawed = lines.split(separator: Self.newline, omittingEmptySubsequences: false)
        .firstIndex { String(validating: $0, as: UTF8.self) == nil }
      firstNonUTF8Line = flawed.map { line + $0 }
    }
    unchecked = Array(unchecked[lines.endIndex...])
    line += lineCount
  }

  /// The number of line feeds, and of the bytes after the last one.
  private static func countLines(in text: UnsafeRawBufferPointer) -> (count: Int, partialSize: Int) {
    var count = 0
    var start = 0
    while start < text.count, let end = memchr(text.baseAddress! + start, Int32(newline), text.count - start) {
      count += 1
      start = UnsafeRawPointer(end) - text.baseAddress! + 1
    }
    return (count, text.count - start)
  }
}
