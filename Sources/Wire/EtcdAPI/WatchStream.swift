/// An open watch.
public struct WatchStream: Sendable {
  /// Receives the reports of the remote watches that the current task opens. Called on any thread.
  @TaskLocal package static var observer: Observer<WatchReport>?

  public private(set) var responses: ResponseStream<WatchResponse>
  /// Tracks how far a remote watch has caught up; nil for an in-process node, whose watches are always current.
  package var remote: (any RemoteWatch)?
  private let sendProgressRequest: @Sendable () async throws(EtcdError) -> Void

  public init(
    responses: ResponseStream<WatchResponse>, requestProgress: @escaping @Sendable () async throws(EtcdError) -> Void
  ) {
    self.responses = responses
    self.sendProgressRequest = requestProgress
  }

  /// Returns a copy of this watch that gets its responses from `next`.
  package func replacingResponses(
    with next: @escaping @Sendable () async throws(EtcdError) -> WatchResponse?
  ) -> WatchStream {
    var stream = self
    stream.responses = ResponseStream(next: next, cancel: cancel)
    return stream
  }

  /// Returns the next response of a watch that must not miss an event.
  ///
  /// - Throws: if the watch has ended, or if the cluster was wiped or restored.
  public func next() async throws(EtcdError) -> WatchResponse {
    guard let response = try await responses.next() else {
      throw Task.isCancelled ? .cancelled : EtcdError(.unknown, "lost watcher")
    }
    if response.canceled {
      throw response.compactRevision == 0 ? EtcdError(.unknown, response.cancelReason) : .compacted
    }
    if response.startsNewHistory { throw .historyWentBack }
    return response
  }

  /// Requests a response without events, which reports the revision up to which everything was delivered.
  public func requestProgress() async throws(EtcdError) { try await sendProgressRequest() }

  @Sendable public func cancel() { responses.cancel() }
}

/// A change in the health of a remote watch.
package enum WatchReport: Sendable, Equatable {
  /// The watch isn't receiving events because of this error, and keeps retrying.
  case notReceiving(EtcdError)
  /// The watch is receiving events again.
  case resumed
  /// The cluster was wiped or restored. The watch has resumed, and its next response has
  /// ``WatchResponse/startsNewHistory`` set.
  case historyWentBack(HistoryChange)
}

/// A watch over a connection, which may fall behind its cluster.
package protocol RemoteWatch: Sendable {
  /// The first revision whose events may not have been returned yet.
  var nextRevision: Int64 { get }
  /// The last revision whose events arrived late, because they happened before the watch was opened, or while it was
  /// disconnected or suspended.
  var lastBacklogRevision: Int64 { get }
  /// Whether the server answers progress requests. etcd's gRPC proxy doesn't, and ``catchUp()`` then waits briefly.
  var confirmsProgress: Bool { get }

  /// Waits until the watch has returned the events of all writes so far. Another task must be reading them.
  ///
  /// - Throws: the error that keeps the watch from receiving those events.
  func catchUp() async throws(EtcdError)
}

extension WatchResponse {
  /// Creates the response that tells the reader that the watch restarts at `header` after a wipe or a restore. etcd has
  /// no field for this, so the response is marked by `created` together with a special `cancelReason`.
  package init(startingNewHistory header: ResponseHeader) {
    self.init()
    self.header = header
    created = true
    cancelReason = EtcdError.historyWentBack.message
  }

  /// Whether the cluster was wiped or restored. Revisions from before this response are no longer valid.
  public var startsNewHistory: Bool { created && cancelReason == EtcdError.historyWentBack.message }
}
