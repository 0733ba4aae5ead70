import ShellCore
import ShellLanguage
import ShellSyntax
import Synchronization

/// Decides which lines of the history are suggested to a user: none with a mistake, none that has just failed, and none
/// with `--yes`, which may have been meant for another cluster.
final class SuggestionFilter: Sendable {
  private let failed = Mutex<Set<String>>([])

  func learn(_ line: String, hasFailed: Bool) {
    failed.withLock { failed in
      if hasFailed { failed.insert(line) } else { failed.remove(line) }
    }
  }

  func allows(_ line: String, _ translator: Translator) -> Bool {
    if failed.withLock({ $0.contains(line) }) { return false }
    // Check only the first statement for mistakes, because further lines may be its input.
    guard let statement = try? translator.parser.firstStatement(in: line) else { return false }
    // Allow commands that parse (have `layers`) or can be corrected, and any line that a variable may make valid.
    let isRecognized = translator.translate([statement]).allSatisfy { !$0.layers.isEmpty || translator.understands($0) }
    guard isRecognized || statement.words.contains(where: { !$0.variableParts.isEmpty || !$0.expansions.isEmpty })
    else { return false }
    let statements = (try? translator.parser.statements(in: line)) ?? [statement]
    return !translator.translate(statements).contains { $0.skipsConfirmation }
  }
}
