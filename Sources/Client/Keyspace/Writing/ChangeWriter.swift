import Essentials
import EtcdAPI

/// Writes the steps (atomic groups of changes) of a ``ChangeSet``: in one transaction if they fit, otherwise in batches
/// that shrink to the limits of the server, a proxy and the link. Its counts stay accurate after any failure.
package struct ChangeWriter: Sendable {
  /// A condition didn't hold.
  package struct Conflict: Error {
    let conditions: [Compare]

    /// A key whose condition doesn't hold now; nil if none is found.
    package func key(on etcd: any Etcd) async -> Data? {
      guard let found = try? await etcd.pairs(of: conditions.map(\.key)) else { return nil }
      return conditions.first { !$0.holds(for: found[$0.key]) }?.key
    }
  }

  /// The default of etcd's `--max-txn-ops`.
  package static let defaultOperationsMax = 128
  /// The number of concurrent transactions. They share a round trip, and etcd syncs its log once for all of them.
  private static let transactionsMax = 16
  private static let pendingBytesMax = 4 << 20

  package private(set) var writtenCount = 0
  /// The number of steps that were sent but got no response, and so may have been written.
  package private(set) var unknownCount = 0
  package private(set) var revisions: ClosedRange<Int64>?
  /// The number of revisions that the confirmed transactions have created. A deletion that finds no key creates none.
  package private(set) var createdRevisionCount = 0
  /// False to send steps in smaller batches on a slow link, even if they fit into one transaction.
  package var keepsStepsTogether = true
  /// True to let a large write exceed the timeout while its upload makes progress. Such a write can be cancelled with
  /// an unknown outcome, so this suits only steps that are safe to repeat.
  package var waitsForUploads = false

  private let etcd: any Etcd
  private let didWrite: @Sendable ([ChangeSet.Step], _ revision: Int64) -> Void
  private var limits: TransactionLimits
  private var pace = Pace()
  private var pending = Batch()
  private var pendingKeys = BatchKeys()
  private var leases: RestoredLeases?  // Nil until a step needs one.

  private struct Batch {
    var steps: [ChangeSet.Step] = []
    var size = 0
    var operationCount = 0

    mutating func add(_ step: ChangeSet.Step) {
      steps.append(step)
      size += step.size
      operationCount += step.operationCount
    }

    func hasRoom(for step: ChangeSet.Step, bytes: Int, operations: Int) -> Bool {
      steps.isEmpty || (size + step.size <= bytes && operationCount + step.operationCount <= operations)
    }

    /// The request in the shape with which Kubernetes creates or updates a single key. kine accepts no other.
    var requestForKine: TxnRequest {
      var request = request
      guard operationCount == 1, let change = steps.first?.changes.first, change.new != nil else { return request }
      if request.compare.isEmpty { request.compare = [change.condition] }
      if change.old != nil { request.failure = [.with { $0.requestRange.key = change.key }] }
      return request
    }

    var request: TxnRequest {
      var request = TxnRequest()
      request.success.reserveCapacity(operationCount)
      for step in steps {
        request.compare += step.conditions
        for change in step.changes { request.success.append(change.operation) }
      }
      return request
    }
  }

  package init(
    etcd: any Etcd, operationsMax: Int = defaultOperationsMax,
    didWrite: @escaping @Sendable ([ChangeSet.Step], _ revision: Int64) -> Void
  ) {
    self.etcd = etcd
    limits = TransactionLimits(operations: min(operationsMax, Int(Int32.max)))
    self.didWrite = didWrite
  }

  package mutating func add(_ step: ChangeSet.Step) async throws {
    if let lease = step.lease {
      leases = leases ?? RestoredLeases(on: etcd)
      leases?.plan(lease, exists: step.leaseExists)
    }
    if step.changes.isEmpty { return }
    // Flush before a repeated key, because batches may overtake each other, and none may name a key twice.
    let isRepeated = step.changes.contains { pendingKeys.contains($0.key) }
    // The first flush comes earlier, so that the first keys from a pipe are written soon.
    let operations = limits.operations * (writtenCount == 0 ? Self.transactionsMax / 2 : Self.transactionsMax)
    if isRepeated || !pending.hasRoom(for: step, bytes: Self.pendingBytesMax, operations: operations) {
      try await flush()
    }
    pending.add(step)
    // Keep a run for each position in a step, because the keys at one position usually ascend from step to step.
    for (index, change) in step.changes.enumerated() { pendingKeys.insert(change.key, inRun: index) }
  }

  /// Writes all steps that were added.
  package mutating func flush() async throws {
    if etcd.isKine { limits = TransactionLimits(operations: 1) }
    let whole = pending
    pending = Batch()
    pendingKeys = BatchKeys()
    var rest = whole.steps[...]
    let bytesMax = keepsStepsTogether ? limits.bytes : min(limits.bytes, pace.bytes)
    if !rest.isEmpty, whole.size <= bytesMax, whole.operationCount <= limits.operations {
      rest = try await send([whole])[...]
    }
    while !rest.isEmpty {
      let stepsToRetry = try await send(takeBatches(from: &rest))
      rest.insert(contentsOf: stepsToRetry, at: rest.startIndex)
    }
  }

  /// Stops renewing the leases that the steps had to grant. Call it also after a failure.
  ///
  /// - Returns: the written keys whose leases were not renewed in time.
  package func stopRenewingLeases() -> ChangeSet.Sample { leases?.finish() ?? ChangeSet.Sample() }

  /// Removes and returns the batches to send concurrently. The very first is sent alone, to find the server's limits.
  private func takeBatches(from steps: inout ArraySlice<ChangeSet.Step>) -> [Batch] {
    var batches: [Batch] = []
    var room = pace.bytes
    // Send `isFinal` steps apart from earlier ones, because one batch may fail while the others succeed.
    let isFinal = steps.first?.isFinal
    let batchesMax = writtenCount == 0 ? 1 : Self.transactionsMax
    while batches.count < batchesMax, room > 0, let first = steps.first, first.isFinal == isFinal {
      var batch = Batch()
      while let step = steps.first, step.isFinal == isFinal,
        batch.hasRoom(for: step, bytes: min(limits.bytes, room), operations: limits.operations)
      {
        batch.add(steps.removeFirst())
      }
      room -= batch.size
      batches.append(batch)
    }
    return batches
  }

  /// - Returns: the steps of batches that were too large, or whose leases must be granted first.
  private mutating func send(_ batches: [Batch]) async throws -> [ChangeSet.Step] {
    try await leases?.grant(for: batches.flatMap(\.steps))
    try Task.checkCancellation()
    let start = ContinuousClock.now
    let size = batches.reduce(0) { $0 + $1.size }
    let extendsTimeout = waitsForUploads && size > Pace.bounds.lowerBound
    let answers = await askAll(batches) { [etcd] batch -> Result<TxnResponse, EtcdError> in
      @Sendable func write() async throws(EtcdError) -> TxnResponse {
        try await etcd.txn(etcd.isKine ? batch.requestForKine : batch.request)
      }
      guard extendsTimeout else { return await uncancelledOutcome(of: write) }
      return await CommandTimeout.$excludesUpload.withValue(true) { await outcome(of: write) }
    }
    var stepsToRetry: [ChangeSet.Step] = []
    var stepsWithoutLease: [ChangeSet.Step] = []
    var failure: (any Error)?
    for (batch, answer) in zip(batches, answers) {
      switch answer {
      case .success(let response) where response.succeeded: record(batch, answeredBy: response)
      case .success: failure = failure ?? Conflict(conditions: batch.steps.flatMap(\.conditions))
      case .failure(let error) where error.is(.leaseNotFound): stepsWithoutLease += batch.steps
      case .failure(let error):
        if batch.steps.count > 1, limits.shrink(after: error, operations: batch.operationCount, bytes: batch.size) {
          stepsToRetry += batch.steps
          continue
        }
        if !error.isRefusal { unknownCount += batch.steps.count }
        failure = error
      }
    }
    if let failure {
      if (failure as? EtcdError)?.code == .deadlineExceeded { pace.learn(thatTimedOut: size) }
      throw failure
    }
    if !stepsWithoutLease.isEmpty {
      guard try await leases?.planEnded(among: stepsWithoutLease) == true else { throw EtcdError.leaseNotFound }
      stepsToRetry += stepsWithoutLease
    }
    if stepsToRetry.isEmpty { pace.learn(that: size, took: .now - start) }
    return stepsToRetry
  }

  private mutating func record(_ batch: Batch, answeredBy response: TxnResponse) {
    let revision = response.header.revision
    let hasChangedKey = response.responses.contains {
      if case .responseDeleteRange(let deletion) = $0.response { deletion.deleted > 0 } else { true }
    }
    if hasChangedKey { createdRevisionCount += 1 }
    writtenCount += batch.steps.count
    let known = revisions ?? revision...revision
    revisions = min(known.lowerBound, revision)...max(known.upperBound, revision)
    leases?.didWrite(batch.steps)
    didWrite(batch.steps, revision)
  }
}

/// A set of keys that avoids hashing while the keys arrive in ascending runs, which makes an import a tenth cheaper. A
/// scan or an export file yields one run. A move yields two: the new names and the old names.
private struct BatchKeys {
  private var hashed: KeySet = []
  private var unhashed: [Data] = []
  private var runs: [(least: Data, greatest: Data)] = []  // A key outside all these bounds is not in the set.

  /// - Parameter run: the index of an existing run, or the next unused index.
  mutating func insert(_ key: Data, inRun run: Int) {
    unhashed.append(key)
    if run == runs.count { return runs.append((key, key)) }
    if runs[run].greatest.lexicographicallyPrecedes(key) {
      runs[run].greatest = key
    } else if key.lexicographicallyPrecedes(runs[run].least) {
      runs[run].least = key
    }
  }

  mutating func contains(_ key: Data) -> Bool {
    if runs.allSatisfy({ $0.greatest.lexicographicallyPrecedes(key) || key.lexicographicallyPrecedes($0.least) }) {
      return false
    }
    hashed.formUnion(unhashed.lazy.map(HashedKey.init))
    unhashed.removeAll(keepingCapacity: true)
    return hashed.contains(key)
  }
}
