import EtcdAPI
import Keyspace
import Synchronization

/// Turns the events of a watch into one response for each burst. The changes that arrive while the caller is busy form
/// the next burst, so the last change is never missed.
///
///     events       x x  x            x   x
///     responses               *                 *
final class Bursts: Sendable {
  /// The maximum length of a burst, in quiet periods. Otherwise a constantly changing key would delay it forever.
  static let lengthMax = 30

  private struct State {
    /// The burst's latest response, and the times at which its first and latest responses arrived.
    var burst: (response: WatchResponse, start: ContinuousClock.Instant, end: ContinuousClock.Instant)?
    /// The latest response, if it has only events of the other kind. It is passed on after the burst, without
    /// extending it, so that a script knows how far the watch has come.
    var ignored: WatchResponse?
    /// The end of the watch, to pass on after the burst.
    var outcome: Result<WatchResponse?, EtcdError>?
  }

  private let quiet: Duration
  private let kind: EventKind?
  private let state = Mutex(State())
  private let updates = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  /// - Parameters:
  ///   - quiet: the time without a change that ends a burst.
  ///   - kind: the only kind of event that counts as a change; nil for both.
  init(after quiet: Duration, of kind: EventKind? = nil) {
    self.quiet = quiet
    self.kind = kind
  }

  /// Forwards a watch's reports. The end of an outage counts as a change, because the cluster may have been restored.
  var observer: Observer<WatchReport> {
    Observer { [outer = WatchStream.observer] report in
      outer?(report)
      if report == .resumed { self.extendBurst(self.state.withLock { $0.burst?.response } ?? WatchResponse()) }
    }
  }

  /// Reads `stream`, the open watch for `request`, in the background. Returns a stream with one response per burst.
  func group(
    _ stream: WatchStream, of request: WatchCreateRequest, _ filter: KeyFilter, on etcd: any Etcd
  ) -> WatchStream {
    let reader = Task {
      let end = await WatchStream.$observer.withValue(observer) {
        await outcome { () async throws(EtcdError) in try await read(stream, request, filter, on: etcd) }
      }
      state.withLock { $0.outcome = Task.isCancelled ? .success(nil) : end }
      updates.continuation.finish()
    }
    let responses = ResponseStream<WatchResponse>(
      next: { () async throws(EtcdError) in try await self.next() }, cancel: { reader.cancel() })
    return WatchStream(responses: responses) {}
  }

  /// - Returns: the response with which the server has ended the watch, if any.
  private func read(
    _ first: WatchStream, _ request: WatchCreateRequest, _ filter: KeyFilter, on etcd: any Etcd
  ) async throws(EtcdError) -> WatchResponse? {
    var stream = first
    var request = request
    defer { stream.cancel() }
    while let response = try await Self.response(of: stream) {
      let isIgnored = response.keeping(kind) == nil
      if !response.events.isEmpty || response.compactRevision > 0 || response.startsNewHistory {
        state.withLock { $0.ignored = isIgnored ? response : nil }
      }
      if isIgnored {
        updates.continuation.yield()
      } else if response.compactRevision > 0 {
        // Resume after the compaction. The lost events count as one change, since the program rereads the keys anyway.
        stream.cancel()
        request.startRevision = response.compactRevision + 1
        stream = filter.applied(to: try await etcd.watch(request))
        let lostEvents = Event.with { ($0.type, $0.kv.modRevision) = (kind?.type ?? .put, response.compactRevision) }
        extendBurst(.with { $0.events = [lostEvents] })
      } else if response.canceled {
        return response
      } else if !response.events.isEmpty || response.startsNewHistory {
        extendBurst(response)
      }
    }
    return nil
  }

  private func extendBurst(_ response: WatchResponse) {
    state.withLock { $0.burst = (response, $0.burst?.start ?? .now, .now) }
    updates.continuation.yield()
  }

  private static func response(of stream: WatchStream) async throws(EtcdError) -> WatchResponse? {
    try await withTaskCancellationHandler {
      await outcome(of: stream.responses.next)
    } onCancel: {
      stream.cancel()
    }.get()
  }

  private func next() async throws(EtcdError) -> WatchResponse? {
    while !Task.isCancelled {
      let (burst, outcome) = state.withLock { ($0.burst, $0.outcome) }
      guard let burst else {
        if let ignored = state.withLock({ $0.burst == nil ? $0.ignored.take() : nil }) { return ignored }
        if let outcome { return try outcome.get() }
        for await _ in updates.stream { break }  // Waits for the next update.
        continue
      }
      let due = min(burst.end + quiet, burst.start + quiet * Self.lengthMax)
      if due <= .now { return state.withLock { $0.burst.take()?.response } }
      try? await Task.sleep(until: due)
    }
    return nil
  }
}
