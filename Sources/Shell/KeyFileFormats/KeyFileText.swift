import Documents
import Essentials
import EtcdAPI
import GoText
import JSONSyntax
import ShellInput
import ShellLanguage
import ShellOutput

/// Prints a warning, or throws it if the session treats warnings as errors.
package typealias WarningHandler = (_ message: String) throws(ShellError) -> Void
/// Prints a note that only informs.
package typealias NoteHandler = (_ message: String) -> Void

/// The lines of a file of keys, and the errors and warnings that point into it.
package struct KeyFileText {
  private typealias Line = (number: Int, bytes: [UInt8], endsWithCRLF: Bool)

  package let name: String
  private let input: any LineInput
  private var warn: WarningHandler
  package var showNote: NoteHandler = { _ in }
  package var showPossibleMistake: WarningHandler = { _ in }
  /// If set, a gap (missing or unusable data in the file) is an error with this remedy, instead of a warning.
  private let remedyForGaps: String?
  private var shownKinds: Set<String> = []  // The kinds of warnings and notes shown so far; each appears only once.
  /// Lines that ``head()`` has read.
  private var peekedLines: ArraySlice<Line> = []
  /// The lines of ``rest()`` that ended with CRLF although the first did not, counted from 1.
  private(set) var linesWithOwnCRLF: Set<Int> = []
  /// The line that the last JSON value began in.
  package private(set) var line = 1
  /// Limits the memory for the file's text and parsed values. It is reset for each JSON value.
  var meter: InputMeter

  package init(_ input: any LineInput, named name: String, remedyForGaps: String?, warn: @escaping WarningHandler) {
    self.remedyForGaps = remedyForGaps
    self.input = input
    self.name = name == "-" ? "standard input" : name
    self.warn = warn
    meter = InputMeter(self.name)
  }

  var endsWithoutNewline: Bool { input.endsWithoutNewline }

  /// A copy for trying another format, which shows no warnings or notes.
  var silenced: KeyFileText {
    var copy = self
    copy.warn = { _ in }
    copy.showNote = { _ in }
    copy.showPossibleMistake = { _ in }
    return copy
  }

  /// Peeks at the first lines, trimmed; nil if all are blank. For JSON, stops after one line, as a pipe may block.
  package mutating func head() async throws -> [String]? {
    var head: [String] = []
    var contentLineCount = 0
    var meter = InputMeter(name)
    while contentLineCount < 10, let next = try await readLine() {
      let bytes = TextFile.withoutMark(next.bytes[...])
      try meter.add(text: bytes.count)
      try meter.add(values: 1)
      peekedLines.append(next)
      if peekedLines.count == 1 { try refuseForeignFile(next.bytes) }
      head.append(String(decoding: bytes.trimmed.prefix(1000), as: UTF8.self))
      guard let first = bytes.trimmed.first, first != UInt8(ascii: "#") else { continue }
      contentLineCount += 1
      if contentLineCount == 1, "{[".utf8.contains(first) { break }
    }
    return head.allSatisfy(\.isEmpty) ? nil : head
  }

  private func readLine() async throws -> Line? {
    try await input.nextLine(prompt: "").map { (input.lineNumber, $0, input.lineEndedWithCRLF) }
  }

  private mutating func nextLine() async throws -> Line? {
    let next = peekedLines.isEmpty ? try await readLine() : peekedLines.popFirst()
    if let next, String(validating: next.bytes, as: UTF8.self) == nil {
      throw flaw("is not in UTF-8", remedy: Self.remedy(forEncoding: "WINDOWS-1252"), line: next.number)
    }
    return next
  }

  /// All lines that are left, each with a line feed.
  package mutating func rest() async throws -> [UInt8] {
    var text: [UInt8] = []
    var lineCount = 0
    var isWindowsFile = false
    while let next = try await nextLine() {
      try meter.add(text: next.bytes.count + 1)
      try meter.add(values: 1)  // A line counts as a value, because the parsers keep an entry for each.
      lineCount += 1
      if lineCount == 1 { isWindowsFile = next.endsWithCRLF }
      if next.endsWithCRLF, !isWindowsFile { linesWithOwnCRLF.insert(lineCount) }
      text += next.bytes
      text.append(UInt8(ascii: "\n"))
    }
    return text
  }

  /// Passes buffered lines to `take` while they have exactly the form that `export` writes. Returns false if none has.
  func takeExportedLines(needsRevisions: Bool, _ take: (ExportedLine) -> Void) -> Bool {
    guard peekedLines.isEmpty else { return false }
    var hasTaken = false
    input.takeBufferedLines { bytes in
      guard bytes.count <= KeyFile.valueMax, let line = ExportedLine(bytes, needsRevisions: needsRevisions) else {
        return false
      }
      take(line)
      hasTaken = true
      return true
    }
    return hasTaken
  }

  /// Returns the next JSON object or array, which may take several lines; nil at the end.
  mutating func nextJSON() async throws -> Document? {
    var text: [UInt8] = []
    var nesting = JSONNesting()
    while var next = try await nextLine() {
      if text.isEmpty {
        next.bytes = Array(TextFile.withoutMark(next.bytes[...]))
        guard let first = next.bytes.trimmed.first else { continue }
        line = next.number
        meter = InputMeter(name)
        guard "{[".utf8.contains(first) else {
          throw flaw(
            "is not JSON",
            cause: "/#".utf8.contains(first)
              ? "JSON does not allow comments" : "expected { or [ at the start of the line")
        }
      }
      try meter.add(text: next.bytes.count + 1)
      nesting.add(next.bytes[...])
      text += next.bytes
      if nesting.isInString {
        throw flaw(
          "has an unterminated string",
          cause: "a quote is missing, or the file was truncated", line: next.number)
      }
      if nesting.depth <= 0 {
        try meter.add(values: nesting.valueCount)
        do throws(Document.Flaw) {
          return try Document(json: text)
        } catch {
          throw flaw("is not JSON", cause: error.text, line: line + (error.place?.line ?? 1) - 1)
        }
      }
      text.append(UInt8(ascii: "\n"))
    }
    if text.isEmpty { return nil }
    throw flaw(
      "starts a JSON value that is never closed",
      cause: "the file may have been truncated")
  }

  private func refuseForeignFile(_ head: [UInt8]) throws(ShellError) {
    if let file = ForeignFile(head: head) { throw error("\(name) \(file.kind)", remedy: file.remedy) }
    if ForeignFile.isDatabase(head: head) {
      throw error(
        "\(name) is a snapshot",
        remedy: "pass the path of the snapshot file, or /dev/stdin to read a snapshot from a pipe")
    }
    if head.starts(with: "```".utf8) {
      throw flaw(
        "starts a Markdown code block", remedy: "remove the lines with ```")
    }
    if head.prefix(2).contains(0) {
      throw flaw(
        "is not in UTF-8", cause: "this looks like UTF-32, or UTF-16 without a byte order mark",
        remedy: Self.remedy(forEncoding: "UTF-16LE"))
    }
  }

  // MARK: Errors and warnings

  private static func remedy(forEncoding example: String) -> String {
    "save the file as UTF-8, or convert it with `iconv -f ENCODING -t UTF-8 FILE > NEW-FILE`; ENCODING may be \(example)"
  }

  package func error(
    _ message: String, cause: String? = nil, remedy: String? = nil
  ) -> ShellError {
    ShellError(
      message.escapingControls, cause: cause?.escapingControls,
      remedy: remedy ?? "see `help import` for the supported formats", status: ExitStatus.invalidInput)
  }

  func error(_ format: UnsupportedFileFormat) -> ShellError {
    error("\(name) is \(format.name), which import doesn't read", remedy: format.remedy)
  }

  /// An error about one line, by default the line on which the last JSON value began.
  func flaw(
    _ problem: String, cause: String? = nil, remedy: String? = nil, line: Int? = nil
  ) -> ShellError {
    let place = "line \(line ?? self.line) of \(name)"
    return error("\(place) \(problem)", cause: cause, remedy: remedy)
  }

  /// Throws if an unquoted name begins or ends with a character that nobody would see in the key.
  func checkEdges(
    of name: some BidirectionalCollection<UInt8>, line: Int?, remedy: String = "put the name in quotes"
  ) throws(ShellError) {
    guard let scalar = TextFile.invisibleEdge(of: name) else { return }
    let code = "U+" + scalar.value.hexadecimal(digits: 4, uppercase: true)
    let description = scalar.properties.name.map { " (\($0.lowercased()))" } ?? ""
    throw flaw(
      "has the invisible character \(code)\(description) at the edge of a name",
      remedy: "remove it, or type a plain space in its place; if it belongs to the key, \(remedy)", line: line)
  }

  /// Throws if unquoted text has a byte order mark, which would join the first line of another file to this line.
  func checkNoMark(in unquoted: ArraySlice<UInt8>, line: Int) throws(ShellError) {
    guard TextFile.containsMark(unquoted) else { return }
    throw flaw(
      "has a byte order mark (U+FEFF) within the line",
      cause: "two files may have been joined, and the first has no final newline",
      remedy: "put a line break before the mark, or remove it", line: line)
  }

  /// Warns about a line, once for each `kind`. `problem` completes the sentence "line N of FILE …".
  package mutating func warn(_ problem: String, kind: String, line: Int? = nil) throws(ShellError) {
    try warnOnce("line \(line ?? self.line) of \(name) \(problem)", kind: kind)
  }

  /// Shows a note about how a line is interpreted, once for each `kind`.
  mutating func note(_ problem: String, kind: String, line: Int?) {
    if shownKinds.insert(kind).inserted { showNote("line \(line ?? self.line) of \(name) \(problem)".escapingControls) }
  }

  /// Reports something suspicious that can also occur in a correct file.
  ///
  /// - Parameter line: nil for the whole file.
  mutating func notePossibleMistake(_ problem: String, kind: String, line: Int?) throws(ShellError) {
    let subject = line.map { "line \($0) of \(name)" } ?? name
    if shownKinds.insert(kind).inserted { try showPossibleMistake("\(subject) \(problem)".escapingControls) }
  }

  mutating func warnOnce(_ message: String, kind: String) throws(ShellError) {
    if shownKinds.insert(kind).inserted { try warn(message.escapingControls) }
  }

  /// Throws because something is missing from the file, or can't be imported. Only warns if `remedyForGaps` is nil.
  mutating func reportGap(_ problem: String, line: Int?) throws(ShellError) {
    if let remedyForGaps { throw flaw(problem, remedy: remedyForGaps, line: line) }
    try warn(problem, kind: problem, line: line)
  }
}
