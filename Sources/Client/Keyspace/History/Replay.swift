import Essentials
import EtcdAPI

/// Reads past events with a watch. etcd doesn't mark the last of them, and silence may only mean that a large response
/// is on its way. The replay is complete when one of the following arrives:
///
/// - an event of the last revision, or of a later one
/// - the answer to a progress request, from etcd 3.4.31 and 3.5.13 on; before, it could overtake the events
/// - from older releases, a response with fewer revisions than etcd sends at once
///
/// For each response, etcd reads all revisions from the watch's position to the newest, and writes wait meanwhile. One
/// such pass serves all watches. So after the first response, a long history is read in slices, with a watch for each:
///
///     pass 1    [ 1000 ]
///     pass 2            [ 1000 ][ 1000 ][ 1000 ] … [ 1000 ]
///     pass 3                                               [ 1000 ][ 1000 ] …
package struct Replay: Sendable {
  package enum End: Equatable, Sendable {
    case complete
    /// The server went quiet, and has no way to say that it is done.
    case unconfirmed
    case compacted(Int64)
  }

  /// etcd's `watchBatchMaxRevs`.
  private static let batchSize = 1000
  /// Used to detect etcd's gRPC proxy, which ignores the requested watch ID and answers no progress requests.
  private static let watchID: Int64 = 7
  /// etcd sends past events at this interval.
  private static let tick = Duration.milliseconds(100)
  /// How often to check whether a server without reliable progress notifications has finished.
  private static let ticksPerProbe = 4
  /// How long a proxy must be silent before the replay ends unconfirmed.
  private static let ticksUntilProxyIsDone = 16
  private static let ticksPerLivenessCheck = 50
  /// The approximate size of an event without its key and value, in bytes.
  private static let eventOverhead = 32

  /// Limits the slices of one pass, because all their responses are buffered in memory.
  private static let slicesMax = (count: 32, bytes: 64 << 20)

  /// A summary of a response, from which the next slices are planned.
  private struct Batch {
    let revisions: ClosedRange<Int64>
    let isFull: Bool  // True if it has as many revisions as etcd sends at once, so that more may follow.
    let size: Int

    init?(_ events: [Event], after lastSeen: Int64) {
      guard let newest = events.last?.kv.modRevision else { return nil }
      revisions = min(lastSeen + 1, newest)...newest
      isFull = Set(events.lazy.map(\.kv.modRevision)).count >= batchSize
      size = events.reduce(0) { $0 + $1.kv.key.count + $1.kv.value.count + eventOverhead }
    }

    /// The number of revisions in a slice: 3/4 of this response's span, but at least `batchSize`. The margin keeps a
    /// slice within one response, because a second response would cost another pass.
    var stride: Int64 { max(Int64(batchSize), Int64(revisions.count) / 4 * 3) }
  }

  private enum Progress {
    case ended(End)
    case paused(after: Batch)
  }

  let range: KeyRange
  let etcd: any Etcd
  /// A revision that is known to have an event; 0 if none is.
  let knownEvent: Int64
  let last: Int64

  package init(range: KeyRange, etcd: any Etcd, knownEvent: Int64, last: Int64) {
    self.range = range
    self.etcd = etcd
    self.knownEvent = knownEvent
    self.last = last
  }

  package func run(from first: Int64, _ show: (KeyHistory.Entry) async throws -> Void) async throws -> End {
    // A store begins empty at revision 1.
    if last <= 1 { return .complete }
    // Skip the version check if the last revision has an event, because that event marks the end.
    let server = knownEvent == last ? Server() : try await Server(of: etcd)
    var start = first
    var previous: Batch?
    while true {
      let progress: Progress
      if let previous, sliceCount(after: previous) > 1 {
        progress = try await followSlices(after: previous, on: server, show)
      } else {
        progress = try await follow(from: start, through: last, on: server, until: { sliceCount(after: $0) > 1 }, show)
      }
      switch progress {
      case .ended(let end): return end
      case .paused(let batch):
        start = batch.revisions.upperBound + 1
        previous = batch
      }
    }
  }

  /// The number of slices for the next pass: enough to reach `last`, within `slicesMax`.
  private func sliceCount(after batch: Batch) -> Int {
    guard batch.isFull else { return 1 }
    let needed = (last - batch.revisions.upperBound + batch.stride - 1) / batch.stride
    return min(Int(needed), Self.slicesMax.count, Self.slicesMax.bytes / batch.size)
  }

  /// Reads the slices of one pass concurrently. The last slice is open-ended, to cover a long history with few events.
  private func followSlices(
    after batch: Batch, on server: Server, _ show: (KeyHistory.Entry) async throws -> Void
  ) async throws -> Progress {
    let starts = (0..<sliceCount(after: batch)).map { batch.revisions.upperBound + 1 + Int64($0) * batch.stride }
    let slices = await askAll(starts) { start -> Result<([KeyHistory.Entry], Progress), any Error> in
      let isLast = start == starts.last
      var entries: [KeyHistory.Entry] = []
      do {
        let progress = try await follow(
          from: start, through: isLast ? last : start + batch.stride - 1, on: server, until: { _ in isLast }
        ) { entries.append($0) }
        return .success((entries, progress))
      } catch {
        return .failure(error)
      }
    }
    for slice in slices {
      let (entries, progress) = try slice.get()
      for entry in entries { try await show(entry) }
      guard case .ended(.complete) = progress else { return progress }
    }
    return .ended(.complete)
  }

  /// Reads with one watch, until the history ends or `shouldPause` asks to continue in slices.
  private func follow(
    from first: Int64, through last: Int64, on server: Server, until shouldPause: (Batch) -> Bool,
    _ show: (KeyHistory.Entry) async throws -> Void
  ) async throws -> Progress {
    let stream = try await etcd.watch(WatchCreateRequest(range, from: first) { $0.watchID = Self.watchID })
    var progressPoller: Task<Void, any Error>?
    defer {
      progressPoller?.cancel()
      stream.cancel()
    }
    return try await withTaskCancellationHandler {
      var lastSeen = first - 1
      var isProxied = false
      while let response = try await stream.responses.next() {
        progressPoller?.cancel()
        if response.startsNewHistory { throw EtcdError.historyWentBack }
        if response.canceled {
          guard response.compactRevision > 0 else { throw EtcdError(.cancelled, response.cancelReason) }
          return .ended(.compacted(response.compactRevision))
        }
        let batch = Batch(response.events, after: lastSeen)
        lastSeen = batch?.revisions.upperBound ?? lastSeen
        if response.created { isProxied = response.watchID != Self.watchID }
        let canConfirmEnd = server.reportsProgress && !isProxied
        // Slice only if an empty slice is sure to end, either by a progress response or by a later event.
        let canSlice = canConfirmEnd || knownEvent >= last
        let isPaused = canSlice && lastSeen < last && (batch.map(shouldPause) ?? false)
        // Cancel now, before etcd makes another pass for this watch.
        if isPaused { stream.cancel() }
        for event in response.events where event.kv.modRevision <= last {
          try await show(KeyHistory.Entry(type: event.type, kv: event.kv, revision: event.kv.modRevision))
        }
        if isPaused, let batch { return .paused(after: batch) }
        if lastSeen >= last { return .ended(.complete) }
        // After the known event, a progress response (one without events) from revision `last` or later ends the
        // replay. Without reliable progress, a short batch ends it too, if the server fills all other batches.
        let mayBeFinalResponse = !response.created && lastSeen >= knownEvent && response.header.revision >= last
        if mayBeFinalResponse {
          guard let batch else { return .ended(canConfirmEnd ? .complete : .unconfirmed) }
          if !batch.isFull, server.sendsFullBatches, !canConfirmEnd { return .ended(.complete) }
        }
        progressPoller = Task { [lastSeen, isProxied] in
          do {
            try await pollProgress(
              on: stream, mayEnd: lastSeen >= knownEvent, canConfirmEnd: canConfirmEnd, isProxied: isProxied)
          } catch  where !Task.isCancelled {
            stream.cancel()
            throw error
          }
        }
      }
      try Task.checkCancellation()
      progressPoller?.cancel()
      if case .failure(let error as EtcdError)? = await progressPoller?.result { throw error }
      return .ended(.unconfirmed)
    } onCancel: {
      stream.cancel()
    }
  }

  /// Requests progress notifications between two responses, if the replay `mayEnd` because its known event has arrived.
  /// Throws if the cluster is down, which a watch won't report.
  private func pollProgress(on stream: WatchStream, mayEnd: Bool, canConfirmEnd: Bool, isProxied: Bool) async throws {
    for ticks in 1... {
      // Repeat the request at each tick, because etcd drops it while the watch is still behind.
      if mayEnd, canConfirmEnd { try await stream.requestProgress() }
      try await Task.sleep(for: Self.tick)
      if mayEnd, !canConfirmEnd, ticks.isMultiple(of: Self.ticksPerProbe) {
        // Open a watch as a barrier: etcd creates none while it reads history, so progress can't overtake the events.
        try await etcd.watch(.with { $0.key = range.key }).cancel()
        try await Task.sleep(for: Self.tick)
        if !isProxied {
          try await stream.requestProgress()
        } else if ticks >= Self.ticksUntilProxyIsDone {
          return stream.cancel()
        }
      }
      if ticks.isMultiple(of: Self.ticksPerLivenessCheck) {
        _ = try await CommandTimeout.$current.withValue(.seconds(30)) { try await etcd.currentRevision() }
      }
    }
  }

  /// How the server signals the end of the history.
  private struct Server {
    var reportsProgress = false  // True if a progress response never overtakes events.
    var sendsFullBatches = false  // True if every response but the last has `batchSize` revisions.

    init() {}

    init(of etcd: any Etcd) async throws(EtcdError) {
      let version: String
      do throws(EtcdError) {
        version = try await etcd.call(RPCs.status, StatusRequest()).version
      } catch {
        guard error.code == .permissionDenied else { throw error }
        // Only recent releases deny the status call to ordinary users.
        reportsProgress = true
        return
      }
      let numbers = version.split { !$0.isNumber }.prefix(3).compactMap { Int($0) }
      let firstReliableRelease = numbers.starts(with: [3, 4]) ? [3, 4, 31] : [3, 5, 13]
      reportsProgress = !numbers.lexicographicallyPrecedes(firstReliableRelease)
      // This version may be etch's own server, which limits a batch by bytes, so a short batch need not be the last.
      sendsFullBatches = version != EtcdRelease.version
    }
  }
}
