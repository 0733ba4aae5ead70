import Essentials
import EtcdAPI

/// The writes that a command plans to make. The same set is shown by a dry run, counted for a confirmation prompt, and
/// written by ``ChangeWriter``. It is a sequence of ``Step``s that are computed on demand, so it can have any size.
package struct ChangeSet: Sendable {
  /// Changes that happen together or not at all, such as the two halves of a move.
  package struct Step: Sendable {
    package var changes: [KeyChange] = []
    package var conditions: [Compare] = []
    /// A lease to grant before this step or a later one attaches a key to it.
    package var lease: LeaseGrantRequest?
    /// True if ``lease`` still existed when the step was planned, so that it is granted only if it has ended since.
    package var leaseExists = false
    package var remark: Remark?
    /// True for a step at the end of a set that may be written only after all non-final steps have succeeded.
    package var isFinal = false

    package init(changes: [KeyChange] = [], conditions: [Compare] = [], remark: Remark? = nil) {
      self.changes = changes
      self.conditions = conditions
      self.remark = remark
    }

    /// A change that is made only if the key is unchanged meanwhile.
    package static func guarded(_ change: KeyChange, remark: Remark? = nil) -> Step {
      Step(changes: [change], conditions: [change.condition], remark: remark)
    }
  }

  /// Something to tell the user about a key: it is written without its lease, or not written at all.
  package enum Remark: Sendable {
    case withoutLease(Data)
    case leftOut(Data)
    /// The key is left out because a running program may own it, or because it would never expire.
    case hasLease(Data), leaseHasEnded(Data)
  }

  /// A count of keys, with the first few as examples.
  package struct Sample: Sendable {
    package static let size = 5

    package private(set) var first: [Data] = []
    package private(set) var count = 0

    package init() {}

    package mutating func add(_ key: Data) {
      if count < Self.size { first.append(key) }
      count += 1
    }

    mutating func add(contentsOf other: Sample) {
      first += other.first.prefix(Self.size - first.count)
      count += other.count
    }
  }

  package struct Summary: Sendable {
    private var created = Sample()
    private var overwritten = Sample()
    private var deleted = Sample()
    /// The number of steps that have changes. `emptyStepCount` counts the other steps.
    package private(set) var stepCount = 0
    package private(set) var emptyStepCount = 0
    package private(set) var withoutLease = Sample()
    package private(set) var leftOut = Sample()
    package private(set) var leftWithLease = Sample()
    package private(set) var leftWithEndedLease = Sample()
    /// Every key that is left out, for any of these reasons.
    package private(set) var skippedKeys: [Data] = []
    /// The overwritten keys that had a lease, and now have none.
    package private(set) var detached = Sample()

    package init() {}

    package subscript(kind: KeyChange.Kind) -> Sample {
      switch kind {
      case .create: created
      case .overwrite: overwritten
      case .delete: deleted
      }
    }

    package mutating func add(_ step: Step) {
      if step.changes.isEmpty { emptyStepCount += 1 } else { stepCount += 1 }
      for change in step.changes {
        switch change.kind {
        case .create: created.add(change.key)
        case .overwrite:
          overwritten.add(change.key)
          if change.old?.lease != 0, change.new?.lease == 0 { detached.add(change.key) }
        case .delete: deleted.add(change.key)
        }
      }
      switch step.remark {
      case .withoutLease(let key): withoutLease.add(key)
      case .leftOut(let key):
        leftOut.add(key)
        skippedKeys.append(key)
      case .hasLease(let key):
        leftWithLease.add(key)
        skippedKeys.append(key)
      case .leaseHasEnded(let key):
        leftWithEndedLease.add(key)
        skippedKeys.append(key)
      case nil: break
      }
    }
  }

  /// ``surveyed(_:)`` caches steps up to this many bytes. The steps of a larger set are computed again.
  private static let cachedBytesMax = 16 << 20

  package let isRepeatable: Bool
  private let produce: @Sendable (_ emit: (Step) async throws -> Void) async throws -> Void

  /// - Parameter isRepeatable: false if a second run could give other steps, as with a pipe.
  package init(
    isRepeatable: Bool = true, _ produce: @escaping @Sendable (_ emit: (Step) async throws -> Void) async throws -> Void
  ) {
    self.isRepeatable = isRepeatable
    self.produce = produce
  }

  /// Computes the steps, passes each to `visit`, and returns their summary.
  @discardableResult
  package func walk(_ visit: (Step) async throws -> Void) async throws -> Summary {
    var summary = Summary()
    try await produce { step in
      try Task.checkCancellation()
      summary.add(step)
      try await visit(step)
    }
    return summary
  }

  /// Goes through all steps without writing.
  ///
  /// - Returns: their summary, and a set with the same steps.
  package func surveyed(_ visit: (Step) -> Void) async throws -> (summary: Summary, changes: ChangeSet) {
    var cached: [Step]? = []  // nil once the cache has overflowed
    var size = 0
    let summary = try await walk { step in
      visit(step)
      size += step.changes.reduce(step.size) { $0 + ($1.old?.value.count ?? 0) + MemoryLayout<KeyChange>.size }
      if isRepeatable, size > Self.cachedBytesMax { cached = nil } else { cached?.append(step) }
    }
    guard let cached else { return (summary, self) }
    return (summary, ChangeSet { emit in for step in cached { try await emit(step) } })
  }
}

extension ChangeSet.Step {
  /// The step's share of a request in bytes, roughly.
  package var size: Int {
    changes.reduce(0) { $0 + $1.key.count + ($1.new?.value.count ?? 0) + TransactionLimits.operationOverhead }
      + conditions.reduce(0) { $0 + $1.key.count + TransactionLimits.operationOverhead }
  }

  /// The step's share of `--max-txn-ops`, which limits operations and conditions each.
  var operationCount: Int { max(changes.count, conditions.count) }
}
