/// The deadlines of leases, which only the primary lessor tracks. The caller passes in the time, from a monotonic
/// clock.
///
///     deadlines   7: 12.5 s   9: 30 s                 the current deadlines
///     heap        (10 s, 7) (12.5 s, 7) (30 s, 9)     outdated entries are dropped when they come up
public struct ExpiryQueue: Sendable {
  /// Time to revoke an expired lease before it is reported again.
  static let retryInterval = Duration.seconds(3)

  private var deadlines: [Int64: Duration] = [:]
  private var heap: [Entry] = []
  /// The time left of the leases whose clocks stand still.
  private var paused: [Int64: Duration] = [:]

  private struct Entry: Sendable {
    var time: Duration
    var id: Int64
  }

  public init() {}

  public mutating func set(_ id: Int64, deadline: Duration) {
    deadlines[id] = deadline
    paused[id] = nil
    push(Entry(time: deadline, id: id))
    // Each renewal leaves an outdated entry. Drop them before they outnumber the leases.
    if heap.count > 64 + 2 * deadlines.count {
      heap = deadlines.map { Entry(time: $0.value, id: $0.key) }.sorted { $0.time < $1.time }
    }
  }

  /// Stops a lease's clock until it gets a deadline.
  public mutating func pause(_ id: Int64, remaining: Duration) { (deadlines[id], paused[id]) = (nil, remaining) }

  public mutating func remove(_ id: Int64) { (deadlines[id], paused[id]) = (nil, nil) }

  /// Time left, negative if expired; nil if the lease is unknown.
  public func remaining(_ id: Int64, now: Duration) -> Duration? { deadlines[id].map { $0 - now } ?? paused[id] }

  /// IDs in order of deadline, then ID. Paused leases come last.
  public var idsByDeadline: [Int64] {
    [deadlines, paused].flatMap { $0.sorted { ($0.value, $0.key) < ($1.value, $1.key) }.map(\.key) }
  }

  /// The next time to call `takeExpired`; nil if there are no leases.
  public var nextDeadline: Duration? { heap.first?.time }

  /// Returns expired leases, at most `limit`. Each is returned again after ``retryInterval`` until it is removed or
  /// renewed.
  public mutating func takeExpired(now: Duration, limit: Int) -> [Int64] {
    var expired: [Int64] = []
    while expired.count < limit, let first = heap.first, first.time <= now {
      pop()
      guard let deadline = deadlines[first.id] else { continue }
      if deadline > now { continue }
      expired.append(first.id)
      push(Entry(time: now + Self.retryInterval, id: first.id))
    }
    return expired
  }

  // MARK: Heap

  private mutating func push(_ entry: Entry) {
    heap.append(entry)
    var index = heap.count - 1
    while index > 0, heap[index].time < heap[(index - 1) / 2].time {
      heap.swapAt(index, (index - 1) / 2)
      index = (index - 1) / 2
    }
  }

  private mutating func pop() {
    heap.swapAt(0, heap.count - 1)
    heap.removeLast()
    var index = 0
    while true {
      var least = index
      for child in [2 * index + 1, 2 * index + 2] where child < heap.count {
        if heap[child].time < heap[least].time { least = child }
      }
      if least == index { return }
      heap.swapAt(index, least)
      index = least
    }
  }
}
