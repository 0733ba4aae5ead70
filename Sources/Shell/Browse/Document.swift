import Essentials
import GoText
import ShellOutput
import ShellTerminal

/// A key's value, laid out as lines that fit the width of the browser's value pane.
struct Document: Sendable, Equatable {
  struct Source: Sendable, Equatable {
    var key: Data
    var revision: Int64
    var columns: Int
    var isHex: Bool
  }

  /// The inputs of this layout, so that the browser can tell when the layout is out of date.
  let source: Source
  let mayBeSecret: Bool
  private let text: [ScreenLine]
  /// The value in the hexadecimal view, whose lines are formatted on demand. Nil in the text view.
  private let bytes: Data?

  init(_ value: Data, _ source: Source, under policy: SecretPolicy) {
    self.source = source
    mayBeSecret = policy.hides(value, named: source.key)
    bytes = source.isHex ? value : nil
    text = (source.isHex ? [] : ColoredValue(value).lines).flatMap { pieces in
      var line = ScreenLine()
      for (text, style) in pieces { line.add(String(text.replacing("\t", with: "    ")), style) }
      return line.hardWrapped(to: source.columns)
    }
  }

  private var bytesPerLine: Int { source.columns >= 72 ? 16 : 8 }

  var count: Int { bytes.map { ($0.count + bytesPerLine - 1) / bytesPerLine } ?? text.count }

  /// One line of the text, or of the hexadecimal view: `000010  68 6f 73 74 …  host…`.
  subscript(line: Int) -> ScreenLine {
    guard let bytes else { return text[line] }
    let start = line * bytesPerLine
    let part = bytes.dropFirst(start).prefix(bytesPerLine)
    let codes = part.map { $0.hexadecimal(digits: 2) + " " }.joined()
    let characters = part.map { (0x20..<0x7f).contains($0) ? String(Unicode.Scalar($0)) : "." }.joined()
    let padding = String(repeating: " ", count: (bytesPerLine - part.count) * 3)
    return "\(start.hexadecimal(digits: 6))  \(codes)\(padding)\(characters)"
  }
}
