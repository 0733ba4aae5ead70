import ShellLanguage

/// The part of a pasted line from its first pipe or output redirection on.
///
/// Bash itself reads this part, but in a process of its own, and with `cat` in the place of the command.
struct PastedTail {
  /// The builtins that act on the shell itself, and so on the lines that follow.
  static let shellBuiltins: Set<Substring> = [
    ".", "alias", "cd", "declare", "eval", "export", "let", "popd", "pushd", "read", "readonly", "set", "shift",
    "shopt", "source", "trap", "umask", "unset",
  ]

  let sign: Word
  private let line: BashText
  private let text: String

  /// Nil if the statement has no such part.
  init?(of statement: Statement) {
    var words = statement.words.dropFirst(statement.commandWords.count)
    if words.first?.sign == .read { words = words.dropFirst(2) }
    guard let first = words.first else { return nil }
    sign = first
    line = BashText(words)
    text = String(decoding: line.unquoted, as: UTF8.self)
  }

  /// Names what would have another result here than in a shell script; nil if there is nothing.
  var unsupportedSyntax: String? {
    guard line.isComplete, text.last.map("|&<>".contains) == false else { return "an unfinished command" }
    if line.expansions.contains(where: { $0.contains(/\$\{?(0|BASH_SOURCE)/) }) { return "the script's name" }
    // `cat` would get any other word, as in `del /a > log --prefix`.
    guard text.prefixMatch(of: /(?:[\d&]?>[>&|]? ?(?:>\(.*\)|[^\s|&;<>()]++) ?)*(?:$|[|;]|&&)/) != nil else {
      return "an argument or input"
    }
    for (separator, words) in laterCommands where ["exit", "exec", "return"].contains(words[0]) {
      // A failure ends the script here as well.
      let isFailure = words.dropFirst().first.flatMap { Int($0) }.map { $0 != 0 } ?? (separator == "||")
      if words[0] != "exit" || !isFailure { return "`\(words[0])`" }
    }
    return nil
  }

  /// True for `> log && cd prod`, of which the following lines would see nothing.
  var changesShell: Bool {
    laterCommands.contains { Self.shellBuiltins.contains($1[0]) || $1.allSatisfy { $0.contains("=") } }
  }

  /// True for `> log || true`, in which `||` sees only the status of `cat`.
  var handlesFailure: Bool { sign.sign != .pipe && laterCommands.contains { $0 == "||" && $1[0] != "exit" } }

  /// The commands that a shell script would run in its own process, unlike those in a pipeline or in parentheses.
  private var laterCommands: [(separator: Substring, words: [Substring])] {
    var text = text
    // A regular expression would take quadratic time for parentheses that are never closed.
    if let open = text.firstIndex(of: "("), let close = text[open...].lastIndex(of: ")") {
      text.replaceSubrange(open...close, with: " _")
    }
    return text.replacing(/(?:^|[^|])\| ?(?:while|for|if|\{) .* (?:done|fi|\})/, with: " _")
      .matches(of: /(;|&&|\|\|) ?(?:(?:\{|if|then|else|do) )*([^|&; ][^|&;]*)/)
      .map { ($0.1, $0.2.split(separator: " ")) }
  }
}
