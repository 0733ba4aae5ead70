import ShellLanguage
import ShellSyntax
import SystemShell

/// The part of a pasted line from its first pipe or output redirection on.
///
/// etch runs this part in a separate Bash process. For a redirection, it pipes the output to `cat > FILE` there.
struct PastedTail {
  let sign: Word  // The operator with which this part begins.
  /// The line with a placeholder for the etch command.
  private let line: SystemLine

  /// Nil if the statement has no such part.
  init?(of statement: Statement) {
    let redirections = statement.redirections
    if let output = redirections.output {
      sign = output.sign
      line = SystemLine("etch \(sign.text)" + String(decoding: output.text.words.withLineFeeds, as: UTF8.self))
    } else if let surplus = redirections.input?.surplus, let first = surplus.first {
      sign = first
      line = SystemLine("etch " + String(decoding: surplus.typedText, as: UTF8.self))
    } else {
      return nil
    }
  }

  /// Describes the first construct that would behave differently than in a shell script; nil if there is none.
  var unsupportedSyntax: String? {
    let tokens = line.outline.tokens
    guard line.outline.isComplete, let last = tokens.last, last.kind == .word || [")", ";"].contains(last.text) else {
      return "an unfinished command"
    }
    if tokens.flatMap(\.variables).contains(where: { $0.name == "0" || $0.name == "BASH_SOURCE" }) {
      return "the script's name"
    }
    // Allow only output redirections here. Another word, as in `del /a > log --prefix`, would be passed to `cat`.
    let commands = line.commands.drop { $0.words.first?.range.lowerBound != 0 }
    guard let own = commands.first, own.words.count == 1, own.redirections.allSatisfy({ $0.sign.contains(">") }),
      commands.dropFirst().first?.separator != "&"
    else { return "an argument or input" }
    for command in laterCommands where ["exit", "exec", "return"].contains(command.name) {
      // Only a failing `exit` is supported, because it stops the etch script too. A bare `exit` fails only after `||`.
      let status = command.call.dropFirst().first.flatMap { Int($0.text) }
      let isFailure = if let status { status != 0 } else { command.separator == "||" }
      if command.name != "exit" || !isFailure { return "`\(command.name)`" }
    }
    return nil
  }

  /// True if a command changes the shell's state, as in `> log && cd prod`. Later lines would not see that change.
  var changesShell: Bool {
    laterCommands.contains { SystemLine.stateBuiltins.contains($0.name) || ($0.call.isEmpty && !$0.words.isEmpty) }
  }

  /// The commands after `;`, `&&` and `||`. Those in a pipeline or in parentheses run in subshells, and are left out.
  private var laterCommands: [SystemCommand] { line.commands.filter { !$0.isInSubshell && !$0.separator.isEmpty } }
}
