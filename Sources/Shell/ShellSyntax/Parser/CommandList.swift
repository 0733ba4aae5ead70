import ShellLanguage

/// The commands of a line such as `cd /app && ls` or `put a 1; put b 2`, which only the prompt accepts.
///
/// Everything after a pipe or redirection is for the system shell, so only the last command can have one.
package struct CommandList {
  /// The commands that are followed by a separator.
  private var finished: [Statement] = []
  /// The rest of the line. Has no words if the line ends in a separator.
  package private(set) var last: Statement

  package var commands: [Statement] { last.words.isEmpty ? finished : finished + [last] }

  /// - Parameter unwrapping: returns a command without a pasted program name, such as `etcdctl`.
  package init(_ statement: Statement, _ parser: Parser, unwrapping: (Statement) -> Statement) {
    let words = statement.commandWords
    var start = 0
    for (index, word) in words.enumerated() {
      if word.isKeyword("--") { break }  // The remaining words are arguments.
      guard word.isKeyword("&&") || word.endsInSemicolon else { continue }
      var command = Statement(words: Array(words[start...index]), line: statement.line)
      if word.endsInSemicolon { command = command.withoutTrailingSemicolon } else { command.words.removeLast() }
      if command.words.isEmpty || parser.takesRestOfLine(unwrapping(command)) { break }
      finished.append(command)
      start = index + 1
    }
    last = statement.replacingCommand(with: Array(words[start...]))
  }
}

extension Parser {
  /// `txn` separates its requests with semicolons, and `alias` may define such a transaction.
  fileprivate func takesRestOfLine(_ statement: Statement) -> Bool {
    guard case .argument(let command, _) = role(of: [], after: statement.words[...], entersDefinitions: false) else {
      return false
    }
    return command.syntax == .requests || command.syntax == .definition
  }
}
