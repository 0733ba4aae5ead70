import EtcdAPI
import GoText
import Keyspace
import ShellOutput

extension Journal {
  /// The warning for a write whose previous values don't fit in memory.
  package var limitWarning: String {
    "`undo` will work only until the next compaction, because the previous values exceed \(sizeText(Int64(valueLimit)))"
  }
}

extension Session {
  /// The width to which `undo` shortens a typed line when it asks whether to revert that line.
  private static let quotedLineWidth = 60

  /// Records the start of a typed line. `undo` reverses all writes of such a line together.
  package func beginTypedLine(_ command: String, text: String) {
    withWriteLog { $0.beginLine(command, text: text.truncated(to: Self.quotedLineWidth)) }
    forgetFailedSwitches()
  }

  /// What `undo` reverses: the last command or loop in a script, and the last line at the prompt.
  package var lastWrite: RecordedWrite? { withWriteLog { $0.journal }.last(wholeLine: isTypedAtPrompt) }

  /// The commands after the last write, which `undo` skips because they changed no keys.
  package var commandsAfterLastWrite: [String] {
    guard isTypedAtPrompt, let lastWrite, lastWrite.mayHaveChangedKeys else { return [] }
    return withWriteLog { $0.journal }.skippedCommands
  }

  package func forget(undone write: RecordedWrite) {
    withWriteLog { $0.journal }.removeLast(wholeLine: isTypedAtPrompt)
    withWriteLog { $0.recordUndone(write) }
  }

  /// Returns the warning to show before a large write, and keeps it from being repeated after the write.
  package func announceUndoLimit() -> String {
    withWriteLog { log in
      log.isLimitAnnounced = true
      return log.journal.limitWarning
    }
  }

  /// Reads the values that the last command has replaced, and keeps them in memory for `undo`.
  /// After an interrupt this does nothing, and the next command's call saves the values.
  ///
  /// - Returns: a warning if some values weren't saved, so that a compaction would prevent `undo`.
  func savePreviousValues() async -> String? {
    if Task.isCancelled { return nil }
    let journal = withWriteLog { $0.journal }
    do {
      let saving = try await CommandTimeout.$current.withValue(node.commandTimeout) {
        try await journal.savePreviousValues(from: etcd)
      }
      switch saving {
      case .complete: return nil
      case .tooLarge: return withWriteLog { $0.isLimitAnnounced } ? nil : journal.limitWarning
      case .discardedOlderValues:
        return
          "`undo` has reached its memory limit: after the next compaction, you can no longer undo your oldest writes"
      }
    } catch let error as EtcdError where error.code == .permissionDenied {
      // Don't warn, because a user who may write but not read these keys would get the warning after every write.
      return nil
    } catch {
      return "the previous values could not be saved, so `undo` will not work after a compaction"
    }
  }
}
