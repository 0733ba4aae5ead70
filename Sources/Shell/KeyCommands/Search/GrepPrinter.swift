import Essentials
import ShellCore
import ShellLanguage
import ShellOutput

/// Prints the results of `grep`.
struct GrepPrinter {
  private let form: GrepOptions.Form
  private var listing: Listing
  private let invocation: Invocation
  private let showsKeys: Bool
  private let showsNumbers: Bool
  private let hasContext: Bool
  private var hasPrintedGroup = false

  init(_ options: GrepOptions, _ invocation: Invocation) {
    self.invocation = invocation
    form = options.form
    showsKeys = options.showsKeys
    showsNumbers = options.showsNumbers
    hasContext = options.hasContext
    var names = ["key"]
    if form == .counts { names.append("count") }
    if form == .lines {
      names.append("line")
      if showsNumbers { names.append("number") }
      if hasContext { names.append("context") }
    }
    listing = Listing(names, by: invocation, hasLinesInYAML: true)
  }

  mutating func add(_ lines: [FoundLine], of key: Data) {
    switch form {
    case .nothing: break
    case .keys: if !lines.isEmpty { listing.add(key) }
    case .otherKeys: if lines.isEmpty { listing.add(key) }
    case .counts: emit([.key(key), .count(lines.count)], key: key, text: Data("\(lines.count)".utf8))
    case .lines: for line in lines { addLine(line, of: key) }
    }
  }

  var isEmpty: Bool { listing.isEmpty }

  func finish() async throws { if form != .nothing { try await listing.end() } }

  private mutating func addLine(_ line: FoundLine, of key: Data) {
    if line.kind == .groupStart {
      if hasPrintedGroup, listing.hasLines { invocation.console.writeLine("--") }
      hasPrintedGroup = true
      return
    }
    // `.key` is the field type for any raw bytes, so it also holds the line.
    var record: [Records.Field] = [.key(key), .key(line.text)]
    if showsNumbers { record.append(.count(line.number)) }
    if hasContext { record.append(.flag(line.kind == .context)) }
    emit(
      record, key: key, number: showsNumbers ? line.number : nil, text: line.text,
      separator: line.kind == .context ? "-" : ":")
  }

  /// Outputs one result: as `record` in the structured formats, and otherwise as a line `key:number:text`.
  private mutating func emit(
    _ record: [Records.Field], key: Data, number: Int? = nil, text: Data, separator: String = ":"
  ) {
    listing.add(record) { [showsKeys, form] invocation in
      var middle = showsKeys ? separator : ""
      if let number { middle += "\(number)\(separator)" }
      guard invocation.personReadsResults, !invocation.isHex else {
        let name = showsKeys ? invocation.written(key) : Data()
        let end = form == .counts ? text : invocation.written(text)
        return invocation.console.writeLine(name + Array(middle.utf8) + end)
      }
      let name = invocation.terminalStyle.paint(
        Quoting.name(invocation.displayedKey(key), isKey: true), TerminalStyle.key)
      invocation.console.writeRaw("\(showsKeys ? name : "")\(middle)\(Quoting.pastable(text))\n")
    }
  }
}
