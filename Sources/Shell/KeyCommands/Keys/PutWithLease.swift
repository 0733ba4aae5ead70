import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

extension Invocation {
  /// Puts a key if the condition holds, and attaches it to a new lease if it has a time to live.
  ///
  /// Revokes the lease if nothing was written. If that is uncertain, the lease is left to expire, because the key may
  /// be attached to it.
  func put(
    _ request: PutRequest, when condition: WriteCondition?, leasedFor timeToLive: Duration?
  ) async throws -> WriteOutcome<PutResponse> {
    guard let timeToLive else { return try await etcd.put(request, when: condition) }
    var request = request
    request.lease = try await grantLease(for: timeToLive)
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

  private func grantLease(for timeToLive: Duration) async throws -> Int64 {
    let seconds = timeToLive.wholeSeconds
    guard seconds > 0 else {
      throw ShellError.badArguments("--ttl must be at least a second", at: word(of: PutFlags.timeToLive))
    }
    return try await etcd.leaseGrant(.with { $0.ttl = seconds }).id
  }
}

extension Duration {
  /// A lease's time to live: etcd counts whole seconds, so a fraction is rounded up.
  var wholeSeconds: Int64 { components.seconds + (components.attoseconds > 0 ? 1 : 0) }
}
