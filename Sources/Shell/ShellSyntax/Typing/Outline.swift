import ShellLanguage

/// The commands and keywords in lines that may be unfinished or wrong, as a ``BlockReader`` splits them.
package struct Outline {
  package private(set) var commands: [Statement] = []
  /// The keywords, and each `!` that negates.
  package private(set) var keywords: [Word] = []
  /// The words after each `for`.
  package private(set) var loopHeaders: [[Word]] = []
  /// The words after which a command begins.
  private(set) var commandMarks: [Word] = []
  /// True if a block needs more lines.
  let isOpen: Bool

  package init(_ lines: [Statement], _ parser: Parser) {
    var reader = BlockReader(parser)
    // A line that can't be split still has its secrets.
    let unreadable = lines.filter { (try? reader.split($0)) == nil }
    isOpen = reader.isOpen && unreadable.isEmpty
    for piece in reader.pieces {
      switch piece {
      case .command(let statement): commands.append(statement)
      case .header(let words): loopHeaders.append(words)
      case .separator(_, let word): commandMarks.append(word)
      case .negation(let word):
        keywords.append(word)
        commandMarks.append(word)
      case .keyword(let keyword, let word):
        keywords.append(word)
        if keyword.precedesCommand { commandMarks.append(word) }
      }
    }
    commands += unreadable
  }

  /// The variable of each `for`.
  package var loopVariables: [String] { loopHeaders.compactMap(\.first?.text) }
}
