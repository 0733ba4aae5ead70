import EtcdAPI
import GRPCWire
import NIOCore

extension RemoteEtcd: LeaseRenewalSource {
  struct Renewals {
    var stream: RenewalStream?
    /// The number of tasks in ``RemoteEtcd/keepingRenewalStream(_:)``.
    var keeperCount = 0
    /// Whether each endpoint is etcd's gRPC proxy. The entry is absent before the check, and false during it.
    var isProxy: [String: Bool] = [:]
  }

  /// Keeps one renewal stream open during `body`, because a server that is shutting down still serves open streams.
  package func keepingRenewalStream(_ body: () async throws -> Void) async throws {
    renewals.withLock { $0.keeperCount += 1 }
    await openStreamInAdvance()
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
    var lastUsed: Connector.Live?
    do throws(EtcdError) {
      return try await attempt(RPCs.leaseKeepAlive.method, needsLeader: true, fallback: openRenewalStream?.live) {
        (live, metadata, timeLeft) async throws(GRPCStatus) -> LeaseKeepAliveResponse in
        lastUsed = live
        let response = try await renew(request, over: live, metadata, until: .now + timeLeft)
        detectProxyOnce(at: live, metadata)
        return response
      }.result
    } catch {
      // Switch endpoints whatever the error's code, because a leader whose disk hangs responds with `unknown`. Only a
      // denial says nothing about the member.
      if let lastUsed, !Task.isCancelled, !error.is(.permissionDenied, .userEmpty) { connector.leave(lastUsed) }
      throw error
    }
  }

  /// The time to allow for a shutdown. With its default election timeout, etcd waits seven seconds for open streams.
  private static let stopDelayMax = Duration.seconds(10)

  /// Extends the deadline of a call that waits for a server to restart. A stopping etcd refuses connections, but keeps
  /// running while this client's renewal stream is open. That delay must not count against the call.
  ///
  /// - Returns: the deadline of a call that began at `start`, and whose connections were refused; nil for no change.
  func deadlineAllowingForShutdown(ofCallAt start: ContinuousClock.Instant, timeout: Duration)
    -> ContinuousClock.Instant?
  {
    // Don't extend a shortened timeout: it belongs to a probe, whose caller needs a prompt answer.
    guard timeout >= configuration.commandTimeout, let stream = renewals.withLock({ $0.stream }) else { return nil }
    return min(stream.lastOpen, start + Self.stopDelayMax) + timeout  // The timeout starts when the stream ends.
  }

  private var openRenewalStream: RenewalStream? {
    renewals.withLock { renewals in
      guard let stream = renewals.stream, stream.isOpen else { return nil }
      return stream
    }
  }

  /// Opens the stream early, in case the server starts to shut down before the first renewal. Failures are ignored.
  private func openStreamInAdvance() async {
    guard openRenewalStream == nil, let live = connector.live, let login = authenticator.metadata else { return }
    let metadata = login.fields + (connector.canFailOver ? Self.requireLeaderMetadata : [])
    guard let stream = try? await RenewalStream(over: live, metadata, on: dialer.loop) else { return }
    await saveForReuseOrClose(stream)
  }

  private func renew(
    _ request: LeaseKeepAliveRequest, over live: Connector.Live, _ metadata: Authenticator.Metadata,
    until deadline: ContinuousClock.Instant
  ) async throws(GRPCStatus) -> LeaseKeepAliveResponse {
    if let stream = openRenewalStream, stream.live.connection === live.connection {
      do throws(GRPCStatus) {
        return try await stream.renew(request, until: deadline)
      } catch {
        // Give up after a timeout or a cancellation. After other errors, continue with a new stream, because the error
        // may affect only this stream, as an expired token does.
        if error == .deadlineExceeded || Task.isCancelled { throw error }
      }
    }
    let stream = try await RenewalStream(over: live, metadata, on: dialer.loop)
    do throws(GRPCStatus) {
      let response = try await stream.renew(request, until: deadline)
      await saveForReuseOrClose(stream)
      return response
    } catch {
      await stream.close()
      throw error
    }
  }

  private func saveForReuseOrClose(_ stream: RenewalStream) async {
    let isSavedForReuse = renewals.withLock { renewals in
      guard renewals.keeperCount > 0, renewals.isProxy[stream.live.endpoint.text] != true else { return false }
      if let old = exchange(&renewals.stream, with: stream) { Task { await old.close() } }
      return true
    }
    if !isSavedForReuse { await stream.close() }
  }

  private func detectProxyOnce(at live: Connector.Live, _ metadata: Authenticator.Metadata) {
    renewals.withLock { renewals in
      guard renewals.keeperCount > 0, renewals.isProxy[live.endpoint.text] == nil else { return }
      renewals.isProxy[live.endpoint.text] = false
      Task { try await stopKeepingStreamsIfProxy(live, metadata) }
    }
  }

  /// Stops reusing streams if the endpoint is etcd's gRPC proxy. On a reused stream, the proxy responds only when it
  /// next renews the lease itself, which may be too late. The proxy keeps its own stream to the member open anyway.
  private func stopKeepingStreamsIfProxy(_ live: Connector.Live, _ metadata: Authenticator.Metadata) async throws {
    let list = try await live.connection.unary(
      path: RPCs.memberList.path, metadata: metadata, message: ByteBuffer(), timeout: configuration.commandTimeout)
    guard try MemberListResponse.decoded(from: list, of: live.endpoint).members.contains(where: \.isProxy) else {
      return
    }
    let sharedStream = renewals.withLock { renewals in
      renewals.isProxy[live.endpoint.text] = true
      return renewals.stream.take()
    }
    await sharedStream?.close()
  }
}
