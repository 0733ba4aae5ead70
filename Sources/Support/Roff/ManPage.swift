/// Builds a manual page in the markup of man(7).
///
///     .SH OPTIONS             <- section("OPTIONS")
///     .TP
///     .B \-\-prefix           <- item("--prefix", "…")
///     get keys with this prefix
public struct ManPage: Sendable {
  /// The page so far.
  public private(set) var text: String

  /// - Parameters:
  ///   - section: 1 for a command, 8 for a server.
  ///   - source: the program's name and version, for the footer.
  public init(_ name: String, section: Int, source: String, summary: String) {
    text = ".TH \(name.uppercased()) \(section) \"\" \"\(source)\"\n"
    // Hyphenated names of variables could not be searched for.
    text += ".nh\n.ad l\n"
    self.section("NAME")
    text += "\(Self.escaped(name)) \\- \(Self.escaped(summary))\n"
  }

  public mutating func section(_ title: String) { text += ".SH \(Self.quoted(title))\n" }

  public mutating func subsection(_ title: String) { text += ".SS \(Self.quoted(title))\n" }

  /// Adds paragraphs, which blank lines separate. Indented lines keep their line ends.
  public mutating func paragraphs(_ content: String) {
    for paragraph in content.split(separator: "\n\n") {
      text += ".PP\n"
      let lines = paragraph.split(separator: "\n")
      if lines.contains(where: { $0.hasPrefix(" ") }) {
        lineForLine(lines)
      } else {
        for line in lines { text += Self.escaped(line) + "\n" }
      }
    }
  }

  /// Adds lines that are shown as they are.
  public mutating func example(_ content: String) {
    text += ".PP\n.RS 4\n"
    lineForLine(content.split(separator: "\n", omittingEmptySubsequences: false))
    text += ".RE\n"
  }

  /// Adds a term, and its explanation indented below it.
  public mutating func item(_ term: String, _ explanation: String) {
    text += ".TP\n.B \(Self.escaped(term))\n\(Self.escaped(explanation))\n"
  }

  /// Indents what `body` adds.
  public mutating func indented(_ body: (inout ManPage) -> Void) {
    text += ".RS\n"
    body(&self)
    text += ".RE\n"
  }

  private mutating func lineForLine(_ lines: [Substring]) {
    text += ".nf\n"
    for line in lines { text += Self.escaped(line) + "\n" }
    text += ".fi\n"
  }

  private static func quoted(_ title: String) -> String { "\"\(escaped(title).replacing("\"", with: "\\(dq"))\"" }

  /// Keeps troff from reading markup: a backslash, a line that begins with a dot or an apostrophe. It would also print a
  /// plain hyphen as a dash, which cannot be pasted into a command line.
  private static func escaped(_ content: some StringProtocol) -> String {
    var result = ""
    for character in content {
      switch character {
      case "\\": result += "\\e"
      case "-": result += "\\-"
      case "'": result += "\\(aq"
      case "`": result += "\\(ga"
      case "^": result += "\\(ha"
      case "~": result += "\\(ti"
      case "…": result += "..."
      case ".": result += result.isEmpty || result.hasSuffix("\n") ? "\\&." : "."
      default: result.append(character)
      }
    }
    return result
  }
}
