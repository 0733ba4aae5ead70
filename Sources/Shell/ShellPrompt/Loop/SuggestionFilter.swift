import ShellCore
import ShellLanguage
import Synchronization

/// Decides which lines of the history are suggested to a user: none with a mistake, and none that has just failed.
final class SuggestionFilter: Sendable {
  private let table: CommandTable
  private let failed = Mutex<Set<String>>([])

  init(table: CommandTable) { self.table = table }

  func learn(_ line: String, hasFailed: Bool) {
    failed.withLock { failed in
      if hasFailed { failed.insert(line) } else { failed.remove(line) }
    }
  }

  func allows(_ line: String, _ settings: Settings) -> Bool {
    if failed.withLock({ $0.contains(line) }) { return false }
    // Further lines may belong to the first command.
    guard let statement = try? Tokenizer.firstStatement(in: line, rule: table.systemLineRule(settings)) else {
      return false
    }
    if case .success = Line(statement, table, settings).command { return true }
    let spellings = FamiliarSpellings(table: table, settings: settings)
    if CommandList(statement, table, settings).commands.allSatisfy(spellings.understands) { return true }
    // With the value of its variable, the line may be valid.
    return statement.words.contains { !$0.variableParts.isEmpty }
  }
}
