import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

// Plans that consist of a single request. The individual changes are computed only for a preview.
extension Plan {
  /// Sends a transaction. If the user confirms it, adds the condition that its keys are still as they were shown.
  ///
  /// - Parameter send: sends the request without that condition.
  /// - Returns: nil after a dry run.
  func carryOut(_ request: TxnRequest, otherwise send: () async throws -> TxnResponse) async throws -> TxnResponse? {
    switch mode {
    case .dryRun:
      try await showDryRun(of: try await TransactionPreview(of: request, on: invocation.etcd).changes)
      return nil
    case .direct:
      try await informOfUndoLimit(before: request)
      return try await send()
    case .confirmed:
      guard let preview = try await confirm(request) else { return try await send() }
      return try await sendIfUnchanged(request, since: preview, otherwise: send)
    }
  }

  /// Sends a deletion, as a conditional transaction if it was confirmed. Returns nil after a dry run.
  func carryOut(_ request: DeleteRangeRequest) async throws -> DeleteRangeResponse? {
    guard isPreviewed || needsConfirmation else { return try await invocation.etcd.deleteRange(request) }
    let response = try await carryOut(TxnRequest(deleting: request)) {
      TxnResponse(wrapping: try await invocation.etcd.deleteRange(request))
    }
    return response?.onlyDeletion
  }

  /// Previews or confirms a request that can't be made conditional. Throws if its keys change during the confirmation.
  ///
  /// - Returns: false after a dry run.
  func confirmUnguarded(_ preview: ChangeSet, asking question: (ChangeSet.Summary) -> String) async throws -> Bool {
    guard isPreviewed else { return true }
    if isDryRun {
      try await showDryRun(of: preview)
      return false
    }
    var confirmedChanges: Set<Int> = []
    do {
      let survey = try await survey(preview) {
        for change in $0.changes { confirmedChanges.insert(change.fingerprint) }
      }
      try await invocation.confirm(await survey.question(question(survey.summary), by: invocation))
    } catch let error as EtcdError where error.code == .permissionDenied {
      try await confirmWithoutPreview()
      return true
    }
    try await preview.walk { step in
      for change in step.changes where !confirmedChanges.contains(change.fingerprint) {
        throw ShellError.changedMeanwhile(change.key)
      }
    }
    return true
  }

  /// - Returns: what the user has agreed to; nil if the user may not read the keys, and has agreed without seeing them.
  private func confirm(_ request: TxnRequest) async throws -> TransactionPreview? {
    do {
      let preview = try await TransactionPreview(of: request, on: invocation.etcd)
      try await confirm(try await survey(preview.changes), of: preview)
      return preview
    } catch let error as EtcdError where error.code == .permissionDenied {
      try await confirmWithoutPreview()
      return nil
    }
  }

  private func confirmWithoutPreview() async throws {
    try await invocation.confirm(
      "the affected keys cannot be shown, because you do not have permission to read them; continue?")
  }

  private func sendIfUnchanged(
    _ request: TxnRequest, since preview: TransactionPreview, otherwise send: () async throws -> TxnResponse
  ) async throws -> TxnResponse {
    do throws(EtcdError) {
      var response = try await invocation.etcd.txn(preview.guarded)
      if response.succeeded {
        // Report the result of the user's own comparisons, not that of the added condition.
        response.succeeded = preview.holds
        return response
      }
    } catch {
      // With NOSPACE, etcd may refuse a transaction but accept a deletion. So check the keys here, and call `send`.
      let onlyDeletes = request.success.allSatisfy { !$0.requestDeleteRange.key.isEmpty }
      guard error.is(.noSpace), onlyDeletes else { throw error }
      if try await preview.changedKey() == nil { return try await send() }
    }
    throw ShellError.changedMeanwhile(try? await preview.changedKey())
  }
}

extension TxnRequest {
  fileprivate init(deleting request: DeleteRangeRequest) {
    self.init()
    success = [.with { $0.requestDeleteRange = request }]
  }
}

extension TxnResponse {
  fileprivate init(wrapping deletion: DeleteRangeResponse) {
    self.init()
    header = deletion.header
    responses = [.with { $0.responseDeleteRange = deletion }]
  }

  fileprivate var onlyDeletion: DeleteRangeResponse {
    var deletion = responses[0].responseDeleteRange
    deletion.header = header
    return deletion
  }
}

extension KeyChange {
  fileprivate var fingerprint: Int { key.fingerprint(with: old?.modRevision) }
}
