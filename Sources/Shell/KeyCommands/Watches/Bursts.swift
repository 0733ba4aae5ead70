import EtcdAPI
import Keyspace
import Synchronization

/// Turns the events of a watch into one response for each burst. The changes that arrive while the caller is busy make
/// the next burst, so the last one is never missed.
///
///     events       x x  x            x   x
///     responses               *                 *
final class Bursts: Sendable {
  /// A burst that lasts this many quiet times is cut, since a key that is written all the time would hold back all others.
  static let lengthMax = 30

  private struct State {
    /// The last response of the burst, and the times of its first and last one.
    var burst: (response: WatchResponse, start: ContinuousClock.Instant, end: ContinuousClock.Instant)?
    /// The end of the watch, to pass on after the burst.
    var outcome: Result<WatchResponse?, EtcdError>?
  }

  private let quiet: Duration
  private let state = Mutex(State())
  private let news = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  private init(quiet: Duration) { self.quiet = quiet }

  /// - Parameters:
  ///   - stream: the open watch of the request.
  ///   - quiet: the time without a change that ends a burst.
  static func of(_ stream: WatchStream, _ request: WatchCreateRequest, on etcd: any Etcd, after quiet: Duration)
    -> WatchStream
  {
    let bursts = Bursts(quiet: quiet)
    let reader = Task {
      let outcome = await bursts.read(stream, request, on: etcd)
      bursts.state.withLock { $0.outcome = Task.isCancelled ? .success(nil) : outcome }
      bursts.news.continuation.finish()
    }
    let responses = ResponseStream<WatchResponse>(
      next: { () async throws(EtcdError) in try await bursts.next() }, cancel: { reader.cancel() })
    return WatchStream(responses: responses) {}
  }

  private func read(_ first: WatchStream, _ request: WatchCreateRequest, on etcd: any Etcd) async -> Result<
    WatchResponse?, EtcdError
  > {
    var (stream, request) = (first, request)
    do throws(EtcdError) {
      while var response = try await Self.response(of: stream) {
        if response.compactRevision > 0 {
          // The lost events don't matter to a program that reads the keys anew.
          stream.cancel()
          request.startRevision = response.compactRevision
          stream = try await etcd.watch(request)
          response = .with { $0.events = [.with { $0.kv.modRevision = request.startRevision }] }
        }
        if response.canceled { return .success(response) }
        if response.events.isEmpty { continue }
        state.withLock { [response] in $0.burst = (response, $0.burst?.start ?? .now, .now) }
        news.continuation.yield()
      }
      return .success(nil)
    } catch {
      return .failure(error)
    }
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
        for await _ in news.stream { break }
        continue
      }
      let due = min(burst.end + quiet, burst.start + quiet * Self.lengthMax)
      if due <= .now { return state.withLock { $0.burst.take()?.response } }
      try? await Task.sleep(until: due)
    }
    return nil
  }
}
