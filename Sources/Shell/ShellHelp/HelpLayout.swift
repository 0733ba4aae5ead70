import ShellFlags
import ShellTerminal

/// Fits the lists and paragraphs of a help page to a width. Every result ends with a newline.
package struct HelpLayout {
  typealias Row = (label: String, text: String)

  /// The width in a pipe or a file.
  private static let defaultWidth = 80
  /// Longer lines are hard to read, however wide the terminal is.
  private static let maximumWidth = 100
  /// A longer label gets a line of its own, so that it doesn't push every description to the right.
  private static let maximumLabelWidth = 28

  var width = defaultWidth

  /// Two indented columns, of which the second is wrapped.
  func list(_ rows: [Row]) -> String {
    let limit = min(Self.maximumLabelWidth, width / 2)
    let labelWidth = rows.map(\.label.count).filter { $0 <= limit }.max() ?? limit
    var result = ""
    for row in rows {
      var label = row.label
      if label.count > labelWidth {
        result += "  \(label)\n"
        label = ""
      }
      result += paragraph(row.text, after: "  \(Self.pad(label, labelWidth))  ")
    }
    return result
  }

  func list(of flags: [Flag]) -> String {
    // Long names line up whether or not a short name precedes them.
    let indent = flags.contains { $0.shorthand != nil } ? "    " : ""
    return list(flags.map { ($0.shorthand == nil ? indent + $0.usage : $0.usage, $0.explanation) })
  }

  package func lists(of groups: [GlobalFlags.Group]) -> String {
    groups.map { "\($0.title)\n" + list(of: $0.flags) }.joined(separator: "\n")
  }

  /// Wraps a text, and indents its continuation lines by the width of the label.
  func paragraph(_ text: String, after label: String = "") -> String {
    let indent = String(repeating: " ", count: label.count)
    return label + text.lines(fitting: width - label.count).joined(separator: "\n" + indent) + "\n"
  }

  /// Refills the prose of a command's details. An indented line with a gap of two spaces is a table row, whose last
  /// column is wrapped if it gets at least half the width. Other indented lines, such as examples, are never broken.
  func details(_ text: String) -> String {
    var result = ""
    var lines = text.split(separator: "\n", omittingEmptySubsequences: false)[...]
    while let line = lines.first {
      let prose = lines.prefix { !$0.isEmpty && !$0.hasPrefix(" ") }
      if !prose.isEmpty {
        result += paragraph(prose.joined(separator: " "))
      } else if let row = line.wholeMatch(of: /(?<label>\ +\S.*\ {2,})(?<text>\S.*)/), row.label.count <= width / 2 {
        result += paragraph(String(row.text), after: String(row.label))
      } else {
        result += line + "\n"
      }
      lines.removeFirst(max(1, prose.count))
    }
    return result
  }

  package static func pad(_ text: String, _ width: Int) -> String {
    text + String(repeating: " ", count: max(0, width - text.count))
  }
}

extension HelpLayout {
  package init(for console: Console) {
    if console.isTerminal, let size = Terminal.size { width = min(size.columns, Self.maximumWidth) }
  }
}
