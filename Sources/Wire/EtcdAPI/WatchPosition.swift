/// The progress of a watch: which revisions were delivered, and so where to resume after a lost connection. Decides
/// what to do with each response, without any I/O.
///
///     created @7 | events 8, 9 | progress @12 |  -- connection lost --  | created | events 13
///     next is  8 |          10 |           13 |  asks from 13           | (kept)  |
public struct WatchPosition: Sendable {
  public enum Outcome: Equatable, Sendable {
    case deliver(WatchResponse)
    /// Deliver it; the watch has ended.
    case last(WatchResponse)
    /// The server refused to open the watch.
    case refused(WatchResponse)
    /// The server has ended the watch, but it has missed nothing. Open it again.
    case reopen
    /// Nothing to deliver: a repeated `created`, or an incomplete response.
    case nothing
  }

  /// The request to send now, with the start revision updated. It always asks for progress: the position of a watch
  /// without events would otherwise fall behind the compacted revision.
  public private(set) var request: WatchCreateRequest
  private let deliversProgress: Bool
  public private(set) var isCreated = false
  /// True if this position requested progress itself. The caller doesn't get those responses.
  private var isAsking = false
  private var isCallerWaiting = false
  /// The revision in the last such response, unless events came since.
  private var reported: Int64?
  /// The same from an earlier stream, which was lost before the next request. It is used only after a compaction,
  /// because events may have been lost behind it; see ``willAskForItself()``.
  private var reportedEarlier: Int64?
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
    isAsking = false
    isCallerWaiting = false
    reportedEarlier = reported.take() ?? reportedEarlier
  }

  /// The first revision that a watch still has to deliver, if no events are on their way.
  public var nextRevisionIfQuiet: Int64 { max(request.startRevision, (reported ?? 0) + 1) }

  /// Continues after this revision of another history.
  public mutating func restart(after revision: Int64) {
    request.startRevision = revision + 1
    reported = nil
    reportedEarlier = nil
  }

  /// Call this before requesting progress for the position's own sake, at intervals of more than 100 ms. Responses to it
  /// aren't delivered, and count from the next call on: etcd before 3.5.8 may send one ahead of undelivered events, which
  /// have arrived by then.
  ///
  /// - Returns: false if a request of the caller hasn't been answered yet. Don't send another: nothing would tell the two
  ///   responses apart.
  public mutating func willAskForItself() -> Bool {
    if let reported { request.startRevision = max(request.startRevision, reported + 1) }
    reported = nil
    // Only once, because etcd may drop a request of a watch that is behind.
    defer { isCallerWaiting = false }
    if !isCallerWaiting { isAsking = true }
    return isAsking
  }

  /// Call this before requesting progress for the caller, who gets the next response.
  public mutating func willAskForCaller() { (isAsking, isCallerWaiting) = (false, true) }

  public mutating func received(_ response: WatchResponse) -> Outcome {
    if response.canceled {
      if response.created { return .refused(response) }
      guard let known = reportedEarlier.take(), (1...known + 1).contains(response.compactRevision) else {
        return .last(response)
      }
      request.startRevision = known + 1
      return .reopen
    }
    if response.created {
      if request.startRevision == 0 { request.startRevision = response.header.revision + 1 }
      defer { isCreated = true }
      return isCreated ? .nothing : .deliver(response)
    }
    guard let whole = assembled(response) else { return .nothing }
    if let last = whole.events.last {
      request.startRevision = last.kv.modRevision + 1
      reported = nil
      reportedEarlier = nil
    } else if whole.watchID != Self.everyWatch {
      request.startRevision = max(request.startRevision, whole.header.revision + 1)
      if !deliversProgress { return .nothing }
    } else if isAsking {
      reported = whole.header.revision
      return .nothing
    } else {
      isCallerWaiting = false
    }
    return .deliver(whole)
  }

  /// The watch ID in the response to a progress request.
  private static let everyWatch: Int64 = -1

  private mutating func assembled(_ response: WatchResponse) -> WatchResponse? {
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
