import ShellLanguage

/// The part of a pasted line from its first pipe or output redirection on.
///
/// etch runs this part in a separate Bash process. For a redirection, it pipes the output to `cat > FILE` there.
struct PastedTail {
  /// The builtins that act on the shell itself, and so on the lines that follow.
  static let shellBuiltins: Set<Substring> = [
    ".", "alias", "cd", "declare", "eval", "export", "let", "popd", "pushd", "read", "readonly", "set", "shift",
    "shopt", "source", "trap", "umask", "unset",
  ]

  let sign: Word  // The operator with which this part begins.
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

  /// Describes the first construct that would behave differently than in a shell script; nil if there is none.
  var unsupportedSyntax: String? {
    guard line.isComplete, let last = text.last, !"|&<>".contains(last) else { return "an unfinished command" }
    if line.expansions.contains(where: { $0.contains(/\$\{?(0|BASH_SOURCE)/) }) { return "the script's name" }
    // Allow only redirections here, because another word, as in `del /a > log --prefix`, would be passed to `cat`.
    let onlyRedirectionsUntilNextCommand = /(?:[\d&]?>[>&|]? ?(?:>\(.*\)|[^\s|&;<>()]++) ?)*(?:$|[|;]|&&)/
    guard text.prefixMatch(of: onlyRedirectionsUntilNextCommand) != nil else { return "an argument or input" }
    for (separator, words) in laterCommands where ["exit", "exec", "return"].contains(words[0]) {
      // Only a failing `exit` is supported, because it stops the etch script too. A bare `exit` fails only after `||`.
      let status = words.dropFirst().first.flatMap { Int($0) }
      let isFailure = if let status { status != 0 } else { separator == "||" }
      if words[0] != "exit" || !isFailure { return "`\(words[0])`" }
    }
    return nil
  }

  /// True if a command changes the shell's state, as in `> log && cd prod`. Later lines would not see that change.
  var changesShell: Bool {
    laterCommands.contains { _, words in
      Self.shellBuiltins.contains(words[0]) || words.allSatisfy { $0.contains("=") }
    }
  }

  /// True if `||` follows a redirection, as in `> log || true`. It then sees the status of `cat`, not of the command.
  var handlesFailure: Bool {
    sign.sign != .pipe && laterCommands.contains { $0.separator == "||" && $0.words[0] != "exit" }
  }

  /// The commands after `;`, `&&` and `||`. Those in a pipeline or in parentheses run in subshells, and are left out.
  private var laterCommands: [(separator: Substring, words: [Substring])] {
    var text = text
    // Replace subshells with the placeholder `_`. A regex would take quadratic time for unclosed parentheses.
    if let open = text.firstIndex(of: "("), let close = text[open...].lastIndex(of: ")") {
      text.replaceSubrange(open...close, with: " _")
    }
    let pipedBlock = /(?:^|[^|])\| ?(?:while|for|if|\{) .* (?:done|fi|\})/
    return text.replacing(pipedBlock, with: " _")
      .matches(of: /(?<separator>;|&&|\|\|) ?(?:(?:\{|if|then|else|do) )*(?<command>[^|&; ][^|&;]*)/)
      .map { ($0.separator, $0.command.split(separator: " ")) }
  }
}
