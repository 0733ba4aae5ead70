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
        while !line.hasPrefix(" "), let next = rest.first, !next.isEmpty, !next.hasPrefix(" "), !next.isSuggestedCommand
        {
          line += " " + next
          rest.removeFirst()
        }
        line = Self.wrap(line[...], width)
      }
      lines.append(line)
    }
    return lines.joined(separator: "\n")
  }

  private static func wrap(_ line: Substring, _ width: Int) -> String {
    let label = line.prefixMatch(of: /\ *(?:\S+:\ +|\S.*?\ {2,})?/)?.0 ?? ""
    // Below a wide label, such as a long flag, a small indent has to do.
    let isWide = String(label).columnCount > width / 2
    let indent = isWide ? label.prefix { $0 == " " }.count + 4 : String(label).columnCount
    let margin = String(repeating: " ", count: indent)
    var lines = [String(label)]
    for word in unbreakableParts(of: line[label.endIndex...]) {
      let last = lines[lines.count - 1]
      if last == margin || last == label {
        lines[lines.count - 1] += word
      } else if last.columnCount + 1 + String(word).columnCount <= width {
        lines[lines.count - 1] += " " + word
      } else {
        lines.append(margin + word)
      }
    }
    return lines.joined(separator: "\n")
  }

  /// Splits at spaces, except inside a pair of backticks, which marks something to type.
  private static func unbreakableParts(of text: Substring) -> [Substring] {
    var backticksLeft = text.count { $0 == "`" }
    var isInCode = false
    return text.split(omittingEmptySubsequences: false) { character in
      if character == "`" {
        backticksLeft -= 1
        isInCode = !isInCode && backticksLeft > 0
      }
      return character == " " && !isInCode
    }
  }
}

extension StringProtocol {
  fileprivate var isSuggestedCommand: Bool {
    let text = drop { $0 == " " }
    return SuggestedCommand.Label.allCases.contains { text.starts(with: $0.rawValue) }
  }
}
