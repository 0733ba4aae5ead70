import HeapModule

/// The deadlines of leases, which only the primary lessor tracks. The caller passes in times from a monotonic clock.
///
///     deadlines   7: 12.5 s   9: 30 s                 the current deadlines
///     heap        (10 s, 7) (12.5 s, 7) (30 s, 9)     outdated entries are dropped when they come up
public struct ExpiryQueue: Sendable {
  /// How long the caller has to revoke an expired lease before `takeExpired` returns that lease again.
  static let retryInterval = Duration.seconds(3)

  private var deadlines: [Int64: Duration] = [:]
  private var heap = Heap<Entry>()
  /// The remaining time of each paused lease.
  private var paused: [Int64: Duration] = [:]

  private struct Entry: Comparable, Sendable {
    var time: Duration
    var id: Int64

    static func < (one: Entry, other: Entry) -> Bool { (one.time, one.id) < (other.time, other.id) }
  }

  public init() {}

  public mutating func set(_ id: Int64, deadline: Duration) {
    deadlines[id] = deadline
    paused[id] = nil
    heap.insert(Entry(time: deadline, id: id))
    // Each renewal leaves an outdated entry. Rebuild the heap once such entries clearly outnumber the leases.
    if heap.count > 64 + 2 * deadlines.count {
      heap = Heap(deadlines.map { Entry(time: $0.value, id: $0.key) })
    }
  }

  /// Stops a lease's clock until it gets a deadline.
  public mutating func pause(_ id: Int64, remaining: Duration) {
    deadlines[id] = nil
    paused[id] = remaining
  }

  public mutating func remove(_ id: Int64) {
    deadlines[id] = nil
    paused[id] = nil
  }

  /// Time left, negative if expired; nil if the lease is unknown.
  public func remaining(_ id: Int64, now: Duration) -> Duration? {
    guard let deadline = deadlines[id] else { return paused[id] }
    return deadline - now
  }

  /// IDs in order of deadline, then ID. Paused leases come last.
  public var idsByDeadline: [Int64] {
    [deadlines, paused].flatMap { times in times.sorted { ($0.value, $0.key) < ($1.value, $1.key) }.map(\.key) }
  }

  /// The next time to call `takeExpired`; nil if there are no leases.
  public var nextDeadline: Duration? { heap.min?.time }

  /// Returns up to `limit` expired leases. Each is returned again after ``retryInterval``, until removed or renewed.
  public mutating func takeExpired(now: Duration, limit: Int) -> [Int64] {
    var expired: [Int64] = []
    while expired.count < limit, let first = heap.min, first.time <= now {
      heap.removeMin()
      guard let deadline = deadlines[first.id] else { continue }
      if deadline > now { continue }  // The lease has been renewed since.
      expired.append(first.id)
      heap.insert(Entry(time: now + Self.retryInterval, id: first.id))
    }
    return expired
  }
}
