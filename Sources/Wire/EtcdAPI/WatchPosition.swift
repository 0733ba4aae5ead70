/// The progress of a watch: which revisions were delivered, and so where to resume after a lost connection. Decides
/// what to do with each response, without any I/O.
///
/// For example, after events at revisions 8 and 9 and a progress notification at 12, the watch resumes from 13.
///
/// A progress request is either the caller's, or internal: made by the client only to advance this position.
public struct WatchPosition: Sendable {
  public enum Outcome: Equatable, Sendable {
    case deliver(WatchResponse)
    /// Deliver this final response; the watch has ended.
    case last(WatchResponse)
    /// The server refused to open the watch.
    case refused(WatchResponse)
    /// The server cancelled the watch, but no events were missed. Open the watch again.
    case reopen
    /// Nothing to deliver: a repeated `created`, or an incomplete response.
    case nothing
  }

  /// The request that opens or resumes the watch, with the start revision updated. It always asks for progress
  /// notifications: the position of a watch without events would otherwise fall behind the compacted revision.
  public private(set) var request: WatchCreateRequest
  private let deliversProgress: Bool  // Whether the caller asked for periodic progress notifications.
  public private(set) var isCreated = false
  /// Whether the latest progress request was internal. The caller doesn't get the responses to internal requests.
  private var expectsInternalReply = false
  private var isCallerWaiting = false  // Whether the caller's own progress request is unanswered.
  /// The revision in the last response to an internal progress request; nil if events have arrived since.
  private var unconfirmedProgress: Int64?
  /// The `unconfirmedProgress` of a lost stream. Earlier events may not have arrived (see
  /// ``beginInternalProgressRequest()``), so the watch resumes from here only if its start revision has been compacted.
  private var previousStreamProgress: Int64?
  /// The fragments of an incomplete response. The start revision changes only when it is complete: if some events of a
  /// revision were delivered and the rest lost, the rest couldn't be requested again.
  private var fragments: WatchResponse?

  public init(_ request: WatchCreateRequest) {
    self.request = request
    self.request.progressNotify = true
    deliversProgress = request.progressNotify
  }

  /// Call this when responses will come from a new stream.
  public mutating func reconnected() {
    fragments = nil
    expectsInternalReply = false
    isCallerWaiting = false
    previousStreamProgress = unconfirmedProgress.take() ?? previousStreamProgress
  }

  /// The first revision still to deliver, assuming that all events up to `unconfirmedProgress` have arrived.
  public var nextRevisionIfQuiet: Int64 { max(request.startRevision, (unconfirmedProgress ?? 0) + 1) }

  /// Restarts the watch after `revision`, once the cluster has been wiped or restored.
  public mutating func restart(after revision: Int64) {
    request.startRevision = revision + 1
    unconfirmedProgress = nil
    previousStreamProgress = nil
  }

  /// Call this before each internal progress request. etcd before 3.5.8 may send the response ahead of earlier events,
  /// so the response advances the position only at the next call, which must come more than 100 ms later.
  ///
  /// - Returns: whether to send the request. False while the caller's own progress request is unanswered, because the
  ///   two responses would be indistinguishable.
  public mutating func beginInternalProgressRequest() -> Bool {
    if let unconfirmedProgress { request.startRevision = max(request.startRevision, unconfirmedProgress + 1) }
    unconfirmedProgress = nil
    // Give way to the caller's request only once, because etcd may never answer that request if the watch is behind.
    defer { isCallerWaiting = false }
    if !isCallerWaiting { expectsInternalReply = true }
    return expectsInternalReply
  }

  /// Call this before requesting progress for the caller, who gets the next response.
  public mutating func beginCallerProgressRequest() {
    expectsInternalReply = false
    isCallerWaiting = true
  }

  public mutating func received(_ response: WatchResponse) -> Outcome {
    if response.canceled {
      if response.created { return .refused(response) }
      // A compaction needn't end the watch if the lost stream had reported progress past all compacted events.
      guard let progress = previousStreamProgress.take() else { return .last(response) }
      let canResumeAfterCompaction = response.compactRevision > 0 && response.compactRevision <= progress + 1
      guard canResumeAfterCompaction else { return .last(response) }
      request.startRevision = progress + 1
      return .reopen
    }
    if response.created {
      if request.startRevision == 0 { request.startRevision = response.header.revision + 1 }  // 0 means "from now".
      defer { isCreated = true }
      return isCreated ? .nothing : .deliver(response)
    }
    guard let whole = reassemble(response) else { return .nothing }
    if let last = whole.events.last {
      request.startRevision = last.kv.modRevision + 1
      unconfirmedProgress = nil
      previousStreamProgress = nil
    } else if whole.watchID != Self.progressReplyWatchID {  // A periodic progress notification.
      request.startRevision = max(request.startRevision, whole.header.revision + 1)
      if !deliversProgress { return .nothing }
    } else if expectsInternalReply {
      unconfirmedProgress = whole.header.revision
      return .nothing
    } else {  // The response to the caller's progress request.
      isCallerWaiting = false
    }
    return .deliver(whole)
  }

  /// The watch ID in the response to a progress request.
  private static let progressReplyWatchID: Int64 = -1

  private mutating func reassemble(_ response: WatchResponse) -> WatchResponse? {
    var whole = response
    if let fragments {
      whole = fragments
      whole.events += response.events
    }
    guard !response.fragment else {
      fragments = whole
      return nil
    }
    fragments = nil
    whole.fragment = false
    return whole
  }
}
