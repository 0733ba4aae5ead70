import EtcdAPI
import GRPCWire
import NIOCore

// A stream can stay open although its member has stalled, or a proxy has lost that member. These checks distinguish
// such a stream from one that is silent because no key changes.
extension ResumingWatch: RemoteWatch {
  /// How long a linearizable read may take before the watch is reported as stalled. It allows for an election.
  private static let stallThreshold = Duration.seconds(3)
  /// The pause between checks for progress. It exceeds the 100 ms after which etcd sends past events.
  private static let catchUpPause = Duration.milliseconds(150)
  private static let catchUpPausesMax = 20
  private static let stalled = EtcdError(.unavailable, "the server does not respond, or is behind its cluster")

  var nextRevision: Int64 { state.withLock { $0.position.nextRevisionIfQuiet } }
  var lastBacklogRevision: Int64 { state.withLock { $0.lastBacklogRevision } }
  var confirmsProgress: Bool { state.withLock { $0.supportsProgressRequests } }

  /// Waits for a stream's first response. The timeout is extended while other data saturates the connection.
  func firstResponse(
    of stream: GRPCStream, over live: Connector.Live, within timeout: Duration
  ) async throws(GRPCStatus) -> ByteBuffer {
    let timer = Task {
      try await Task.sleep(for: timeout)
      while await isSaturated(live) { try await Task.sleep(for: Self.catchUpPause) }
      try Task.checkCancellation()
      stream.cancel()
    }
    defer { timer.cancel() }
    do {
      if let first = try await stream.next() { return first }
    } catch {
      timer.cancel()
      let hasTimedOut = (try? await timer.value) != nil
      throw hasTimedOut ? .deadlineExceeded : error
    }
    throw GRPCStatus(.unavailable, "the server ended the watch without a response")
  }

  /// Starts a task that sends a progress request at each interval. While no events arrive, it makes a linearizable read
  /// instead at every second interval, or at every interval if the server takes no progress requests.
  ///
  /// Progress keeps the position ahead of compaction, and the stream within a proxy's idle timeout. Only the read shows
  /// that the member is up to date.
  func startPolling() {
    let interval = etcd.configuration.watchProgressInterval
    let task = Task { [weak self] in
      var isReadDue = false
      while self != nil {
        // Hold no strong reference during the sleep, so that the watch can be released.
        self?.state.withLock { $0.suspension.expectWakeUp(after: interval) }
        guard (try? await Task.sleep(for: interval)) != nil, let self else { return }
        let shouldRead = state.withLock { state in
          state.suspension.didWakeUp()
          let hadNewEvents = exchange(&state.hasNewEvents, with: false)
          let isQuiet = !hadNewEvents && state.isEstablished && state.isReaderWaiting
          return isQuiet && (isReadDue || !state.supportsProgressRequests)
        }
        if shouldRead { await checkMember() } else { await requestOwnProgress() }
        isReadDue = !shouldRead
      }
    }
    state.withLock { $0.poller = task }
  }

  /// Records a sample of the data, so that a watch with an observer can later detect that the history was replaced.
  func takeSample() {
    guard observer != nil, state.withLock({ $0.mark.sample == nil }) else { return }
    Task { [weak self] in
      // Wait briefly, so that a short-lived watch costs the server no extra read.
      try await Task.sleep(for: .milliseconds(100))
      guard let self, let request = state.withLock({ $0.isOver ? nil : $0.position.request }) else { return }
      let sample = try await HistoryMark.Sample(of: request, on: etcd)
      state.withLock { $0.mark.record(sample) }
    }
  }

  /// Waits until the watch has reached the cluster's current revision. Throws if it is disconnected or stays behind.
  func catchUp() async throws(EtcdError) {
    if let reason = outage.reportedReason { throw reason }
    guard let revision = try await readRevision() else { return }
    // Move to the connection that served the read, because the read fails over if the watch's member has no leader.
    if let live = etcd.connector.live { move(to: live) }
    for pauses in 0..<Self.catchUpPausesMax {
      await requestOwnProgress(unlessPast: revision)
      let isCurrent = state.withLock { state in
        // Without progress requests, nothing confirms that the watch has caught up, so assume it after one pause.
        let isAssumedCurrent = !state.supportsProgressRequests && pauses > 0
        return state.isEstablished && (state.position.request.startRevision > revision || isAssumedCurrent)
      }
      if isCurrent { return }
      do { try await Task.sleep(for: Self.catchUpPause) } catch { throw .cancelled }
    }
    throw outage.reportedReason ?? Self.stalled
  }

  /// Requests progress only to advance the watch's position, unless the position is already past `revision`.
  private func requestOwnProgress(unlessPast revision: Int64 = .max) async {
    let stream: GRPCStream? = state.withLock { state in
      guard state.isEstablished, state.supportsProgressRequests, state.position.request.startRevision <= revision
      else { return nil }
      return state.position.beginInternalProgressRequest() ? state.stream : nil
    }
    try? await stream?.send(Self.progressRequest)
  }

  /// Tests the member with a read. Reports a stall if the read is slow, and abandons the stream on an outage or a
  /// timeout, unless a busy network explains the delay. After a successful read, moves to the client's connection.
  private func checkMember() async {
    let stream = state.withLock { $0.stream }
    let stallTimer = Task {  // Its result is true if a saturated link explains the delay.
      try await Task.sleep(for: Self.stallThreshold)
      if await isLinkSaturated() { return true }
      if outage.reportedReason == nil { outage.record(Self.stalled, reportingAfter: .zero) }
      return false
    }
    let read = await outcome(of: readRevision)
    stallTimer.cancel()
    let wasSaturated = (try? await stallTimer.value) == true
    // Stay on this stream while a large response is arriving, because a new stream would start it over.
    let mustStay = await isDownloading()
    if case .failure(let error) = read, !mustStay {
      if wasSaturated, await isConnectionBusy() { return }
      if let stream, error.isUnavailableOrTimeout { abandon(stream, because: error) }
      return
    }
    if state.withLock({ $0.isEstablished }) { outage.end() }
    if !mustStay, let live = etcd.connector.live { move(to: live) }
  }

  private func isConnectionBusy() async -> Bool {
    await state.withLock { $0.live }?.connection.hasReceivedBulkData(inLast: Self.stallThreshold) == true
  }

  private func isDownloading() async -> Bool {
    guard await isConnectionBusy() else { return false }
    return await state.withLock { $0.stream }?.isInsideMessage == true
  }

  /// Whether responses wait behind the data of this watch or of another call.
  private func isLinkSaturated() async -> Bool {
    if await isDownloading() { return true }
    guard let live = state.withLock({ $0.live }) else { return false }
    return await isSaturated(live)
  }

  /// True if bulk data is arriving, and a status request gets no response. The status request rules out a lagging
  /// member and a proxy that has lost a member, both of which may send data but respond at once.
  private func isSaturated(_ live: Connector.Live) async -> Bool {
    guard await live.connection.hasReceivedBulkData(inLast: Self.stallThreshold) else { return false }
    do {
      try await etcd.requestStatus(over: live)
      return false
    } catch {
      return !error.isResponse
    }
  }

  /// Makes a linearizable read. If the history was rolled back, drops the stream, so that `verify` reports the change.
  ///
  /// - Returns: the cluster's revision; nil if the server refused the read, as it does after `auth enable`.
  private func readRevision() async throws(EtcdError) -> Int64? {
    let stream = state.withLock { $0.stream }
    do throws(EtcdError) {
      let (header, change) = try await compareHistory(isThorough: false)
      if change != nil, let stream { drop(stream) }
      return header.revision
    } catch  where !error.isUnavailableOrTimeout && error.code != .cancelled {
      return nil
    }
  }

  /// Accepts a stream that was opened again, unless the history went back in the meantime.
  func verify(_ stream: GRPCStream, created: WatchResponse) async throws(EtcdError) {
    do throws(EtcdError) {
      let (header, change) = try await compareHistory(isThorough: true)
      if let change { return restart(after: header, dropping: stream, because: change) }
    } catch {
      if error.code == .cancelled {
        drop(stream)
        throw error
      }
      // Retry if a backlog of events delayed the read. Flow control soon stops the events, which have no reader yet.
      if error.code == .deadlineExceeded, await isConnectionBusy() { return try await verify(stream, created: created) }
      // Accept the stream without a comparison, unless the server is unavailable or seems to have lost history.
      let isInDoubt = error.isUnavailableOrTimeout || state.withLock { $0.mark.suggestsLostHistory(in: created.header) }
      if isInDoubt { return abandon(stream, because: error) }
    }
    let isEstablished = state.withLock { state in
      state.lastBacklogRevision = created.header.revision
      state.isEstablished = state.stream === stream
      return state.isEstablished
    }
    guard isEstablished else { return }
    outage.end()
    takeSample()
  }

  private func compareHistory(
    isThorough: Bool
  ) async throws(EtcdError) -> (header: ResponseHeader, change: HistoryChange?) {
    let (mark, key) = state.withLock { ($0.mark, $0.position.request.key) }
    // Use the configured timeout, because the command that opened the watch may have none.
    let result = await CommandTimeout.$current.withValue(etcd.configuration.commandTimeout) {
      await outcome { () async throws(EtcdError) in
        try await mark.compare(with: etcd, reading: key, isThorough: isThorough)
      }
    }
    let (header, change) = try result.get()
    if change == nil { state.withLock { $0.mark.record(header) } }
    return (header, change)
  }

  /// Continues the watch from the current revision of a cluster that was wiped or restored, and reports the change.
  private func restart(after header: ResponseHeader, dropping stream: GRPCStream, because change: HistoryChange) {
    drop(stream)
    state.withLock { state in
      state.position.restart(after: header.revision)
      state.mark = HistoryMark()
      state.mark.record(header)
      state.pending = WatchResponse(startingNewHistory: header)
      state.failures = 0
    }
    outage.end(hasRecovered: false)
    observer?(.historyWentBack(change))
  }
}
