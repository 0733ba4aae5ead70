import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags

extension Invocation {
  /// Puts a key if the condition holds, and attaches it to a new lease if it has a time to live.
  ///
  /// Revokes the lease if nothing was written. If that is uncertain, the lease is left to expire, because the key may
  /// be attached to it.
  ///
  /// - Returns: nil after a dry run of a write that would be made.
  func put(
    _ request: PutRequest, when condition: WriteCondition?, leasedFor timeToLive: Duration?
  ) async throws -> WriteOutcome<PutResponse>? {
    try await warnIfKubernetesWouldDelete(in: request)
    let isDryRun = self[DryRun.flag]
    let isPlain = condition == nil && timeToLive == nil && !isDryRun
    // The callees test for the prompt too, but testing here spares a script's puts two async calls.
    if asksForConfirmation, !isDryRun { try await confirmValue(of: request) }
    // At the prompt, check a new key's name for typos. The same request carries out a plain put to an existing key.
    if isTypedAtPrompt, let response = try await overwriteOrCheckName(with: isPlain ? request : nil) {
      return .done(response)
    }
    if isDryRun { return try await preview(request, when: condition) }
    guard let timeToLive else { return try await send(request, when: condition) }
    var request = request
    request.lease = try await etcd.leaseGrant(.with { $0.ttl = timeToLive.wholeSeconds }).id
    do throws(EtcdError) {
      let outcome = try await send(request, when: condition)
      if case .refused = outcome { await revoke(request.lease) }
      return outcome
    } catch {
      if error.isRefusal { await revoke(request.lease) }
      throw error
    }
  }

  /// Sends the put. If etch itself added `prevKv` and etcd denies it to a write-only user, retries without it.
  private func send(
    _ request: PutRequest, when condition: WriteCondition?
  ) async throws(EtcdError) -> WriteOutcome<PutResponse> {
    do throws(EtcdError) {
      return try await etcd.put(request, when: condition)
    } catch {
      guard error.code == .permissionDenied, request.prevKv, !flags[PutFlags.previous] else { throw error }
      var blind = request
      blind.prevKv = false
      return try await etcd.put(blind, when: condition)
    }
  }

  private func revoke(_ lease: Int64) async { _ = try? await etcd.leaseRevoke(.with { $0.id = lease }) }

  private func preview(
    _ request: PutRequest, when condition: WriteCondition?
  ) async throws -> WriteOutcome<PutResponse>? {
    var plan = Plan(invocation: self)
    if isTypedAtPrompt, showsDiffs {
      plan.show = { change in
        guard change.kind == .overwrite else { return Differences(self).showKey(of: change) }
        console.writeRaw(maskedLines(of: change).map { $0 + "\n" }.joined())
      }
    }
    let outcome = try await plan.dryRunEtcd.put(request, when: condition)
    if case .refused = outcome { return outcome }
    let transaction = TxnRequest.with { $0.success = [.with { $0.requestPut = request }] }
    try await plan.showDryRun(of: try await TransactionPreview(of: transaction, on: etcd).changes)
    return nil
  }
}
