/// A priority queue of events, ordered by time, and by insertion if the times are equal. A binary heap.
struct EventQueue {
  struct Event {
    var due: Duration
    var work: @Sendable () -> Void
    fileprivate var number: Int

    fileprivate func comes(before other: Event) -> Bool {
      due == other.due ? number < other.number : due < other.due
    }
  }

  /// The event at index i comes before those at 2i + 1 and 2i + 2.
  private var heap: [Event] = []
  private var count = 0

  mutating func add(_ work: @escaping @Sendable () -> Void, due: Duration) {
    count += 1
    heap.append(Event(due: due, work: work, number: count))
    var place = heap.count - 1
    while place > 0, heap[place].comes(before: heap[(place - 1) / 2]) {
      heap.swapAt(place, (place - 1) / 2)
      place = (place - 1) / 2
    }
  }

  /// Removes the first event if it is due by `end`.
  mutating func next(upTo end: Duration) -> Event? {
    guard let first = heap.first, first.due <= end else { return nil }
    heap.swapAt(0, heap.count - 1)
    heap.removeLast()
    var place = 0
    while true {
      let children = (2 * place + 1..<2 * place + 3).clamped(to: 0..<heap.count)
      guard let least = children.min(by: { heap[$0].comes(before: heap[$1]) }), heap[least].comes(before: heap[place])
      else { return first }
      heap.swapAt(place, least)
      place = least
    }
  }
}
