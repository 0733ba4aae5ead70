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
    // Left-align the text and disable hyphenation, which would break searches for long names.
    text += ".nh\n.ad l\n"
    self.section("NAME")
    text += "\(Self.escaped(name)) \\- \(Self.escaped(summary))\n"
  }

  public mutating func section(_ title: String) { text += ".SH \(Self.quoted(title))\n" }

  public mutating func subsection(_ title: String) { text += ".SS \(Self.quoted(title))\n" }

  /// Adds paragraphs that are separated by blank lines. A paragraph with indented lines keeps its line breaks.
  public mutating func paragraphs(_ content: String) {
    for paragraph in content.split(separator: "\n\n") {
      text += ".PP\n"
      let lines = paragraph.split(separator: "\n")
      if lines.contains(where: { $0.hasPrefix(" ") }) {
        preformatted(lines)
      } else {
        for line in lines { text += Self.escaped(line) + "\n" }
      }
    }
  }

  /// Adds lines that are shown as they are.
  public mutating func example(_ content: String) {
    text += ".PP\n.RS 4\n"
    preformatted(content.split(separator: "\n", omittingEmptySubsequences: false))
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

  private mutating func preformatted(_ lines: [Substring]) {
    text += ".nf\n"
    for line in lines { text += Self.escaped(line) + "\n" }
    text += ".fi\n"
  }

  private static func quoted(_ title: String) -> String { "\"\(escaped(title).replacing("\"", with: "\\(dq"))\"" }

  /// Escapes the characters that troff would read as markup, such as a backslash or a leading dot, and those that it
  /// would replace with typographic forms, which cannot be pasted into a command line.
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
