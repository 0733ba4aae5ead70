import ShellInput
import ShellLanguage
import ShellSyntax

extension ScriptReader {
  /// Reads the rest of the list or block that a statement begins. Nil if the statement is a single command.
  ///
  /// After an error, it isn't known which of the next lines were meant to be conditional, so none of them may run.
  package func block(beginningWith first: Statement, _ blocks: BlockReader) async throws -> Block? {
    var blocks = blocks
    var line = first
    while true {
      if let block = try blocks.add(line) {
        // The separator was a part of the command, as in a transaction.
        if case .command(let step) = block, step.statement.words == first.words { return nil }
        return block
      }
      guard let next = try await nextStatement() else { throw blocks.unfinishedError }
      line = next
    }
  }
}
