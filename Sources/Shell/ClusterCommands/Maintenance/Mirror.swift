import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage
import Synchronization

/// Copies the keys of one cluster to another, and then every change.
///
///     source   /app/a = 1   /app/b = 2        put /app/a 3     del /app/b
///                 |            |                   |               |
///     mirror   /copy/a = 1  /copy/b = 2       put /copy/a 3    del /copy/b
///
/// Changes of one revision are written in one transaction, up to the number of operations that the destination allows.
/// Leases are not copied.
final class Mirror: Sendable {
  /// Wraps an error from the destination, to distinguish it from errors of the source.
  struct DestinationError: Error {
    let reason: EtcdError
  }

  private static let retryPause = Duration.milliseconds(500)

  let source: any Etcd
  let destination: any Etcd
  let prefix: Data
  let destinationPrefix: Data
  /// The first revision to copy; 0 or 1 to begin with a copy of the existing keys.
  let start: Int64
  let operationsMax: Int
  private let sourceOutage: Outage
  private let destinationOutage: Outage
  private let progress = Mutex(Progress())
  /// Only the task whose turn it is may write, because a check for late writes must know all confirmed ones.
  private let abandonedWrites = Turnstile(AbandonedWrites())

  private struct Progress {
    var count = 0
    var resumeRevision: Int64?
    /// The newest revision that the destination has reported.
    var destinationRevision: Int64 = 0
    /// An upper bound for the destination's revision before the current write. If it is less than
    /// `destinationRevision`, the destination was wiped or restored.
    var revisionBeforeWrite = Int64.max
    /// The transactions of the current `write` that the destination has confirmed. Each step changes one key.
    var confirmed: [[ChangeSet.Step]] = []
    var isWriting = false
  }

  /// `sourceOutage` and `destinationOutage` receive the errors while the mirror waits for an unavailable cluster.
  /// Once the watch on the source is open, it reports the source's outages itself.
  init(
    from source: any Etcd, _ prefix: Data, startingAt start: Int64 = 0, to destination: any Etcd,
    _ destinationPrefix: Data, operationsMax: Int = ChangeWriter.defaultOperationsMax,
    sourceOutage: Outage = Outage { _ in }, destinationOutage: Outage = Outage { _ in }
  ) {
    self.source = source
    self.start = start
    self.operationsMax = operationsMax
    self.prefix = prefix
    self.destination = destination
    self.destinationPrefix = destinationPrefix
    self.sourceOutage = sourceOutage
    self.destinationOutage = destinationOutage
  }

  /// The number of keys and changes copied so far.
  var count: Int { progress.withLock { $0.count } }

  /// The revision from which another mirror can continue; nil if all keys must be copied again.
  var resumeRevision: Int64? { progress.withLock { $0.resumeRevision } }

  private var isResuming: Bool { start > 1 }

  /// Runs until the caller is cancelled.
  func run() async throws {
    if isResuming { progress.withLock { $0.resumeRevision = start } }
    try await checkDestination()
    var writer = makeWriter()
    do {
      let first = isResuming ? start : try await copyAll(by: &writer) + 1
      try await copyChanges(from: first, by: &writer)
    } catch let error as EtcdError where error.is(.compacted, .historyWentBack, .destinationWentBack) {
      progress.withLock { $0.resumeRevision = nil }
      throw error
    }
  }

  /// Throws if the destination's revision has decreased, which means that it was wiped or restored.
  func checkDestination() async throws(EtcdError) {
    // Skip this check during a write, which checks the revision itself. A request that is queued behind the write could
    // time out and close the connection.
    if progress.withLock({ $0.isWriting }) { return }
    let knownRevision = progress.withLock { $0.destinationRevision }
    guard let revision = try? await destination.currentRevision() else { return }
    progress.withLock { progress in
      if revision < knownRevision { progress.resumeRevision = nil }
      if knownRevision == 0 { progress.destinationRevision = revision }
    }
    if revision < knownRevision { throw .destinationWentBack }
  }

  /// Throws if a late write may have undone the newest change of a key; see ``AbandonedWrites``.
  /// - Parameter isLast: whether the mirror is ending.
  func checkLateWrites(isLast: Bool = false) async throws(ShellError) {
    // If the destination doesn't answer, the next check asks again.
    let suspicion = try? await abandonedWrites.withTurn { try await $0.takeSuspicion(on: destination, isLast: isLast) }
    if let suspicion { throw suspicion }
  }

  private func makeWriter() -> ChangeWriter {
    var writer = ChangeWriter(etcd: destination, operationsMax: operationsMax) { [self] steps, revision in
      // Called for each confirmed transaction, to infer the revision before it.
      let revisionBefore = Self.createsRevision(steps) ? revision - 1 : revision
      progress.withLock { progress in
        progress.revisionBeforeWrite = min(progress.revisionBeforeWrite, revisionBefore)
        progress.confirmed.append(steps)
      }
    }
    writer.waitsForUploads = true
    return writer
  }

  /// Whether a transaction certainly creates a revision. A put does, but a deletion may find nothing to delete.
  private static func createsRevision(_ steps: [ChangeSet.Step]) -> Bool {
    steps.contains { step in step.changes.contains { $0.new != nil } }
  }

  /// Copies the existing keys, and returns the revision at which they were read.
  private func copyAll(by writer: inout ChangeWriter) async throws -> Int64 {
    // Unlike the changes of one revision, a page of keys may be split across transactions.
    writer.keepsStepsTogether = false
    defer { writer.keepsStepsTogether = true }
    var scan = KeyScan(KeyRange(prefix: prefix), on: source)
    do {
      while let page = try await retrying(
        hasAnswered: scan.header != nil, reportingTo: sourceOutage, { try await scan.next() })
      {
        try await copy(page.map { step($0.key, $0.value) }, by: &writer)
      }
    } catch let error as EtcdError where error.is(.futureRevision) {
      throw error.explained(cause: "the source was wiped or restored during the copy")
    }
    progress.withLock { $0.resumeRevision = scan.revision + 1 }
    return scan.revision
  }

  private func copyChanges(from first: Int64, by writer: inout ChangeWriter) async throws {
    let watch = try await retrying(hasAnswered: !isResuming, reportingTo: sourceOutage) {
      try await source.watchInParts(WatchCreateRequest(KeyRange(prefix: prefix), from: first))
    }
    defer { watch.cancel() }
    // Check that the source wasn't restored during the initial copy. If the watch reports a revision before the copy,
    // confirm that with a read, because the watch may be on a member that lags behind.
    let lastCopied = first - 1
    let revision = try await watch.next().header.revision
    if !isResuming, revision < lastCopied, try await source.currentRevision() < lastCopied {
      throw EtcdError.historyWentBack
    }
    while true {
      var events: ArraySlice<Event>
      do {
        events = try await watch.next().events[...]
      } catch {
        // Save the watch's position as the resume revision, unless that was cleared. The position advances even without
        // events, so it is less likely to be compacted.
        if let next = watch.remote?.nextRevision { progress.withLock { $0.resumeRevision? = next } }
        throw error
      }
      while let revision = events.first?.kv.modRevision {
        let changes = events.prefix { $0.kv.modRevision == revision }
        try await copy(changes.map { step($0.kv.key, $0.type == .delete ? nil : $0.kv.value) }, by: &writer)
        progress.withLock { $0.resumeRevision = revision + 1 }
        events.removeFirst(changes.count)
      }
    }
  }

  private func copy(_ steps: [ChangeSet.Step], by writer: inout ChangeWriter) async throws {
    try await abandonedWrites.withTurn { try await write(steps, by: &writer, recordingIn: &$0) }
    progress.withLock { $0.count += steps.count }
  }

  /// Writes the steps, retrying during an outage of the destination.
  private func write(
    _ steps: [ChangeSet.Step], by writer: inout ChangeWriter, recordingIn abandoned: inout AbandonedWrites
  ) async throws {
    let firstRevision = progress.withLock { $0.destinationRevision }
    let earlierRevisionCount = writer.createdRevisionCount
    var abandonedCount = 0
    var knownRevision = firstRevision
    progress.withLock { $0.isWriting = true }
    defer { progress.withLock { ($0.isWriting, $0.confirmed) = (false, []) } }
    do {
      try await retrying(hasAnswered: knownRevision > 0, reportingTo: destinationOutage) {
        // A retry skips the confirmed transactions, so first check that the destination has not lost them.
        knownRevision = try checkWrites(of: writer, follow: knownRevision)
        let unknownCount = writer.unknownCount
        do {
          for step in unconfirmed(among: steps) { try await writer.add(step) }
          try await writer.flush()
        } catch let error as EtcdError where writer.unknownCount > unknownCount {
          // Nothing is sent while the destination refuses connections, as during its restart.
          if error.connectionProblem != .refused { abandonedCount += 1 }
          throw error
        }
      }
    } catch let error as EtcdError where error.code != .cancelled && !error.is(.destinationWentBack) {
      throw DestinationError(reason: error)
    }
    let newestRevision = try checkWrites(of: writer, follow: knownRevision)
    progress.withLock { $0.destinationRevision = max($0.destinationRevision, newestRevision) }
    // In a restart or failover, an attempt often loses only its response. It has then created a revision before the
    // retry, and has undone nothing.
    let confirmedCount = writer.createdRevisionCount - earlierRevisionCount
    let createdRevisions = min(confirmedCount + abandonedCount, Int(newestRevision - firstRevision))
    abandoned.record(
      steps, after: firstRevision, createdRevisions: createdRevisions, hadUnknownOutcome: abandonedCount > 0)
  }

  /// Throws if a transaction since the last check found the destination at a revision below `knownRevision`. Otherwise
  /// returns the newest known revision of the destination, for the next check.
  private func checkWrites(of writer: ChangeWriter, follow knownRevision: Int64) throws(EtcdError) -> Int64 {
    let revisionBeforeWrite = progress.withLock { exchange(&$0.revisionBeforeWrite, with: .max) }
    if revisionBeforeWrite < knownRevision { throw .destinationWentBack }
    return max(knownRevision, writer.revisions?.upperBound ?? 0)
  }

  private func unconfirmed(among steps: [ChangeSet.Step]) -> [ChangeSet.Step] {
    let confirmed = progress.withLock { $0.confirmed }
    if confirmed.isEmpty { return steps }
    var keys = KeySet(keys: confirmed.joined().map { $0.changes[0].key })
    var rest: [ChangeSet.Step] = []
    for step in steps {
      // Remove a matched key, so that it confirms only one step. One revision can delete a key and then put it again.
      let isConfirmed = keys.remove(HashedKey(step.changes[0].key)) != nil
      if !isConfirmed { rest.append(step) }
    }
    return rest
  }

  /// Retries `call` while the cluster is unavailable. Unless `hasAnswered`, fails at once, as the address may be wrong.
  private func retrying<Value>(
    hasAnswered: Bool, reportingTo outage: Outage, _ call: () async throws -> Value
  ) async throws -> Value {
    defer { outage.end(hasRecovered: false) }  // Has no effect if a success has already ended the outage.
    while true {
      do {
        let value = try await call()
        outage.end()
        return value
      } catch let error as EtcdError where error.isUnavailableOrTimeout || error.is(.tooManyRequests, .proposalDropped)
      {
        guard hasAnswered else { throw error }
        outage.record(error, reportingAfter: .zero)
        try await Task.sleep(for: Self.retryPause)
      }
    }
  }

  /// The step that puts the source's `key` under the destination prefix, or deletes it there if `value` is nil.
  private func step(_ key: Data, _ value: Data?) -> ChangeSet.Step {
    let name = destinationPrefix + key.dropFirst(prefix.count)
    return ChangeSet.Step(changes: [KeyChange(key: name, new: value.map { KeyValue(name, $0) })])
  }
}

extension EtcdError {
  /// The error that etcd returns during a leadership transfer.
  fileprivate static let proposalDropped = EtcdError(.unknown, "raft proposal dropped")
  fileprivate static let destinationWentBack = EtcdError(
    .aborted, "the destination's history went back", cause: "it was wiped or restored, and lacks keys that were copied")
}
