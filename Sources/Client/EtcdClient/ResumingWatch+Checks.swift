import EtcdAPI
import GRPCWire
import NIOCore

// A stream can stay open although its member has stalled, or a proxy has lost that member. These checks tell such a
// silence from one in which nothing changes.
extension ResumingWatch: RemoteWatch {
  /// A linearizable read may have to wait for an election.
  private static let readPatience = Duration.seconds(3)
  /// Longer than the 100 ms after which etcd sends past events.
  private static let catchUpPause = Duration.milliseconds(150)
  private static let catchUpPausesMax = 20
  private static let stalled = EtcdError(.unavailable, "the server does not respond, or is behind its cluster")

  var nextRevision: Int64 { state.withLock { $0.position.nextRevisionIfQuiet } }
  var lastLateRevision: Int64 { state.withLock { $0.lastLateRevision } }
  var confirmsProgress: Bool { state.withLock { $0.supportsProgressRequests } }

  /// Waits beyond the timeout while the response may be queued behind other data, such as that of an earlier watch.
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

  /// Sends one message per interval: a progress request and, while the watch is quiet, a read in turn.
  ///
  /// Progress keeps the position ahead of compaction, and the stream within a proxy's idle timeout. Only the read shows
  /// that the member is up to date.
  func startPolling() {
    let interval = etcd.configuration.watchProgressInterval
    let task = Task { [weak self] in
      var readsNext = false
      while self?.state.withLock({ $0.suspension.expectWakeUp(after: interval) }) != nil {
        guard (try? await Task.sleep(for: interval)) != nil, let self else { return }
        let shouldRead = state.withLock { state in
          state.suspension.didWakeUp()
          let isQuiet = !exchange(&state.hasNewEvents, with: false) && state.isEstablished && state.isReaderWaiting
          return isQuiet && (readsNext || !state.supportsProgressRequests)
        }
        if shouldRead { await checkMember() } else { await requestOwnProgress() }
        readsNext = !shouldRead
      }
    }
    state.withLock { $0.poller = task }
  }

  /// Gives a watch that a command waits on something to compare a later history with.
  func takeSample() {
    guard observer != nil, state.withLock({ $0.mark.sample == nil }) else { return }
    Task { [weak self] in
      // A short wait ends before the server has to do anything for this.
      try await Task.sleep(for: .milliseconds(100))
      guard let self, let request = state.withLock({ $0.isOver ? nil : $0.position.request }) else { return }
      let sample = try await HistoryMark.Sample(of: request, on: etcd)
      state.withLock { $0.mark.note(sample) }
    }
  }

  func catchUp() async throws(EtcdError) {
    if let reason = outage.reportedReason { throw reason }
    guard let revision = try await readRevision() else { return }
    // The read goes to another member if the watch's own has no leader.
    if let live = etcd.connector.live { move(to: live) }
    for pauses in 0..<Self.catchUpPausesMax {
      await requestOwnProgress(unlessAfter: revision)
      let isCurrent = state.withLock { state in
        let cannotTell = !state.supportsProgressRequests && pauses > 0
        return state.isEstablished && (state.position.request.startRevision > revision || cannotTell)
      }
      if isCurrent { return }
      do { try await Task.sleep(for: Self.catchUpPause) } catch { throw .cancelled }
    }
    throw outage.reportedReason ?? Self.stalled
  }

  private func requestOwnProgress(unlessAfter revision: Int64 = .max) async {
    let stream: GRPCStream? = state.withLock { state in
      guard state.isEstablished, state.supportsProgressRequests, state.position.request.startRevision <= revision
      else { return nil }
      return state.position.willAskForItself() ? state.stream : nil
    }
    try? await stream?.send(Self.progressRequest)
  }

  private func checkMember() async {
    let stream = state.withLock { $0.stream }
    let isDelayedByLink = Task {
      try await Task.sleep(for: Self.readPatience)
      if await isLinkSaturated() { return true }
      if outage.reportedReason == nil { outage.note(Self.stalled, reportingAfter: .zero) }
      return false
    }
    let read = await outcome(of: readRevision)
    isDelayedByLink.cancel()
    let wasSaturated = (try? await isDelayedByLink.value) == true
    // On another stream, a download would start again.
    let mustStay = await isDownloading()
    if case .failure(let error) = read, !mustStay {
      if wasSaturated, await isConnectionBusy() { return }
      if let stream, error.isSilence { abandon(stream, because: error) }
      return
    }
    if state.withLock({ $0.isEstablished }) { outage.end() }
    if !mustStay, let live = etcd.connector.live { move(to: live) }
  }

  private func isConnectionBusy() async -> Bool {
    await state.withLock { $0.live }?.connection.hasReceivedBulkData(inLast: Self.readPatience) == true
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

  /// A member that is behind its cluster, or a proxy that has lost one member, may send data too. But these answer a
  /// status request at once.
  private func isSaturated(_ live: Connector.Live) async -> Bool {
    guard await live.connection.hasReceivedBulkData(inLast: Self.readPatience) else { return false }
    do {
      try await etcd.requestStatus(over: live)
      return false
    } catch {
      return !error.isResponse
    }
  }

  /// Makes a linearizable read. If the history went back, it drops the stream, so that the reader finds out.
  ///
  /// - Returns: the cluster's revision; nil if the server refused the read, as it does after `auth enable`.
  private func readRevision() async throws(EtcdError) -> Int64? {
    let stream = state.withLock { $0.stream }
    do throws(EtcdError) {
      let (header, change) = try await compareHistory(isThorough: false)
      if change != nil, let stream { drop(stream) }
      return header.revision
    } catch  where !error.isSilence && error.code != .cancelled {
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
      // Nothing reads the stream meanwhile, so flow control soon stops the backlog that delayed the read.
      if error.code == .deadlineExceeded, await isConnectionBusy() { return try await verify(stream, created: created) }
      let isInDoubt = error.isSilence || state.withLock { $0.mark.isAhead(of: created.header) }
      if isInDoubt { return abandon(stream, because: error) }
    }
    let isEstablished = state.withLock { state in
      state.lastLateRevision = created.header.revision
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
    // The command that has opened the watch may have no time limit.
    let result = await CommandTimeout.$current.withValue(etcd.configuration.commandTimeout) {
      await outcome { () async throws(EtcdError) in
        try await mark.compare(with: etcd, reading: key, isThorough: isThorough)
      }
    }
    let (header, change) = try result.get()
    if change == nil { state.withLock { $0.mark.note(header) } }
    return (header, change)
  }

  private func restart(after header: ResponseHeader, dropping stream: GRPCStream, because change: HistoryChange) {
    drop(stream)
    state.withLock { state in
      state.position.restart(after: header.revision)
      state.mark = HistoryMark()
      state.mark.note(header)
      state.pending = WatchResponse(startingNewHistory: header)
      state.failures = 0
    }
    outage.end(hasRecovered: false)
    observer?(.historyWentBack(change))
  }
}
