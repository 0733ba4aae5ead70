import Essentials
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Invocation {
  /// Throws if the chosen format cannot print the command's kind of result.
  package func checkFormat() throws(ShellError) {
    do { try format.check(canWrite: command.output) } catch { throw ShellError(error) }
  }

  // MARK: Responses and tables

  /// Prints output in the chosen format, matching the etcdctl version that belongs to the server's release.
  package func show(_ output: CommandOutput, part: RangePart = .whole) async throws(ShellError) {
    var writer = outputWriter
    if writer.dependsOnRelease(output) { writer.release = await serverRelease }
    willPrint(output.keyValues)  // Tracks secrets in redirected output.
    console.result?.take(output, in: format)  // Lets `let` capture an ID or revision from the response.
    guard pipeline != nil else { return try write(output, part: part, by: writer) }
    try write(adaptedToPipe(output), part: part, by: writer)
  }

  /// Prints output in the chosen format, but calls `printText` instead for the simple format.
  package func show(_ output: CommandOutput, simply printText: () async throws -> Void) async throws {
    if format == .simple { try await printText() } else { try await show(output) }
  }

  package func show(_ records: Records) throws(ShellError) {
    guard typedPipeProgram != nil else { return try write(.records(records), by: outputWriter) }
    // Only a pager gets the headings, which would be counted by `wc -l` and selected by `head -1`.
    for line in FittedTable(piping: records).lines.dropFirst(feedsPager ? 0 : 1) {
      console.writeLine(line.map(\.text).joined())
    }
  }

  /// Prints records, but calls `printText` for the simple format, and prefers `table` for the table format.
  package func show(_ records: Records, asTable table: Records? = nil, simply printText: () throws -> Void) throws {
    if format == .simple { return try printText() }
    if format == .table, let table { try show(table) } else { try show(records) }
  }

  /// Writes the output to the console, or appends it as rows if a JSON document has already been started.
  private func write(_ output: CommandOutput, part: RangePart = .whole, by writer: OutputWriter) throws(ShellError) {
    var out = ByteWriter()
    if let document, document.isBegun {
      NDJSONForm().write(output, to: &out)
      return out.bytes.split(separator: UInt8(ascii: "\n")).forEach(document.add(row:))
    }
    do { try writer.write(output, part: part, to: &out) } catch { throw ShellError(error) }
    if context.feedsLoop {
      // A table begins with a border and its headings, and `lease list` with a count.
      let count = if format == .table { 2 } else if case (.simple, .leaseLeases) = (format, output) { 1 } else { 0 }
      ItemList.current?.add(headings: count, of: out.bytes)
    }
    if writer.escapesControls { console.writeRaw(out.bytes) } else { console.write(out.bytes) }
  }

  private var outputWriter: OutputWriter {
    OutputWriter(format: format, hex: isHex, terminal: personReadsResults ? terminalStyle : nil)
  }

  // MARK: Sentences with fields

  /// Reports the result. JSON has the fields, and the sentence as `text`; all other formats print the sentence.
  package func report(_ sentence: String, _ fields: @autoclosure () -> Record = [:]) {
    report(fields() + ["text": .text(sentence)]) { console.writeLine(sentence) }
  }

  /// Reports a result that is not a sentence. JSON has the fields; all other formats call `printText`.
  package func report(_ fields: @autoclosure () -> Record, simply printText: () throws -> Void) rethrows {
    guard printsFields else { return try printText() }
    if let document { document.add(result: fields()) } else { console.write(fields().jsonLine) }
  }

  /// Reports one row of a list. Rows must come before the final result, if there is one.
  package func reportRow(_ sentence: String, _ fields: @autoclosure () -> Record = [:]) {
    reportRow(fields() + ["text": .text(sentence)]) { console.writeLine(sentence) }
  }

  package func reportRow(_ fields: @autoclosure () -> Record, simply printText: () throws -> Void) rethrows {
    guard printsFields else { return try printText() }
    if let document { document.add(row: fields().json) } else { console.write(fields().jsonLine) }
  }

  /// Reports a text of whole lines, such as a page of help.
  package func report(page: String) { report(["text": .text(page)]) { console.write(page) } }

  /// Prints a heading, or a step on the way to the result. `-w json` omits it, and `-w ndjson` prints it as a report.
  package func announce(_ line: String) {
    if !printsFields { console.writeLine(line) } else if format == .ndjson, !line.isEmpty { report(line) }
  }

  /// Prints a line. For a person, it is styled and wrapped at the width of the terminal.
  package func writeLine(_ text: String, style: String) {
    guard personReadsResults else { return console.writeLine(text) }
    for line in console.fitted(text.escapingControls).split(separator: "\n") {
      console.writeRaw(terminalStyle.paint(String(line), style) + "\n")
    }
  }

  /// True if reports are printed as JSON. For `-w json` in etcdctl mode, that depends on the kind of output.
  package var printsFields: Bool {
    switch format {
    case .ndjson: true
    case .json: audience != .etcdctl || command.output == .lines || command.output == .differences
    default: false
    }
  }

  /// True if all reports go into one JSON document. A command that never ends prints each report separately.
  var needsDocument: Bool { format == .json && printsFields && !command.effects.contains(.keepsRunning) }

  func runInDocument() async throws {
    var invocation = self
    invocation.document = JSONDocument(on: console, isArray: command.output.isArray)
    var isComplete = false
    defer { invocation.document?.end(isComplete: isComplete) }
    try await invocation.resolveAndRun()
    isComplete = true
  }

  // MARK: Displaying keys and values

  /// A key with its revision: `/app/port@812`.
  ///
  /// - Parameter isKey: true for one key, not a directory, even if it ends in a slash. A revision implies it.
  package func shownKey(_ key: Data, at revision: Int64? = nil, isKey: Bool = false) -> Data {
    let suffix = Array((revision.map { "@\($0)" } ?? "").utf8)
    guard personReadsResults, !isHex else { return written(key) + suffix }
    return Data(Quoting.name(key, isKey: isKey || revision != nil).utf8) + suffix
  }

  /// Bytes for a program: unchanged, or escaped with `--hex`.
  package func written(_ bytes: Data) -> Data {
    guard isHex else { return bytes }
    var out = ByteWriter()
    out.hexEscaped(bytes)
    return Data(out.bytes)
  }

  /// True if `diff` and `grep` work on values as `get` shows them to a person, and not as they are stored.
  package var decodesValues: Bool {
    !isHex && (format == .yaml || (console.isTerminal && session.settings.decodesValues))
  }

  package var terminalStyle: TerminalStyle {
    let settings = session.settings
    return TerminalStyle(
      color: console.isColored && settings.isColored, decodes: settings.decodesValues, width: Terminal.size?.columns)
  }
}

extension ShellError {
  package init(_ error: UnsupportedFormat) { self.init(error.message, status: ExitStatus.unsupported) }
}
