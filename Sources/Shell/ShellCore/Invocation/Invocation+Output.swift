import Essentials
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Invocation {
  /// True if a person reads the results, and not a program or a file that the line names.
  package var isForPerson: Bool { session.isForPerson && !console.isRedirected }

  /// Prints output in the chosen format, as the etcdctl of the server's release writes it.
  package func show(_ output: CommandOutput, part: RangePart = .whole) async throws(ShellError) {
    var writer = outputWriter
    if writer.dependsOnRelease(output) { writer.release = await serverRelease }
    console.result?.take(output, in: format)
    write(formatted: try written(output, part: part, by: writer))
  }

  /// Prints records in the chosen format.
  package func show(_ records: Records) throws(ShellError) { write(formatted: try written(records)) }

  /// The form for a terminal has colours, and has escaped the rest by itself.
  private func write(formatted bytes: [UInt8]) {
    if isForPerson, format == .simple, !isHex { console.writeRaw(bytes) } else { console.write(bytes) }
  }

  /// The records in the chosen format.
  package func written(_ records: Records) throws(ShellError) -> [UInt8] {
    try written(.records(records), by: outputWriter)
  }

  private func written(
    _ output: CommandOutput, part: RangePart = .whole, by writer: OutputWriter
  ) throws(ShellError) -> [UInt8] {
    var out = ByteWriter()
    do {
      try writer.write(output, part: part, to: &out)
    } catch {
      throw ShellError(error.message, status: ExitStatus.badFeature)
    }
    return out.bytes
  }

  /// Throws if the chosen format cannot print this kind of output. Called before a command changes anything.
  package func checkFormat(for kind: CommandOutput.Kind) throws(ShellError) {
    do {
      try format.check(canWrite: kind)
    } catch {
      throw ShellError(error.message, status: ExitStatus.badFeature)
    }
  }

  /// Prints a line that is the same in all of etcdctl's formats, like its results that are not responses.
  ///
  /// - Parameter record: the same for `ndjson`, which otherwise gets the line as `text`.
  package func showLine(_ text: String, as record: @autoclosure () -> Record? = nil) {
    guard format == .ndjson else { return console.write(text + "\n") }
    if let record = record() ?? (text.isEmpty ? nil : ["text": .text(text)]) { show(record) }
  }

  /// Prints whole lines, such as a page of help.
  package func showText(_ text: String) {
    if format == .ndjson { showLine(text) } else { console.write(text) }
  }

  package func show(_ record: Record) { console.write(record.jsonLine) }

  /// Prints a key or directory on its own line, quoted for a person to paste back.
  ///
  /// - Parameter record: the same for `ndjson`, if there is more to say than the key.
  package func showKey(_ key: Data, after lead: String = "", as record: @autoclosure () -> Record? = nil) {
    if format == .ndjson { show(record() ?? ["key": .key(key)]) } else { showLine(shownKey(key), after: lead) }
  }

  /// A key with its revision: `/app/port@812`.
  package func shownKey(_ key: Data, at revision: Int64? = nil) -> Data {
    let suffix = Array((revision.map { "@\($0)" } ?? "").utf8)
    return isForPerson && !isHex
      ? Data(terminalStyle.text(ofKey: key + suffix).utf8) : written(key) + suffix
  }

  /// Bytes for a program: unchanged, or escaped with `--hex`.
  package func written(_ bytes: Data) -> Data {
    guard isHex else { return bytes }
    var out = ByteWriter()
    out.hexEscaped(bytes)
    return Data(out.bytes)
  }

  package func showLine(_ bytes: Data, after lead: String = "") {
    if format == .ndjson { return show(["text": .key(Data(lead.utf8) + bytes)] as Record) }
    console.write { output in
      output.append(contentsOf: lead.utf8)
      output.append(contentsOf: bytes)
      output.append(UInt8(ascii: "\n"))
    }
  }

  /// True if `diff` and `grep` work on values as `get` shows them to a person, and not as they are stored.
  package var decodesValues: Bool {
    !isHex && (format == .yaml || console.isTerminal && session.settings.decodesValues)
  }

  /// The settings for text on a terminal.
  package var terminalStyle: TerminalStyle {
    let settings = session.settings
    return TerminalStyle(
      color: console.isColored && settings.isColored, decodes: settings.decodesValues, width: Terminal.size?.columns)
  }

  private var outputWriter: OutputWriter {
    OutputWriter(format: format, hex: isHex, terminal: isForPerson ? terminalStyle : nil)
  }
}
