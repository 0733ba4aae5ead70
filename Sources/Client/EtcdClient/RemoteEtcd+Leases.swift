import EtcdAPI
import GRPCWire
import NIOCore

extension RemoteEtcd: LeaseRenewalSource {
  struct Renewals {
    var stream: RenewalStream?
    /// The number of tasks in ``RemoteEtcd/keepingRenewalStream(_:)``.
    var keeperCount = 0
    /// Whether an endpoint is etcd's gRPC proxy; false until it has answered.
    var isProxy: [String: Bool] = [:]
  }

  package func keepingRenewalStream(_ body: () async throws -> Void) async throws {
    renewals.withLock { $0.keeperCount += 1 }
    var failure: (any Error)?
    do { try await body() } catch { failure = error }
    let unused = renewals.withLock { renewals in
      renewals.keeperCount -= 1
      return renewals.keeperCount == 0 ? renewals.stream.take() : nil
    }
    await unused?.close()
    if let failure { throw failure }
  }

  public func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
    try await attempt(RPCs.leaseKeepAlive.method, needsLeader: true, fallback: openRenewalStream?.live) {
      (live, metadata, timeLeft) async throws(GRPCStatus) in
      try await renew(request, over: live, metadata, until: .now + timeLeft)
    }.result
  }

  private var openRenewalStream: RenewalStream? { renewals.withLock { $0.stream?.isOpen == true ? $0.stream : nil } }

  private func renew(
    _ request: LeaseKeepAliveRequest, over live: Connector.Live, _ metadata: Authenticator.Metadata,
    until deadline: ContinuousClock.Instant
  ) async throws(GRPCStatus) -> LeaseKeepAliveResponse {
    if let stream = openRenewalStream, stream.live.connection === live.connection {
      do throws(GRPCStatus) {
        return try await stream.renew(request, until: deadline)
      } catch {
        // Other errors may concern only that stream, as when its token has expired.
        if error == .deadlineExceeded || Task.isCancelled { throw error }
      }
    }
    let call = try await live.connection.open(path: RPCs.leaseKeepAlive.path, metadata: metadata)
    let stream = RenewalStream(call, over: live)
    do throws(GRPCStatus) {
      let response = try await stream.renew(request, until: deadline)
      if !keep(stream, metadata) { await stream.close() }
      return response
    } catch {
      await stream.close()
      throw error
    }
  }

  /// - Returns: false if later renewals won't use the stream.
  private func keep(_ stream: RenewalStream, _ metadata: Authenticator.Metadata) -> Bool {
    let endpoint = stream.live.endpoint.text
    return renewals.withLock { renewals in
      guard renewals.keeperCount > 0, renewals.isProxy[endpoint] != true else { return false }
      if let old = exchange(&renewals.stream, with: stream) { Task { await old.close() } }
      if renewals.isProxy.updateValue(false, forKey: endpoint) == nil {
        Task { try await stopKeepingStreamsIfProxy(stream.live, metadata) }
      }
      return true
    }
  }

  /// On a lasting stream, etcd's gRPC proxy answers only when it next renews the lease by itself, which can take longer
  /// than a renewal may. Its own stream to the member lasts anyway.
  private func stopKeepingStreamsIfProxy(_ live: Connector.Live, _ metadata: Authenticator.Metadata) async throws {
    let list = try await live.connection.unary(
      path: RPCs.memberList.path, metadata: metadata, message: ByteBuffer(), timeout: configuration.commandTimeout)
    guard try MemberListResponse.decoded(from: list, of: live.endpoint).members.contains(where: \.isProxy) else {
      return
    }
    let kept = renewals.withLock { renewals in
      renewals.isProxy[live.endpoint.text] = true
      return renewals.stream.take()
    }
    await kept?.close()
  }
}
