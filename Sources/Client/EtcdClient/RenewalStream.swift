import EtcdAPI
import GRPCWire
import NIOCore
import Synchronization

/// A `LeaseKeepAlive` call. All leases of a client share it, because proxies limit the number of open calls.
final class RenewalStream: Sendable {
  private typealias Waiter = EventLoopPromise<LeaseKeepAliveResponse>

  private struct State {
    /// The renewals that await a response, by lease ID, in the order of their requests.
    var waiters: [Int64: [Waiter]] = [:]
    var endStatus: GRPCStatus?
    var endTime: ContinuousClock.Instant?
  }

  private static let closeTimeout = Duration.milliseconds(500)

  let live: Connector.Live
  private let stream: GRPCStream
  private let state = Mutex(State())
  private let ended: EventLoopPromise<Void>

  init(over live: Connector.Live, _ metadata: Authenticator.Metadata, on loop: any EventLoop) async throws(GRPCStatus) {
    stream = try await live.connection.open(path: RPCs.leaseKeepAlive.path, metadata: metadata)
    ended = loop.makePromise()
    self.live = live
    Task { end(with: await readResponses()) }
  }

  var isOpen: Bool { state.withLock { $0.endStatus == nil } }
  /// The last time at which the stream was open.
  var lastOpen: ContinuousClock.Instant { state.withLock { $0.endTime } ?? .now }

  /// Renews a lease. A timeout ends the whole stream, so that a late response can't confirm a later renewal.
  func renew(
    _ request: LeaseKeepAliveRequest, until deadline: ContinuousClock.Instant
  ) async throws(GRPCStatus) -> LeaseKeepAliveResponse {
    let waiter: Waiter = ended.futureResult.eventLoop.makePromise()
    state.withLock { state in
      if let end = state.endStatus { waiter.fail(end) } else { state.waiters[request.id, default: []].append(waiter) }
    }
    // Send in a separate task, as cancelling a send would end the stream. `readResponses` reports any failure.
    Task { try? await stream.send(request.encoded()) }
    let response = waiter.futureResult.failing(after: deadline - .now, with: GRPCStatus.deadlineExceeded)
    do {
      return try await response.getUnlessCancelled()
    } catch let status as GRPCStatus {
      cancel()
      throw status
    } catch {
      throw .cancelledLocally
    }
  }

  /// Half-closes the stream and waits briefly for its end, because etcd counts a reset stream as a failed request.
  func close() async {
    stream.finish()
    let timer = StreamTimer(stream, Self.closeTimeout, on: ended.futureResult.eventLoop)
    try? await ended.futureResult.get()
    timer.stop()
  }

  func cancel() { end(with: .cancelledLocally) }

  /// - Returns: the error for the renewals that remain unanswered.
  private func readResponses() async -> GRPCStatus {
    do throws(GRPCStatus) {
      while let message = try await stream.next() {
        guard let response = try? LeaseKeepAliveResponse.decoded(from: message, of: live.endpoint) else {
          return GRPCStatus(.internal, "the response of \(live.endpoint.text) can't be decoded")
        }
        takeWaiter(for: response.id)?.succeed(response)
      }
      return GRPCStatus(.unavailable, "the server ended the lease renewal without a response")
    } catch {
      return error
    }
  }

  private func takeWaiter(for lease: Int64) -> Waiter? {
    state.withLock { state in
      let waiters = state.waiters.removeValue(forKey: lease) ?? []
      if waiters.count > 1 { state.waiters[lease] = Array(waiters.dropFirst()) }
      return waiters.first
    }
  }

  private func end(with status: GRPCStatus) {
    let waiters = state.withLock { state in
      if state.endStatus == nil { state.endStatus = status }
      if state.endTime == nil { state.endTime = .now }
      return exchange(&state.waiters, with: [:])
    }
    for waiter in waiters.values.joined() { waiter.fail(status) }
    stream.cancel()
    ended.succeed()
  }
}
