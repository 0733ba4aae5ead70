import EtcdAPI
import Keyspace
import Synchronization

/// Turns the events of a watch into one response for each burst. The changes that arrive while the caller is busy make
/// the next burst, so the last one is never missed.
///
///     events       x x  x            x   x
///     responses               *                 *
final class Bursts: Sendable {
  /// The maximum length of a burst, in quiet periods. Otherwise a constantly changing key would delay it forever.
  static let lengthMax = 30

  private struct State {
    /// The highest revision that the store is known to have reached.
    var newest: Int64
    /// The last response of the burst, and the times of its first and last one.
    var burst: (response: WatchResponse, start: ContinuousClock.Instant, end: ContinuousClock.Instant)?
    /// The end of the watch, to pass on after the burst.
    var outcome: Result<WatchResponse?, EtcdError>?
  }

  private enum Interruption {
    case end(Result<WatchResponse?, EtcdError>)
    /// Changes up to this revision may have been missed.
    case gap(Int64)
  }

  private let quiet: Duration
  private let checkInterval: Duration?
  private let state: Mutex<State>
  private let updates = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  private init(quiet: Duration, checkInterval: Duration?, revision: Int64) {
    self.quiet = quiet
    self.checkInterval = checkInterval
    state = Mutex(State(newest: revision))
  }

  /// - Parameters:
  ///   - stream: the open watch of the request.
  ///   - revision: that of the store when the watch was opened.
  ///   - quiet: the time without a change that ends a burst.
  ///   - checkInterval: the time between two looks for a restored cluster; nil for none.
  static func of(
    _ stream: WatchStream, _ request: WatchCreateRequest, _ filter: KeyFilter, on etcd: any Etcd, at revision: Int64,
    after quiet: Duration,
    checkInterval: Duration?
  ) -> WatchStream {
    let bursts = Bursts(quiet: quiet, checkInterval: checkInterval, revision: revision)
    let reader = Task {
      let outcome = await bursts.read(stream, request, filter, on: etcd)
      bursts.state.withLock { $0.outcome = Task.isCancelled ? .success(nil) : outcome }
      bursts.updates.continuation.finish()
    }
    let responses = ResponseStream<WatchResponse>(
      next: { () async throws(EtcdError) in try await bursts.next() }, cancel: { reader.cancel() })
    return WatchStream(responses: responses) {}
  }

  private func read(_ first: WatchStream, _ request: WatchCreateRequest, _ filter: KeyFilter, on etcd: any Etcd) async
    -> Result<
      WatchResponse?, EtcdError
    >
  {
    var stream = first
    var request = request
    while true {
      let interruption = await withTaskGroup(of: Interruption.self) { [stream] group in
        group.addTask { await self.follow(stream) }
        if let checkInterval { group.addTask { await self.awaitRestore(of: etcd, every: checkInterval) } }
        defer { group.cancelAll() }
        return await group.next()!
      }
      stream.cancel()
      switch interruption {
      case .end(let outcome): return outcome
      case .gap(let revision):
        // The lost events don't matter to a program that reads the keys anew.
        request.startRevision = revision + 1
        do { stream = filter.applied(to: try await etcd.watch(request)) } catch { return .failure(error) }
        state.withLock { $0.newest = revision }
        note(.with { $0.events = [.with { $0.kv.modRevision = revision }] })
      }
    }
  }

  private func follow(_ stream: WatchStream) async -> Interruption {
    do throws(EtcdError) {
      while let response = try await Self.response(of: stream) {
        if response.compactRevision > 0 { return .gap(response.compactRevision) }
        if response.canceled { return .end(.success(response)) }
        if !response.events.isEmpty { note(response) }
      }
      return .end(.success(nil))
    } catch {
      return .end(.failure(error))
    }
  }

  private func note(_ response: WatchResponse) {
    state.withLock { state in
      state.burst = (response, state.burst?.start ?? .now, .now)
      state.newest = max(state.newest, response.header.revision)
    }
    updates.continuation.yield()
  }

  /// A watch resumes silently on a cluster that was restored from a snapshot, and waits there for its old revision. A
  /// lower revision reveals the restore, and after an outage the revision may have caught up already.
  private func awaitRestore(of etcd: any Etcd, every interval: Duration) async -> Interruption {
    var wasUnreachable = false
    while (try? await Task.sleep(for: interval)) != nil {
      let known = state.withLock { $0.newest }
      guard let revision = try? await etcd.currentRevision() else {
        wasUnreachable = true
        continue
      }
      if wasUnreachable || revision < known { return .gap(revision) }
      state.withLock { $0.newest = max($0.newest, revision) }
    }
    return .end(.success(nil))
  }

  private static func response(of stream: WatchStream) async throws(EtcdError) -> WatchResponse? {
    try await withTaskCancellationHandler {
      do throws(EtcdError) { return Result<WatchResponse?, EtcdError>.success(try await stream.responses.next()) } catch
      { return .failure(error) }
    } onCancel: {
      stream.cancel()
    }.get()
  }

  private func next() async throws(EtcdError) -> WatchResponse? {
    while !Task.isCancelled {
      let (burst, outcome) = state.withLock { ($0.burst, $0.outcome) }
      guard let burst else {
        if let outcome { return try outcome.get() }
        for await _ in updates.stream { break }
        continue
      }
      let due = min(burst.end + quiet, burst.start + quiet * Self.lengthMax)
      if due <= .now { return state.withLock { $0.burst.take()?.response } }
      try? await Task.sleep(until: due)
    }
    return nil
  }
}
