import EtcdAPI
import ShellLanguage

extension String {
  /// Wraps lines that are wider than the screen between words, and indents them like the text they belong to:
  ///
  ///     remedy: check whether the write took effect
  ///             before repeating it
  ///
  /// Lines that follow in the same paragraph are refilled. A suggested command is left to the terminal, which wraps it
  /// without a line break, so that it can be copied whole.
  func wrapped(to width: Int) -> String {
    var lines: [String] = []
    var rest = split(separator: "\n", omittingEmptySubsequences: false)[...]
    while var line = rest.popFirst().map(String.init) {
      if line.columnCount > width, !line.isSuggestedCommand {
        while !line.hasPrefix(" "), let next = rest.first, next.continuesParagraph {  // Indented lines stand alone.
          line += " " + next
          rest.removeFirst()
        }
        line = Self.wrap(line[...], width)
      }
      lines.append(line)
    }
    return lines.joined(separator: "\n")
  }

  /// Breaks a paragraph between words into lines of at most this width. Text in backticks is never broken.
  package func lines(fitting width: Int) -> [String] { Self.fill(self[...], firstWidth: width, width: width) }

  private static func wrap(_ line: Substring, _ width: Int) -> String {
    // The label is the indentation, plus a leading `word: ` or a first column that ends in two or more spaces.
    let label = line.prefixMatch(of: /\ *(?:\S+:\ +|\S.*?\ {2,})?/)?.0 ?? ""
    // Aligning below a wide label, such as a long flag, would leave too little room, so indent by four instead.
    let isWide = String(label).columnCount > width / 2
    let indent = isWide ? label.prefix { $0 == " " }.count + 4 : String(label).columnCount
    let margin = String(repeating: " ", count: indent)
    let lines = fill(line[label.endIndex...], firstWidth: width - String(label).columnCount, width: width - indent)
    return String(label) + lines.joined(separator: "\n" + margin)
  }

  private static func fill(_ text: Substring, firstWidth: Int, width: Int) -> [String] {
    var lines: [String] = []
    var line = ""
    for word in unbreakableParts(of: text).map(String.init) {
      let limit = lines.isEmpty ? firstWidth : width
      if line.isEmpty {
        line = word
      } else if line.columnCount + 1 + word.columnCount <= limit {
        line += " " + word
      } else {
        lines.append(line)
        line = word
      }
    }
    return lines + [line]
  }

  /// Splits at spaces, except inside a pair of backticks, which marks something to type.
  private static func unbreakableParts(of text: Substring) -> [Substring] {
    var backticksLeft = text.count { $0 == "`" }
    var isInCode = false
    return text.split(omittingEmptySubsequences: false) { character in
      if character == "`" {
        backticksLeft -= 1
        isInCode = !isInCode && backticksLeft > 0  // A final, unpaired backtick opens nothing.
      }
      return character == " " && !isInCode
    }
  }
}

extension StringProtocol {
  fileprivate var continuesParagraph: Bool { !isEmpty && !hasPrefix(" ") && !isSuggestedCommand }

  fileprivate var isSuggestedCommand: Bool {
    let text = drop { $0 == " " }
    return SuggestedCommand.Label.allCases.contains { text.starts(with: $0.rawValue) }
  }
}
