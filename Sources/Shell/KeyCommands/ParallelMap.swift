import Platform
import Synchronization

/// Spreads the work on a page of keys over several cores, while the connection's event loop receives the next page.
enum ParallelMap {
  /// One thread per core, but at most four, because each thread needs memory of its own.
  static let threadCount = min(4, max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))))

  /// Transforms the elements in parallel while the caller runs `meanwhile`, and returns the results in the same order.
  ///
  /// A cancellation returns at once, while each thread finishes its current element in the background. A transform such
  /// as a backtracking regex may never finish, so the work uses dedicated threads instead of Swift's cooperative pool.
  static func run<Element: Sendable, Output: Sendable>(
    _ elements: [Element], threadCount: Int = threadCount,
    _ transform: @escaping @Sendable (Element, _ thread: Int) -> Output, meanwhile: () -> Void = {}
  ) async throws -> [Output] {
    // Reuse freed memory, so that each large value doesn't need fresh pages from the operating system.
    Heap.keepFreedBuffers()
    // The threads claim elements one at a time from a shared counter, which balances uneven work.
    let next = Atomic(0)
    // On return, exhaust the counter to stop any thread that is still running.
    defer { next.store(elements.count, ordering: .relaxed) }
    var parts: [AsyncStream<[(index: Int, output: Output)]>] = []
    for thread in 0..<min(threadCount, elements.count) {
      let (part, continuation) = AsyncStream<[(index: Int, output: Output)]>.makeStream()
      parts.append(part)
      try startDedicatedThread { @Sendable in
        var outputs: [(index: Int, output: Output)] = []
        while true {
          let index = next.add(1, ordering: .relaxed).oldValue
          guard index < elements.count else { break }
          outputs.append((index, transform(elements[index], thread)))
        }
        continuation.yield(outputs)
        continuation.finish()
      }
    }
    meanwhile()
    var results = [Output?](repeating: nil, count: elements.count)
    for part in parts {
      for await outputs in part {
        for (index, output) in outputs { results[index] = output }
      }
    }
    try Task.checkCancellation()
    return results.compactMap(\.self)
  }
}
