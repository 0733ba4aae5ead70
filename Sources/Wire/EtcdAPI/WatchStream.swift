/// An open watch.
public struct WatchStream: Sendable {
  /// Receives the reports of the remote watches that the current task opens. Called on any thread.
  @TaskLocal package static var observer: Observer<WatchReport>?

  public private(set) var responses: ResponseStream<WatchResponse>
  /// Nil for a node in this process, whose watches are always current.
  package var remote: (any RemoteWatch)?
  private let onProgress: @Sendable () async throws(EtcdError) -> Void

  public init(
    responses: ResponseStream<WatchResponse>, requestProgress: @escaping @Sendable () async throws(EtcdError) -> Void
  ) {
    self.responses = responses
    self.onProgress = requestProgress
  }

  /// The same watch, with responses that are derived from its own.
  package func replacingResponses(
    with next: @escaping @Sendable () async throws(EtcdError) -> WatchResponse?
  ) -> WatchStream {
    var stream = self
    stream.responses = ResponseStream(next: next, cancel: cancel)
    return stream
  }

  /// Returns the next response of a watch that must not miss an event.
  ///
  /// - Throws: the reason if the watch has ended, or if the history went back.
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
  public func requestProgress() async throws(EtcdError) { try await onProgress() }

  @Sendable public func cancel() { responses.cancel() }
}

/// A change in what the silence of a watch means.
package enum WatchReport: Sendable, Equatable {
  /// Keys may be changing unseen. The watch keeps trying.
  case notReceiving(EtcdError)
  /// Follows ``notReceiving(_:)``.
  case resumed
  /// Also ends an outage. The watch's next response has ``WatchResponse/startsNewHistory`` set.
  case historyWentBack(HistoryChange)
}

/// A watch over a connection, which may fall behind its cluster.
package protocol RemoteWatch: Sendable {
  /// The first revision whose events may not have been returned yet.
  var nextRevision: Int64 { get }
  /// Events up to this revision arrived late: they happened before the watch was opened, or while it was
  /// disconnected or suspended.
  var lastLateRevision: Int64 { get }
  /// False behind etcd's gRPC proxy, where ``catchUp()`` can only wait a moment.
  var confirmsProgress: Bool { get }

  /// Waits until the watch has returned the events of all writes so far. Another task must be reading them.
  ///
  /// - Throws: the reason why the watch can't see them.
  func catchUp() async throws(EtcdError)
}

extension WatchResponse {
  /// The response with which a watch continues on another history, after the revision in this header.
  package init(startingNewHistory header: ResponseHeader) {
    self.init()
    self.header = header
    created = true
    cancelReason = EtcdError.historyWentBack.message
  }

  /// True if the history went back. Revisions from before this response mean nothing after it.
  public var startsNewHistory: Bool { created && cancelReason == EtcdError.historyWentBack.message }
}
