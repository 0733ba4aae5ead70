import EtcdAPI
import Keyspace
import ShellCore

// `undo` keeps the previous values only up to a size limit. If the changes exceed it, the user is told beforehand: in
// the confirmation question, or in a message if `--yes` skips the question.
extension Plan {
  private var undoLimit: Int { invocation.session.withWriteLog { $0.journal.valueLimit } }

  func exceedsUndoLimit(_ survey: Survey, of transaction: TransactionPreview? = nil) async throws -> Bool {
    let room = undoLimit - survey.undoSize
    if room < 0 { return true }
    return try await transaction?.deletedValuesExceed(room) ?? false
  }

  /// Tells the user if the changes are too large to undo. The changes must be safe to compute twice.
  func informOfUndoLimit(before changes: ChangeSet) async throws {
    try await informIfExceeded { try await exceedsUndoLimit(try await survey(changes)) }
  }

  func informOfUndoLimit(before request: TxnRequest) async throws {
    try await informIfExceeded {
      let preview = try await TransactionPreview(of: request, on: invocation.etcd)
      return try await exceedsUndoLimit(try await survey(preview.changes), of: preview)
    }
  }

  private func informIfExceeded(_ isExceeded: () async throws -> Bool) async throws {
    let skipsQuestion = needsConfirmation && mode == .direct && invocation.isTypedAtPrompt
    guard skipsQuestion, await invocation.etcd.mayBeLarger(than: undoLimit) else { return }
    // Ignore errors, because a user may be permitted to write keys but not to read them.
    if (try? await isExceeded()) == true { invocation.inform(invocation.session.announceUndoLimit()) }
    try Task.checkCancellation()
  }
}
