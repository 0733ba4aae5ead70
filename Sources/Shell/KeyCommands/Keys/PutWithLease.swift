import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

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
    if let timeToLive, timeToLive.wholeSeconds <= 0 {
      throw ShellError.badArguments("--ttl must be at least a second", at: word(of: PutFlags.timeToLive))
    }
    try await checkObjectStays(in: request)
    if self[DryRun.flag] { return try await preview(request, when: condition) }
    if asks { try await confirmValue(of: request) }
    guard let timeToLive else { return try await etcd.put(request, when: condition) }
    var request = request
    request.lease = try await etcd.leaseGrant(.with { $0.ttl = timeToLive.wholeSeconds }).id
    do throws(EtcdError) {
      let outcome = try await etcd.put(request, when: condition)
      if case .refused = outcome { await revoke(request.lease) }
      return outcome
    } catch {
      if error.isRefusal { await revoke(request.lease) }
      throw error
    }
  }

  private func revoke(_ lease: Int64) async { _ = try? await etcd.leaseRevoke(.with { $0.id = lease }) }

  private func preview(_ request: PutRequest, when condition: WriteCondition?) async throws -> WriteOutcome<
    PutResponse
  >? {
    let plan = Plan(invocation: self)
    let outcome = try await plan.dryRunEtcd.put(request, when: condition)
    if case .refused = outcome { return outcome }
    let transaction = TxnRequest.with { $0.success = [.with { $0.requestPut = request }] }
    try await plan.showIfDryRun(try await TransactionPreview(of: transaction, on: etcd).changes)
    return nil
  }
}
